// Why a step has failed, the user's story, and the steps of the file with their times.
import { Fragment } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Row, Timeline } from './data';
import { Run, timeText } from './model';

interface Props { run: Run; go: (m: number) => void }

export function FailedSteps({ run, timeline, go }: Props & { timeline: Timeline }) {
  const { story, reason, rows, count } = timeline, box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {  // a long file opens at the failed step
    const file = box.current, failed = file?.querySelector<HTMLElement>('.wrong');
    if (file && failed) file.scrollTop = failed.offsetTop + failed.offsetHeight + 42 - file.clientHeight;
  }, []);
  return (
    <>
      {reason && <p class="facts">{reason}.</p>}
      <p class="rule"><b>Failed story:</b> “{story}”</p>
      {rows.length > 0 && (
        <div class="file" ref={box} tabIndex={0}>
          <table aria-label="The steps of the scenario">
            {rows.map((row, at) => (
              <Fragment key={row.number}>
                <Gap steps={row.number - 1 - (at > 0 ? rows[at - 1].number : 0)} />
                <StepRow run={run} row={row} go={go} />
              </Fragment>))}
            <Gap steps={count - rows[rows.length - 1].number} />
          </table>
        </div>)}
    </>);
}

function Gap({ steps }: { steps: number }) {
  return steps > 0 ? <tr><td colSpan={3}>… {steps.toLocaleString('en')} more {steps === 1 ? 'step' : 'steps'}</td></tr> : null;
}

function StepRow({ run, row, go }: Props & { row: Row }) {
  const failed = row.state === 'failed', ran = failed || row.state === 'done';
  const mark = row.event === run.event[run.end] ? run.end : run.markOfEvent(row.event);
  const time = ran ? timeText(row.time) : row.state === 'waiting' ? 'waiting' : 'not run';
  return (
    <tr class={failed ? 'wrong' : ran ? '' : 'unreached'}>
      <th scope="row">{failed && 'failed: '}{row.line ? `line ${row.line}` : `step ${row.number}`}</th>
      <td>{ran && run.event[mark] === row.event ? <button onClick={() => go(mark)} title={`event ${row.event}`}>{time}</button> : time}</td>
      <td style={{ paddingLeft: `calc(10px + ${2 * row.depth}ch)` }}><code>{row.text}</code>{row.note && <small># {row.note}</small>}</td>
    </tr>);
}
