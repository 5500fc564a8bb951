// A run, ready for questions: what was where after which mark.
import type { Data, Entry, Finding } from './data';

export const enum Kind { Message, Timer, Disk, Request, Start, Crash, Fault, Check }
export const enum Role { Down, Follower, PreCandidate, Candidate, Leader, NotShown }
export const kRoles = ['down', 'follower', 'pre-candidate', 'candidate', 'leader', 'running'];

export interface State {
  role: Role; paused: boolean; term: number; vote: number; base: number; last: number; commit: number; applied: number;
  log: number[]; members: string;
}

export const roleText = (state: State) => state.paused && state.role === Role.NotShown ? 'paused'
  : `${state.paused ? 'paused ' : ''}${kRoles[state.role]}`;

// How many of the sorted numbers are at most `value`.
export function upTo(sorted: ArrayLike<number>, value: number): number {
  let low = 0, high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] <= value) low = middle + 1; else high = middle;
  }
  return low;
}

function summed<Out extends Float64Array | Int32Array>(differences: number[], out: Out): Out {
  let sum = 0;
  for (let i = 0; i < differences.length; ++i) out[i] = sum += differences[i];
  return out;
}

// Zero: there is no such entry, or it is in the snapshot.
export function termAt(state: State, index: number): number {
  if (index > state.last || index <= state.base) return 0;
  let term = 0;
  for (let i = 0; i < state.log.length && state.log[i] <= index; i += 2) term = state.log[i + 1];
  return term;
}

// As it stands in the box of an entry, which has no room for more than two digits.
export const kTermMax = 99;
export const shortTerm = (term: number) => (term > kTermMax ? String(term).slice(-2) : String(term));

export interface LifeEvent { mark: number; server: number; what: string }

const kLinkChangesMax = 6;

const kNoFinding: Finding = {
  oracle: '', headline: '', note: '', message: '', history: '', rule: '', facts: [], server: 0, index: 0, first: 0, last: 0, own: 0, chosen: 0,
  blamed: -1, commits: [], commands: [], lost: 0,
};

export class Run {
  readonly count: number;
  readonly end: number;  // the last mark: that of the finding, if there is one
  readonly event: Int32Array;
  readonly time: Float64Array;
  readonly server: number[];
  readonly kind: number[];
  readonly left: Int32Array;
  readonly came: number[];
  readonly servers: number[];
  readonly finding: Finding;
  readonly of: Int32Array[] = [];  // by server, all its marks
  readonly stepOf = new Map<number, number>();  // by mark of the story
  readonly story: Int32Array;  // its marks
  private readonly since: Record<number, Int32Array> = {};  // by server, the mark of each state
  private readonly entries = new Map<string, Entry>();
  private readonly arrivals = new Map<number, number>();

  constructor(readonly data: Data) {
    const { marks, messages } = data;
    this.count = marks.event.length;
    this.event = summed(marks.event, new Int32Array(this.count));
    this.time = summed(marks.time, new Float64Array(this.count));
    this.server = marks.server;
    this.kind = marks.kind;
    this.left = summed(messages.left, new Int32Array(messages.left.length));
    this.came = messages.came;
    this.came.forEach((mark, message) => { if (mark >= 0) this.arrivals.set(mark, message); });
    this.finding = data.finding ?? kNoFinding;
    this.servers = Object.keys(data.states).map(Number).sort((a, b) => a - b);
    for (const server of [0, ...this.servers]) {
      this.of[server] = Int32Array.from(this.server.flatMap((s, m) => (s === server ? [m] : [])));
    }
    // A column ends with the mark of its step. What led to it may stand in earlier columns.
    const ends = data.steps.map((step) => step.mark);
    // Changes of links get room as well, if they are few. Otherwise a cut between two steps is a thin line.
    const told = data.steps.flatMap((step) => step.marks), events = new Set(told.map((m) => this.event[m]));
    const changes = [...new Set(data.links.map(([m]) => m))].filter((m) => m < ends[ends.length - 1] && !events.has(this.event[m]));
    for (const m of changes.length <= kLinkChangesMax ? [...told, ...changes] : told) {
      const at = Math.min(ends.length - 1, upTo(ends, m - 1));
      // The event of a step may have further marks, at other servers.
      const isRest = m !== ends[at] && this.event[ends[at - 1]] === this.event[m] &&
        (this.event[ends[at]] !== this.event[m] || data.steps[at - 1].marks.includes(m));
      this.stepOf.set(m, isRest ? at - 1 : at);
    }
    this.story = Int32Array.from([...this.stepOf.keys()].sort((a, b) => a - b));
    this.end = data.finding ? data.steps[data.steps.length - 1].mark : this.count - 1;
    for (const server of this.servers) {
      const { mark } = data.states[server];
      this.since[server] = summed(mark, new Int32Array(mark.length));
    }
    for (const entry of data.entries) this.entries.set(`${entry[0]}.${entry[1]}`, entry);
  }

