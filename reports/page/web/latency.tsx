// The clients' latency over time, as in Jepsen's reports. Unlike the lanes, its axis is true time.
import { useMemo } from 'preact/hooks';
import type { Operations } from './data';
import { Kind, Role, Run, timeText, timeTexts, upTo } from './model';

const kHeight = 84, kWidth = 1000;
const kOutcomes = ['info', 'ok', 'fail'];

interface Band { from: number; to: number; words: string }  // between two marks

function stoppedServers(run: Run): Band[] {
  const bands: Band[] = [];
  for (const server of run.servers) {
    for (const { from, to, role, paused } of run.lives(server)) {
      if (role === Role.Down || paused) bands.push({ from, to, words: `server ${server} is ${paused ? 'paused' : 'down'}` });
    }
  }
  return bands;
}

interface Props { run: Run; operations: Operations; at: number; go: (m: number) => void }

export function Latency({ run, operations: { from, rows }, at, go }: Props) {
  const span = Math.max(1, run.time[run.count - 1] - from);
  const part = (time: number) => Math.max(0, time - from) / span;
  const x = (m: number) => `${100 * part(run.time[m])}%`;
  const plot = useMemo(() => {
    const powers = rows.map(([, took]) => Math.log10(Math.max(1000, took)));
    const low = Math.floor(powers.reduce((a, b) => Math.min(a, b))), high = Math.floor(powers.reduce((a, b) => Math.max(a, b))) + 1;
    const y = (power: number) => kHeight * (high - power) / (high - low);
    const dots = (outcome: number) => rows.map(([began, , its], i) => (its === outcome ? `M${(kWidth * part(began)).toFixed(1)} ${y(powers[i]).toFixed(1)}h.01` : '')).join('');
    const lost = new Set(run.came.flatMap((came, i) => (came === -1 && run.time[run.left[i]] >= from ? [Math.round(kWidth * part(run.time[run.left[i]]))] : [])));
    const levels = Array.from({ length: high - low + 1 }, (_, i) => low + i).filter((_, i) => high - low < 7 || i % 2 === 0);
    const times = timeTexts([0, 1, 2, 3, 4, 5].map((i) => from + span * i / 5), span / 50);
    return (
      <g>
        <g class="stopped">{stoppedServers(run).map((band, i) => (
          <rect key={i} x={x(band.from)} width={`${100 * (part(run.time[band.to]) - part(run.time[band.from]))}%`} height={kHeight}>
            <title>{band.words}</title></rect>))}</g>
        {levels.map((power) => (
          <g key={power}><line x2="100%" y1={y(power)} y2={y(power)} /><text x="-8" y={y(power) + 4} text-anchor="end">{timeText(10 ** power, 10 ** power)}</text></g>))}
        {[...run.of[0]].filter((m) => run.kind[m] === Kind.Fault && run.time[m] >= from).map((m) => (
          <line key={m} class="fault" x1={x(m)} x2={x(m)} y2="8"><title>{run.data.marks.words[m]}</title></line>))}
        {times.map((text, i) => <text key={i} x={`${20 * i}%`} y={kHeight + 14} text-anchor={i === 5 ? 'end' : i ? 'middle' : 'start'}>{text}</text>)}
        <svg viewBox={`0 0 ${kWidth} ${kHeight}`} height={kHeight} preserveAspectRatio="none">
          <path class="lossy" d={[...lost].map((at) => `M${at} ${kHeight}v-6`).join('')} />
          {[1, 0, 2].map((outcome) => <path key={outcome} class={kOutcomes[outcome]} d={dots(outcome)} />)}
        </svg>
      </g>);
  }, [run]);
  const clicked = (event: MouseEvent) => {
    const { left, width } = (event.currentTarget as Element).getBoundingClientRect();
    go(Math.max(0, upTo(run.time, from + span * (event.clientX - left) / width) - 1));
  };
  return (
    <figure class="latency">
      <b>Latency</b>
      <svg height={kHeight + 18} role="img" aria-label="The latency of each operation, at the time of its invocation" onClick={clicked}>
        {plot}<line class="now" x1={x(at)} x2={x(at)} y2={kHeight} />
      </svg>
      <figcaption>
        <p>slowest operation: {timeText(rows.reduce((most, [, took]) => Math.max(most, took), 0))}</p>
        <p><i class="ok">●</i> ok <i class="info">●</i> no answer <i class="fail">●</i> failed</p>
        <p><i class="stopped">█</i> a server is down or paused</p>
        <p><i class="lossy">╻</i> a message is sent, and lost</p>
        <p><b>╹</b> a fault, repair or admin request</p>
      </figcaption>
    </figure>);
}
