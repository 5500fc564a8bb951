// What the diagram shows of the story: its events, its messages, and the logs that it changes.
import { Kind, Role, Run, State, termAt, upTo } from './model';
import { arrow, box, Context, cross, font, line, spread } from './pen';
import { kTop, laneY, Scene } from './scene';
import { entryHue, hue, Theme } from './theme';

const kBox = 17;  // with the room between two boxes

export function paintStory(context: Context, scene: Scene): void {
  messages(context, scene);
  crashes(context, scene);
  marks(context, scene);
  if (scene.axis.all < 0.5) chips(context, scene);
  numbers(context, scene);
}

// The messages of the story. An entry travels as the box that it is in a log.
function messages(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene, { index: entry } = run.finding;
  const { type, first, last, to } = run.data.messages;
  for (const sent of run.story) {
    let lost = 0;
    for (let i = upTo(run.left, sent - 1); i < run.left.length && run.left[i] === sent; ++i) {
      const came = run.came[i], carries = first[i] > 0 && first[i] <= entry && entry <= last[i];
      const term = carries ? termAt(run.state(run.server[sent], sent)!, entry) : 0, which = carries ? hue(run, term) : 'other';
      const x0 = axis.x(sent), y0 = laneY(scene, run.server[sent]), y1 = laneY(scene, to[i]);
      context.strokeStyle = carries ? theme[`${which}Line`] : theme.soft;
      if (came === -1 && carries) {
        lostMessage(context, theme, x0, y0, x0 + 3 + 6 * lost++, y1 - Math.sign(y1 - y0) * 11);
        continue;
      }
      if (came < 0 || !run.stepOf.has(came)) continue;
      const x1 = axis.x(came), guilty = i === run.finding.blamed;
      if (guilty) context.strokeStyle = theme.wrong;
      context.lineWidth = guilty ? 2.5 : carries ? 2 : 1;
      if (run.data.types[type[i]].includes('Vote')) context.setLineDash([4, 3]);
      arrow(context, x0, y0, x1, y1);
      if (carries) box(context, theme, (x0 + x1) / 2, (y0 + y1) / 2, 13, term, which, false);
    }
  }
}

// Ends before the server that never got it.
function lostMessage(context: Context, theme: Theme, x0: number, y0: number, x1: number, y1: number): void {
  context.lineWidth = 1;
  line(context, x0, y0, x1, y1);
  context.strokeStyle = theme.ink;
  context.lineWidth = 1.5;
  cross(context, x1, y1, 3.5);
}

// Every crash and restart, also one that the story does not tell, as far as there is room.
function crashes(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene;
  context.strokeStyle = theme.ink;
  for (const server of run.servers) {
    let free = -Infinity;
    for (const m of run.of[server]) {
      if (run.kind[m] === Kind.Start && run.event[m] > 0 && axis.x(m) >= free - 5) start(context, theme, axis.x(m), laneY(scene, server));
      if (run.kind[m] !== Kind.Crash) continue;
      const x = axis.x(m);
      context.lineWidth = 2.5;
      if (x < free && !run.stepOf.has(m)) continue;
      cross(context, x, laneY(scene, server), 6);
      free = x + 16;
    }
  }
}

function start(context: Context, theme: Theme, x: number, y: number): void {
  context.beginPath();
  context.arc(x, y, 5, 0, 7);
  context.fillStyle = theme.ground;
  context.strokeStyle = theme.ink;
  context.lineWidth = 2;
  context.fill();
  context.stroke();
}

function marks(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene;
  for (const m of run.story) {
    if (!run.server[m] || run.kind[m] === Kind.Crash) continue;
    const x = axis.x(m), y = laneY(scene, run.server[m]);
    if (run.kind[m] === Kind.Start) {
      start(context, theme, x, y);
      continue;
    }
    context.beginPath();
    context.arc(x, y, 3.5, 0, 7);
    context.fillStyle = theme.ink;
    context.fill();
  }
}

