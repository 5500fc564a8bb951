// The canvas with the space-time diagram, and what the pointer does there.
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { Axis, Range } from './axis';
import { paint, paintCursor } from './draw';
import { arrange } from './layout';
import { Run, upTo } from './model';
import { heightOf, kTop, laneY, Scene } from './scene';
import type { Selection } from './selected';
import { readTheme, Theme } from './theme';

interface Props {
  run: Run; theme: Theme; cursor: number; pin: number; hover: number; blend: number; range: Range; redraw: number;
  setHover: (m: number) => void; select: (selection: Selection) => void; go: (m: number) => void; show: (range: Range) => void;
}

function sized(canvas: HTMLCanvasElement, scene: Scene, sharpness: number): CanvasRenderingContext2D {
  const height = heightOf(scene);
  canvas.width = Math.round(scene.width * sharpness);
  canvas.height = Math.round(height * sharpness);
  canvas.style.height = `${height}px`;
  const context = canvas.getContext('2d')!;
  context.scale(sharpness, sharpness);
  return context;
}

export function Diagram(props: Props) {
  const { run, range, setHover, select, go, show } = props;
  const canvas = useRef<HTMLCanvasElement>(null), above = useRef<HTMLCanvasElement>(null);
  const scene = useRef<Scene | null>(null);
  const latest = useRef(props);
  latest.current = props;

  const draw = (sharpness = devicePixelRatio || 1, theme = latest.current.theme) => {
    const { cursor, hover, blend, range } = latest.current;
    const element = canvas.current!, box = element.parentElement!.getBoundingClientRect();
    const style = getComputedStyle(element);
    const [gutter, lane, clients] = ['--gutter', '--lane', '--clients'].map((name) => parseFloat(style.getPropertyValue(name)));
    const part = (box.width - gutter) / run.data.steps.length;
    const columns = run.data.steps.map((_, at) => ({ left: at * part, right: (at + 1) * part }));
    const axis = new Axis(run, columns, box.width - gutter, range, blend);
    scene.current = { run, axis, theme, width: box.width, gutter, lane, clients, cursor, hover };
    paint(sized(element, scene.current, sharpness), scene.current);
  };
  useLayoutEffect(() => draw(), [props.theme, props.blend, range, props.redraw]);
  useLayoutEffect(() => {
    scene.current = { ...scene.current!, cursor: props.cursor, hover: props.hover };
    paintCursor(sized(above.current!, scene.current, devicePixelRatio || 1), scene.current);
  });

  // The logs beside it grow and shrink.
  useEffect(() => {
    const observer = new ResizeObserver(() => {
      if (canvas.current!.parentElement!.getBoundingClientRect().width === scene.current!.width) return;
      draw();
      paintCursor(sized(above.current!, scene.current!, devicePixelRatio || 1), scene.current!);
    });
    observer.observe(canvas.current!.parentElement!);
    return () => observer.disconnect();
  }, []);

  useEffect(() => {
    const print = () => {
      arrange(run, true);
      draw(3, readTheme());
      paintCursor(sized(above.current!, scene.current!, 3), scene.current!);
    };
    addEventListener('beforeprint', print);
    return () => removeEventListener('beforeprint', print);
  }, []);

  // The mark next to a place; its lane counts more than its moment.
  const nearest = (event: MouseEvent): number => {
    const { axis, gutter, lane } = scene.current!, x = event.offsetX - gutter, y = event.offsetY;
    if (x < -10) return -1;
    let best = -1, distance = 30;
    const look = (m: number) => {
      const away = Math.hypot(axis.x(m) - x, (laneY(scene.current!, run.server[m]) - y) * 30 / lane);
      if (away < distance) [best, distance] = [m, away];
    };
    if (!axis.all) run.story.forEach((m) => { if (run.server[m]) look(m); });
    else for (const server of run.servers) {
      const own = run.of[server], at = upTo(own, axis.markAt(x));
      for (let i = Math.max(0, at - 1); i <= Math.min(own.length - 1, at); ++i) look(own[i]);
    }
    return best;
  };

  const clicked = (event: MouseEvent) => {
    const { gutter, lane } = scene.current!, m = nearest(event);
    if (moved.current) return;
    if (m >= 0) return go(m);
    const server = run.servers[Math.floor((event.offsetY - kTop) / lane)];
    if (event.offsetX < gutter && server) select({ server });
  };

  // Pointers that are down: one pans, two zoom.
  const fingers = useRef(new Map<number, number>());
  const moved = useRef(false);
  const drag = (event: PointerEvent) => {
    const before = fingers.current.get(event.pointerId);
    const axis = scene.current!.axis;
    if (before === undefined || !axis.all) return setHover(nearest(event));
    const perPixel = (range.to - range.from) / axis.width, x = event.offsetX;
    if (Math.abs(x - before) > 2) moved.current = true;
    if (!moved.current) return;
    fingers.current.set(event.pointerId, x);
    if (fingers.current.size === 1) return show({ from: range.from - (x - before) * perPixel, to: range.to - (x - before) * perPixel });
    const other = [...fingers.current].find(([id]) => id !== event.pointerId)![1];
    const factor = Math.abs(before - other) / Math.max(1, Math.abs(x - other)), still = axis.markAt(other - scene.current!.gutter);
    show({ from: still - (still - range.from) * factor, to: still + (range.to - still) * factor });
  };
  useEffect(() => {  // not passive: the page must not scroll as well
    const wheel = (event: WheelEvent) => {
      const { axis, gutter } = scene.current!, { range, show } = latest.current;
      if (!axis.all) return;
      event.preventDefault();
      const span = range.to - range.from, by = event.shiftKey ? event.deltaY : event.deltaX;
      if (Math.abs(by) > Math.abs(event.deltaY) || event.shiftKey) {
        return show({ from: range.from + (by / axis.width) * span, to: range.to + (by / axis.width) * span });
      }
      const about = axis.markAt(event.offsetX - gutter), factor = Math.exp(event.deltaY * 0.002);
      show({ from: about - (about - range.from) * factor, to: about + (range.to - about) * factor });
    };
    const element = canvas.current!;
    element.addEventListener('wheel', wheel, { passive: false });
    return () => element.removeEventListener('wheel', wheel);
  }, []);

  return (
    <div class="lanes">
      <canvas ref={canvas} role="img" aria-label="Space-time diagram: a lane for each server, time to the right. The list above says what it shows."
        onPointerDown={(e) => { fingers.current.set(e.pointerId, e.offsetX); moved.current = false; }}
        onPointerUp={(e) => fingers.current.delete(e.pointerId)}
        onPointerCancel={(e) => fingers.current.delete(e.pointerId)}
        onPointerMove={drag} onPointerLeave={(e) => { fingers.current.delete(e.pointerId); setHover(-1); }}
        onClick={clicked} />
      <canvas ref={above} class="above" aria-hidden="true" />
      <div class="lane" style={{ top: `calc(${kTop}px + ${Math.max(0, run.servers.indexOf(run.server[props.pin]))} * var(--lane))` }} />
    </div>);
}