  entry(index: number, term: number): Entry | undefined { return this.entries.get(`${index}.${term}`); }

  // The time of the event in which the process has died is not known.
  when(m: number): string { return `${this.event[m] > this.data.whole ? 'after ' : ''}${timeText(this.time[m])}`; }

  // The states at that event are those from before it.
  moment(m: number): string { return `${this.event[m] > this.data.whole ? 'before' : 'after'} event ${this.event[m].toLocaleString('en')}`; }

  // The message that arrived at a mark, if there was one.
  arrived(m: number): number | undefined { return this.arrivals.get(m); }

  // After the event of mark m, which may have later marks; nothing before the first start.
  state(server: number, m: number): State | null {
    const at = upTo(this.since[server], upTo(this.event, this.event[m]) - 1) - 1;
    return at < 0 ? null : this.stateNumber(server, at);
  }

  private stateNumber(server: number, at: number): State {
    const s = this.data.states[server];
    return { role: s.role[at], paused: s.paused[at] > 0, term: s.term[at], vote: s.vote[at], base: s.base[at], last: s.last[at],
             commit: s.commit[at], applied: s.applied[at], log: this.data.logs[s.log[at]],
             members: this.data.members[s.members[at]] };
  }

  // The stretches of a server's life in which its role and term stay the same.
  * lives(server: number): Generator<{ from: number; to: number; role: Role; term: number; paused: number }> {
    const marks = this.since[server], { role, term, paused } = this.data.states[server];
    for (let i = 0; i < marks.length;) {
      let j = i + 1;
      while (j < marks.length && role[j] === role[i] && term[j] === term[i] && paused[j] === paused[i]) ++j;
      yield { from: marks[i], to: j < marks.length ? marks[j] : this.count - 1, role: role[i], term: term[i], paused: paused[i] };
      i = j;
    }
  }

  // What became of an entry at each server, in the order of time.
  life(index: number, term: number): LifeEvent[] {
    const { changes, changeWords } = this.data, out: LifeEvent[] = [];
    for (let i = 0, mark = 0, first = 0, last = 0; i < changes.mark.length; ++i) {
      mark += changes.mark[i];
      first += changes.first[i];
      last += changes.last[i];
      if (changes.term[i] === term && first <= index && index <= last) out.push({ mark, server: changes.server[i], what: changeWords[changes.kind[i]] });
    }
    return out;
  }

  markOfEvent(event: number): number {
    const last = upTo(this.event, event) - 1;
    for (let m = last; m >= 0 && this.event[m] === event; --m) if (this.stepOf.has(m)) return m;
    return Math.max(0, last);
  }
}

// `step`: how much apart times are that must be told from one another. There are at most four digits.
export function timeText(nanos: number, step = nanos / 2000): string {
  const [unit, name] = nanos && nanos < 1e3 ? [1, 'ns'] : nanos && nanos < 1e6 ? [1e3, 'µs'] : nanos < 999.95e6 ? [1e6, 'ms']
    : nanos < 9999.5e9 ? [1e9, 's'] : [3600e9, 'h'];
  const whole = String(Math.floor(Number((nanos / unit).toPrecision(4)))).length;
  const digits = Math.max(0, Math.min(4 - whole, Math.ceil(-Math.log10(Math.max(1, step) / unit))));
  return `${(nanos / unit).toFixed(nanos ? digits : 0)} ${name}`;
}

// For times in a row. One that would look like the one before it is given as the difference.
export function timeTexts(times: number[], step: number): string[] {
  const texts = times.map((t) => timeText(t, step));
  return texts.map((text, i) => (text === texts[i - 1] && times[i] > times[i - 1] ? `+${timeText(times[i] - times[i - 1])}` : text));
}