// The entries around the entries that differ, as many as fit under a lane.
function windowOf(run: Run): [number, number] {
  const { first, last } = run.data.overwritten ? { first: run.data.overwritten, last: run.data.overwritten } : run.finding;
  return [Math.max(1, first - 1), Math.min(last + 1, first + 4)];
}

function same(a: State | null, b: State | null, from: number, to: number): boolean {
  if (!a || !b) return a === b;
  for (let i = from; i <= to; ++i) {
    if (termAt(a, i) !== termAt(b, i) || (i <= a.commit) !== (i <= b.commit)) return false;
  }
  return true;
}

// Under a lane, at the end of a step: the log of a server that took part, if the step has changed it.
// If a passing run overwrites an entry: all logs at each step, as in the figures of the paper.
function chips(context: Context, scene: Scene): void {
  if (!scene.run.finding.first && !scene.run.data.overwritten) return;
  const { run, axis, theme } = scene, [from, to] = windowOf(run), wide = (to - from + 1) * kBox;
  if (axis.columns[0].right - axis.columns[0].left < wide + 12) return;
  context.globalAlpha = 1 - 2 * axis.all;
  run.data.steps.forEach((step, at) => {
    const before = at === 0 ? Math.max(0, step.marks[0] - 1) : run.data.steps[at - 1].mark, after = step.mark;
    const { left, right } = axis.columns[at];
    for (const server of run.servers) {
      const now = run.state(server, after), own = step.marks.filter((m) => run.server[m] === server);
      if (!now) continue;
      if (!run.data.overwritten && (!own.length || now.role === Role.Down || same(run.state(server, before), now, from, to))) continue;
      const middle = Math.max(axis.x(run.data.overwritten ? after : own[own.length - 1]), left), y = laneY(scene, server) + 17;
      let x = Math.max(left + 6, Math.min(right - wide - 6, middle - wide / 2)) + kBox / 2;
      for (let i = from; i <= to; ++i, x += kBox) {
        const term = termAt(now, i);
        if (term || i <= now.base) box(context, theme, x, y, kBox - 2, term, entryHue(run, i, term), i <= now.commit);
      }
    }
  });
  context.globalAlpha = 1;
}

// The pin of the card `at` points to `x`. Its head gives way to the other heads of its lane.
interface Pin { at: number; server: number; x: number; y: number; head: number }

export function pins(scene: Scene): Pin[] {
  const { run, axis } = scene;
  const visible = run.data.steps.map((step, at) => {
    const server = run.server[step.pin];
    return { at, server, x: axis.x(step.pin), y: laneY(scene, server || run.servers[0]) };
  }).filter(({ x }) => x >= 0 && x <= axis.width).sort((a, b) => a.x - b.x);
  return run.servers.flatMap((server) => {
    const row = visible.filter(({ y }) => y === laneY(scene, server));
    return spread(row.map(({ x }) => x), 21, axis.width).map((head, i) => ({ ...row[i], head }));
  });
}

function numbers(context: Context, scene: Scene): void {
  const { run, theme } = scene;
  pins(scene).forEach(({ at, server, x, y, head }) => {
    if (!server) {  // it happens to all
      context.strokeStyle = theme.soft;
      context.lineWidth = 1;
      context.setLineDash([3, 3]);
      line(context, x, y, x, kTop + run.servers.length * scene.lane - 14);
      context.setLineDash([]);
    }
    const colour = run.data.steps[at].wrong || (run.data.finding && at === run.data.steps.length - 1) ? theme.wrong : theme.ink;
    context.fillStyle = colour;
    context.strokeStyle = theme.ground;
    context.lineWidth = 2;
    context.beginPath();
    context.arc(head, y - 18, 9.5, 0, 7);
    context.stroke();
    context.fill();
    context.beginPath();
    context.moveTo(head - 4, y - 10);
    context.lineTo(head + 4, y - 10);
    context.lineTo(x, y - 4);
    context.fill();
    context.fillStyle = theme.ground;
    context.font = font(theme, 12, 700);
    context.textAlign = 'center';
    context.fillText(String(at + 1), head, y - 17.5);
  });
}
