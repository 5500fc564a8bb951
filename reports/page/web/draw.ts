// The space-time diagram: a lane for each server, time to the right.
import { nameClients, paintClients } from './clients';
import { Kind, Role, roleText, Run, timeTexts, upTo } from './model';
import { paintNetwork } from './network';
import { Context, font, halo, line } from './pen';
import { heightOf, kLine, kTop, laneY, Scene } from './scene';
import { paintStory } from './story';
import { hue } from './theme';

// On a fresh canvas. (clearRect is white paint when Chromium prints.)
export function paint(context: Context, scene: Scene): void {
  const { axis, width, gutter } = scene, height = heightOf(scene);
  context.textBaseline = 'middle';
  context.lineJoin = context.lineCap = 'round';
  context.save();
  context.beginPath();
  context.rect(gutter - 12, 0, width - gutter + 12, height);
  context.clip();
  context.translate(gutter, 0);
  columns(context, scene);
  paintNetwork(context, scene);
  lives(context, scene);
  if (axis.all > 0) everything(context, scene);
  if (axis.all > 0) gaps(context, scene);
  times(context, scene);
  paintStory(context, scene);
  paintClients(context, scene);
  context.restore();
}

// What follows the pointer, on a canvas of its own: the picture below stays as it is.
export function paintCursor(context: Context, scene: Scene): void {
  const { width, gutter } = scene, height = heightOf(scene);
  context.textBaseline = 'middle';
  names(context, scene);
  nameClients(context, scene);
  context.beginPath();
  context.rect(gutter - 12, 0, width - gutter + 12, height);
  context.clip();
  context.translate(gutter, 0);
  cursor(context, scene);
}

function names(context: Context, scene: Scene): void {
  const { run, theme } = scene, short = scene.gutter < 100, at = scene.hover >= 0 ? scene.hover : scene.cursor;
  context.textAlign = 'left';
  for (const server of run.servers) {
    const y = laneY(scene, server), state = run.state(server, at);
    context.fillStyle = theme.ink;
    context.font = font(theme, 14, 600);
    context.fillText(`${short ? 'S' : 'Server '}${server}`, 0, y - 1);
    if (!state) continue;
    context.font = font(theme, 12);
    context.fillStyle = theme.soft;
    const role = short && state.paused ? 'paused' : roleText(state);
    context.fillText(state.role === Role.Down || state.role === Role.NotShown || state.paused || short ? role : `${role}, term ${state.term}`, 0, y + (short ? 13 : 15));
  }
}

function columns(context: Context, scene: Scene): void {
  const { axis, theme } = scene;
  context.globalAlpha = 1 - axis.all;
  context.strokeStyle = theme.line;
  context.lineWidth = 1;
  for (const { left } of axis.columns.slice(1)) {
    const x = Math.round(left) - 0.5;
    line(context, x, 0, x, heightOf(scene));
  }
  context.globalAlpha = 1;
}

function lives(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene, end = scene.width - scene.gutter;
  for (const server of run.servers) {
    const y = laneY(scene, server);
    for (const life of run.lives(server)) {
      const from = Math.max(-12, axis.x(life.from)), to = life.to === run.count - 1 ? end : Math.min(end, axis.x(life.to));
      if (to <= from) continue;
      const which = hue(run, life.term);
      if (life.role === Role.Down) {
        context.strokeStyle = theme.soft;
        context.lineWidth = 1;
        context.setLineDash([1, 5]);
        line(context, from, y, to, y);
        context.setLineDash([]);
        continue;
      }
      const thick = life.role === Role.Leader ? 11 : life.role === Role.Follower || life.role === Role.NotShown ? 2 : 5;
      context.fillStyle = life.role === Role.NotShown ? theme.faint : life.role === Role.Leader ? theme[which] : theme[`${which}Line`];
      context.fillRect(from, y - thick / 2, to - from, thick);
      if (life.paused) pause(context, scene, from, to, y);
    }
  }
}

// Breaks the line of a server into stripes.
function pause(context: Context, { theme }: Scene, from: number, to: number, y: number): void {
  context.fillStyle = theme.ground;
  for (let x = from + 3; x < to; x += 7) context.fillRect(x, y - 6, Math.min(4, to - x), 12);
  context.font = font(theme, 11, 600);
  context.textAlign = 'center';
  if (to - from > 50) halo(context, theme, 'paused', (from + to) / 2, y + 13, theme.ink);
}

// Where a long run is cut.
function gaps(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene;
  context.globalAlpha = axis.all;
  context.font = font(theme, 11, 600);
  context.textAlign = 'left';
  let taken = Infinity;
  for (const [mark, first, last] of [...run.data.gaps].reverse()) {
    const x = axis.x(mark - 0.5), text = `${(last - first + 1).toLocaleString('en')} events left out`;
    context.fillStyle = theme.link;
    context.fillRect(x - 1, kTop, 2, run.servers.length * scene.lane);
    if (x < 0 || x + context.measureText(text).width + 14 > taken) continue;
    halo(context, theme, text, x + 5, kTop + 7, theme.link);
    taken = x;
  }
  context.globalAlpha = 1;
}

