// The links that are cut or clogged: a band above the lanes of both their ends.
import type { Run } from './model';
import { Context, font, line } from './pen';
import { laneY, Scene } from './scene';
import { pins } from './story';

const kStates = ['open', 'cut', 'clogged'];

// The links of a server from the mark `from` until before `to`. `share` of them do not work.
interface Band { from: number; to: number; text: string; share: number; isClogged: boolean }

export function bands(run: Run, server: number): Band[] {
  const changes = run.data.links.filter(([, from, to]) => from === server || to === server);
  const peers = [...run.servers, 0], sends: number[] = [], receives: number[] = [], all: Band[] = [];
  changes.forEach(([mark, from, to, state], i) => {
    if (from === server) sends[to] = state; else receives[from] = state;
    if (changes[i + 1]?.[0] === mark) return;
    const groups: Record<string, (number | string)[]> = {};
    for (const peer of peers) {
      const ways = sends[peer] === receives[peer] ? { '↔': sends[peer] } : { '→': sends[peer], '←': receives[peer] };
      for (const [arrow, each] of Object.entries(ways)) if (each) (groups[`${kStates[each]} ${arrow}`] ??= []).push(peer || 'clients');
    }
    const text = Object.entries(groups).map(([what, ends]) => `${what} ${ends.join(', ')}`).join('; '), last = all.at(-1);
    if (last?.text === text) return;
    if (last) last.to = mark;
    const share = peers.filter((peer) => sends[peer] || receives[peer]).length / run.servers.length;
    all.push({ from: mark, to: run.count, text, share, isClogged: [...sends, ...receives].includes(kStates.indexOf('clogged')) });
  });
  return all.filter((band) => band.text && band.from < run.count);
}

export function paintNetwork(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene, allPins = pins(scene);
  context.fillStyle = context.strokeStyle = theme.link;
  context.font = font(theme, 11, 600);
  context.textAlign = 'center';
  context.lineWidth = 1;
  for (const server of run.servers) {
    const y = laneY(scene, server), heads = allPins.filter((pin) => pin.y === y).map((pin) => pin.head);
    for (const { from, to, text, share, isClogged } of bands(run, server)) {
      const left = Math.max(-12, axis.x(from)), right = to === run.count ? axis.width : Math.min(axis.width, axis.x(to));
      if (right < left) continue;
      context.globalAlpha = 0.04 + 0.22 * share;
      context.fillRect(left, y - 20, right - left, 20);
      context.globalAlpha = 0.6;
      context.setLineDash(isClogged ? [3, 4] : []);
      line(context, left, y - 20.5, right, y - 20.5);
      context.setLineDash([]);
      for (const x of [left, right]) if (x > -12 && x < axis.width) line(context, x, y - 20, x, y);
      context.globalAlpha = 1;
      // The label stands in the widest gap between the pins, and may be condensed a little.
      const inside = heads.filter((x) => x > left - 12 && x < right + 12), ends = [...inside.map((x) => x - 12), right - 2];
      const [x, room] = [left + 4, ...inside.map((head) => head + 13)].map((start, i) => [start, ends[i] - start]).sort((a, b) => b[1] - a[1])[0];
      const label = [text, text.replace(/cut | /g, ''), isClogged ? 'clog' : 'cut'].find((each) => context.measureText(each).width * 0.8 <= room);
      if (label) context.fillText(label, x + room / 2, y - 12.5, room);
    }
  }
}
