// The whole run in a small picture. Drag over a part of it to see all its events.
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Range } from './axis';
import { Role, Run } from './model';
import { Context, font, line, spread } from './pen';
import { hue, Theme } from './theme';

// The whole run in a few pixels: who led when, and where the story is.
function paintOverview(context: Context, run: Run, theme: Theme, width: number, range: { from: number; to: number } | null): void {
  const x = (m: number) => (m / run.count) * width, row = 4, top = 14;
  context.clearRect(0, 0, width, 60);
  run.servers.forEach((server, at) => {
    for (const life of run.lives(server)) {
      if (life.role === Role.Down) continue;
      context.fillStyle = theme[life.role === Role.Leader ? hue(run, life.term) : 'line'];
      context.fillRect(x(life.from), top + at * row, Math.max(1, x(life.to) - x(life.from)), row - 1);
    }
  });
  const bottom = top + run.servers.length * row;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  context.font = font(theme, 10, 700);
  const numbers = spread(run.data.steps.map((step) => x(step.mark)), run.data.steps.length > 9 ? 16 : 9, width);
  for (let at = run.data.steps.length - 1; at >= 0; --at) {
    const place = x(run.data.steps[at].mark);
    context.strokeStyle = context.fillStyle = run.data.finding && at === run.data.steps.length - 1 ? theme.wrong : theme.ink;
    context.lineWidth = 1;
    line(context, place, top - 2, place, bottom);
    context.fillText(String(at + 1), numbers[at], 6);
  }
  if (range) {
    context.strokeStyle = theme.ink;
    context.lineWidth = 1.5;
    context.strokeRect(x(range.from) + 1, top - 2, Math.max(3, x(range.to) - x(range.from) - 2), bottom - top + 4);
  }
}

interface Props { run: Run; theme: Theme; range: Range | null; redraw: number; show: (range: Range) => void }

export function Overview({ run, theme, range, show }: Props) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const grabbed = useRef<number | null>(null);
  const height = 18 + run.servers.length * 4;
  useLayoutEffect(() => {
    const element = canvas.current!, ratio = devicePixelRatio || 1, width = element.clientWidth;
    element.width = width * ratio;
    element.height = height * ratio;
    const context = element.getContext('2d')!;
    context.scale(ratio, ratio);
    paintOverview(context, run, theme, width, range);
  });
  const markAt = (event: PointerEvent) => (event.offsetX / canvas.current!.clientWidth) * run.count;
  return (
    <div class="overview">
      <span>{run.data.gaps.length ? 'kept events' : 'whole run'}</span>
      <canvas ref={canvas} style={{ height: `${height}px` }} aria-hidden="true" title="Drag over a part to see all its events"
        onPointerDown={(e) => { grabbed.current = markAt(e); canvas.current!.setPointerCapture(e.pointerId); }}
        onPointerMove={(e) => {
          if (grabbed.current === null) return;
          const other = markAt(e);
          show({ from: Math.min(grabbed.current, other), to: Math.max(grabbed.current, other) });
        }}
        onPointerUp={() => { grabbed.current = null; }} />
    </div>);
}
