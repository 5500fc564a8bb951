// What the reader sees, as the part of the URL after "#". Only `event` is needed: #event=553.
import type { Range } from './axis';
import type { Run } from './model';
import type { Selection } from './selected';

// Several lines of the story may have the same mark, so `step` says which one is chosen; -1: none.
export interface Place { mark: number; step: number }
export interface View extends Place { all: boolean; range: Range; selection: Selection }

export const placeOf = (run: Run, mark: number): Place => ({ mark, step: run.data.steps.map((step) => step.mark).lastIndexOf(mark) });

// Where "all events" begins: a linked event, or the story with a little before it, if that is not most of the run.
function around(run: Run, linked: number, isNear: boolean): Range {
  if (isNear || !run.stepOf.has(linked)) return { from: Math.max(0, linked - 60), to: Math.min(run.count, linked + 60) };
  const first = run.story[0], span = (run.count - first) * 1.1;
  return span > run.count * 0.6 ? { from: 0, to: run.count } : { from: run.count - span, to: run.count };
}

// The entry that is wrong, or the server.
function firstSelection(run: Run): Selection {
  const { server, index, own, chosen } = run.finding, term = own || chosen;
  return run.life(index, term).length ? { index, term } : { server: server || run.servers[0] };
}

// `missing`: the linked event, if the page does not have it; otherwise 0.
export function readLink(run: Run): View & { missing: number } {
  const given = new URLSearchParams(location.hash.slice(1)), { steps, finding } = run.data;
  const numbers = (name: string) => (given.get(name)?.replace(/,(?=\d{3}\b)/g, '').match(/\d+(\.\d+)?/g) ?? []).map(Number);
  const [event] = numbers('event'), [at] = numbers('at'), [line] = numbers('line'), [server] = numbers('server');
  const [from, to] = numbers('zoom'), [index, term] = numbers('entry');
  const exact = run.event.findIndex((each, m) => each === event && run.server[m] === at);
  const linked = event === undefined ? (finding || !steps.length ? run.end : steps[0].mark) : exact >= 0 ? exact : run.markOfEvent(event);
  const place = steps[line - 1] ? { mark: steps[line - 1].mark, step: line - 1 } : placeOf(run, linked);
  const missing = event !== undefined && run.event[place.mark] !== event ? event : 0;
  return {
    ...place, missing,
    all: missing > 0 || given.get('view') === 'all' || (given.get('view') !== 'story' && !run.stepOf.has(place.mark)),
    range: from < to && to <= run.count ? { from, to } : around(run, place.mark, missing > 0),
    selection: term ? { index, term } : run.servers.includes(server) ? { server } : firstSelection(run),
  };
}

export function linkOf(run: Run, { mark, step, all, range, selection }: View): string {
  return `#event=${run.event[mark]}&${step >= 0 ? `line=${step + 1}` : `at=${run.server[mark]}`}&view=${all ? 'all' : 'story'}` +
    (all ? `&zoom=${range.from}-${range.to}` : '') +
    ('server' in selection ? `&server=${selection.server}` : `&entry=${selection.index}-${selection.term}`);
}
