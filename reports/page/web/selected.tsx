// The life of the entry that was clicked, or the state of the server.
import { roleText, Run } from './model';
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

function ServerState({ run, at, server }: Props & { server: number }) {
  const state = run.state(server, at);
  return (
    <section class="selected">
      <h2>Server {server} <small>{run.moment(at)}</small></h2>
      {!state ? <p>has not started yet</p> : (
        <dl>
          <dt>role</dt><dd>{roleText(state)}{state.role > 0 && ` in term ${state.term}`}</dd>
          <dt>vote</dt><dd>{state.vote ? `for server ${state.vote}` : 'none in this term'}</dd>
          <dt>log</dt><dd>{state.last > state.base ? `entries ${state.base + 1} to ${state.last}` : 'no entries'}{state.base > 0 && `, after a snapshot up to ${state.base}`}</dd>
          <dt>committed</dt><dd>up to {state.commit}, applied up to {state.applied}</dd>
          <dt>members</dt><dd>{state.members}</dd>
          <dt>links</dt><dd>{bands(run, server).find(({ from, to }) => from <= at && at < to)?.text ?? 'no known cut or clog'}</dd>
        </dl>)}
    </section>);
}
