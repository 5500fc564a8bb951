// The life of the entry that was clicked, or the state of the server.
import { Fragment } from 'preact';
import { Role, roleText, Run, State } from './model';
import { bands } from './network';

export type Selection = { index: number; term: number } | { server: number };

interface Props { run: Run; at: number; selection: Selection; go: (m: number) => void }

export function Selected(props: Props) {
  return 'server' in props.selection ? <ServerState {...props} server={props.selection.server} />
    : <EntryLife {...props} index={props.selection.index} term={props.selection.term} />;
}

function EntryLife({ run, at, index, term, go }: Props & { index: number; term: number }) {
  const [, , words, client, told] = run.entry(index, term) ?? [0, 0, '', 0, 0];
  return (
    <section class="selected">
      <h2>Entry {index} <small>of term {term}{words && `: ${words}`}</small></h2>
      <ol>
        {run.life(index, term).map(({ mark, server, what }) => (
          <li key={`${mark}.${server}.${what}`} class={mark > at ? 'later' : ''}>
            <button onClick={() => go(mark)}>{run.event[mark].toLocaleString('en')}</button> server {server} {what}
          </li>))}
        {run.data.gaps.length > 0 && <li class="later">What has happened in the events that are left out is missing.</li>}
        {client > 0 && <li>{told > 0 && <button onClick={() => go(run.markOfEvent(told))}>{told.toLocaleString('en')}</button>}
          {told ? ` a server answers client ${client}: ok` : `no server has answered client ${client} with ok up to the last event of this page`}</li>}
      </ol>
    </section>);
}

const kNotShown = 'not shown';

// The rows of the panel. A server that is down has those of its last moment.
function factsOf(run: Run, state: State): [string, string][] {
  const { shown } = run.data, isKnown = state.role !== Role.NotShown && (state.term > 0 || shown.entries);
  const role = state.role === Role.Down ? 'down' : isKnown ? roleText(state) : `${kNotShown}${state.paused ? ', paused' : ''}`;
  const log = (state.last > state.base ? `entries ${state.base + 1} to ${state.last}` : 'no entries') +
    (state.base > 0 ? `, after a snapshot up to ${state.base}` : '');
  const hasLog = isKnown && shown.logEnd, hasBound = isKnown && shown.commit && state.commit > 0;
  return [
    ['role', role],
    ['term', isKnown ? `${state.term}` : kNotShown],
    ['vote', isKnown && state.vote ? `for server ${state.vote}` : isKnown && shown.vote ? 'none in this term' : kNotShown],
    ['log', hasLog ? log : kNotShown],
    ['committed', hasLog ? `up to ${state.commit}, applied up to ${state.applied}` : hasBound ? `at least up to ${state.commit}` : kNotShown],
    ['members', hasLog ? state.members : kNotShown],
  ];
}

function ServerState({ run, at, server }: Props & { server: number }) {
  const state = run.state(server, at);
  return (
    <section class="selected">
      <h2>Server {server} <small>{run.moment(at)}</small></h2>
      {!state ? <p>has shown nothing yet</p> : (
        <dl>
          {factsOf(run, state).map(([name, fact]) => <Fragment key={name}><dt>{name}</dt><dd>{fact}</dd></Fragment>)}
          <dt>links</dt><dd>{bands(run, server).find(({ from, to }) => from <= at && at < to)?.text ?? 'no known cut or clog'}</dd>
        </dl>)}
    </section>);
}