// What the story leaves out, as faint as there is much of it.
function everything(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene, wide = Math.ceil(scene.width - scene.gutter);
  const first = Math.max(0, Math.floor(axis.range.from)), last = Math.min(run.count - 1, Math.ceil(axis.range.to));
  const perPixel = (last - first) / wide;
  const laneAt: number[] = [];
  for (const server of run.servers) laneAt[server] = laneY(scene, server);
  if (perPixel > 1.5) return crowds(context, scene, first, last, laneAt);
  context.strokeStyle = context.fillStyle = theme.soft;
  context.lineWidth = 1;
  context.globalAlpha = axis.all * Math.max(0.15, Math.min(0.7, 0.2 / perPixel));
  context.beginPath();
  for (let i = upTo(run.left, first - 2000); i < run.left.length && run.left[i] <= last; ++i) {
    const came = run.came[i];
    if (came < first) continue;
    context.moveTo(axis.x(run.left[i]), laneAt[run.server[run.left[i]]]);
    context.lineTo(axis.x(came), laneAt[run.server[came]]);
  }
  context.stroke();
  context.globalAlpha = axis.all;
  const size = perPixel < 0.1 ? 5 : perPixel < 0.5 ? 3 : 2;
  for (let m = first; m <= last; ++m) {
    if (laneAt[run.server[m]]) context.fillRect(axis.x(m) - size / 2, laneAt[run.server[m]] - size / 2, size, size);
  }
  if (perPixel < 1 / 60) labels(context, scene, first, last);
  context.globalAlpha = 1;
}

// Too many to see one by one: how much happens at each server, by the height of a column.
function crowds(context: Context, scene: Scene, first: number, last: number, laneAt: number[]): void {
  const { run, axis, theme } = scene, wide = Math.ceil(scene.width - scene.gutter);
  const counts = new Uint16Array(wide * (run.servers.length + 1));
  const rows = run.servers.reduce((of, server, at) => { of[server] = at + 1; return of; }, [0] as number[]);
  for (let m = first; m <= last; ++m) {
    const x = axis.x(m) | 0;
    if (x >= 0 && x < wide) counts[rows[run.server[m]] * wide + x]++;
  }
  const scale = 18 / Math.max(2, ((last - first) / wide));
  context.fillStyle = theme.faint;
  context.globalAlpha = axis.all;
  for (const server of run.servers) {
    for (let x = 0, at = rows[server] * wide; x < wide; ++x) {
      const high = Math.min(20, counts[at + x] * scale);
      if (high) context.fillRect(x, laneAt[server] + 7, 1, high);
    }
  }
  context.globalAlpha = 1;
}

// A word or two beside each mark, if there is room for them.
function labels(context: Context, scene: Scene, first: number, last: number): void {
  const { run, axis, theme } = scene;
  context.font = font(theme, 11);
  context.textAlign = 'left';
  const free: number[] = [];
  for (let m = first; m <= last; ++m) {
    const server = run.server[m];
    if (!server) continue;
    const x = axis.x(m), text = brief(run, m);
    if (x < (free[server] ?? 0)) continue;
    halo(context, theme, text, x + 5, laneY(scene, server) + 14, theme.ink);
    free[server] = x + context.measureText(text).width + 14;
  }
}

function brief(run: Run, m: number): string {
  const message = run.arrived(m), { type, first, last } = run.data.messages;
  if (message === undefined) return kBrief[run.kind[m]];
  const entries = first[message] ? ` ${first[message]}${last[message] > first[message] ? `–${last[message]}` : ''}` : '';
  return run.data.types[type[message]] + entries;
}
const kBrief: Record<number, string> = {
  [Kind.Message]: 'message', [Kind.Timer]: 'timer', [Kind.Disk]: 'on disk', [Kind.Request]: 'client',
  [Kind.Start]: 'starts', [Kind.Crash]: 'crashes', [Kind.Fault]: 'fault', [Kind.Check]: 'check',
};

// When it was: at the steps, or all along.
function times(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene, wide = scene.width - scene.gutter;
  context.fillStyle = theme.soft;
  context.lineWidth = 1;
  context.font = font(theme, 11);
  if (axis.all < 1) {
    context.globalAlpha = 1 - axis.all;
    context.textAlign = 'center';
    context.strokeStyle = theme.faint;
    const when = run.data.steps.map((step) => run.time[step.mark]);
    const apart = Math.min(...when.slice(1).map((t, i) => t - when[i] || Infinity), run.time[run.count - 1] / 100);
    timeTexts(when, Math.min(apart, run.time[run.end] / 2000)).forEach((text, at) => {
      const { left, right } = axis.columns[at], x = axis.x(run.data.steps[at].mark), half = context.measureText(text).width / 2 + 3;
      context.fillText(text, Math.max(left + half, Math.min(right - half, x)), 7, right - left);
      line(context, x, 14, x, 18);
    });
  }
  context.globalAlpha = axis.all;
  context.textAlign = 'center';
  context.strokeStyle = theme.faint;
  const ticks: [number, number][] = [];
  for (let x = 50; axis.all > 0 && x < wide - 30; x += 140) {
    ticks.push([x, run.time[Math.min(run.count - 1, Math.max(0, Math.round(axis.markAt(x))))]]);
  }
  const least = Math.min(...ticks.slice(1).map(([, t], i) => t - ticks[i][1] || Infinity));
  const texts = timeTexts(ticks.map(([, t]) => t), least);
  for (const [at, [x]] of ticks.entries()) {
    context.fillText(texts[at], x, 7);
    line(context, x, 14, x, 18);
  }
  context.globalAlpha = 1;
}

function cursor(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene, bottom = kTop + run.servers.length * scene.lane;
  for (const [m, colour] of [[scene.hover, theme.soft], [scene.cursor, theme.ink]] as const) {
    if (m < 0) continue;
    const x = axis.x(m), server = run.server[m], y = server ? laneY(scene, server) : kTop + kLine;
    const pin = run.data.steps.some((step) => step.mark === m) ? 29 : 9;
    context.strokeStyle = colour;
    context.lineWidth = 1;
    context.globalAlpha = 0.5;
    line(context, x, 0, x, y - pin);
    line(context, x, y + 9, x, bottom);
    context.globalAlpha = 1;
    if (!server) continue;
    context.lineWidth = 1.5;
    context.beginPath();
    context.arc(x, y, 9, 0, 7);
    context.stroke();
  }
}

