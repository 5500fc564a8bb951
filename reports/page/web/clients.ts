// Below the lanes: the clients whose commands stand where the logs differ, what each was told, and
// what one server has lost of it.
import { Run } from './model';
import { Context, font } from './pen';
import { heightOf, Scene } from './scene';
import { Hue, hue } from './theme';

const kRow = 19, kRowsMax = 4;

interface Operation { text: string; told: boolean; which: Hue }

// By step: in which the first server had the command.
function operations(run: Run): Operation[][] {
  const columns = run.data.steps.map(() => [] as Operation[]);
  for (const [index, term, words, client, told] of run.finding.commands) {
    const appended = run.life(index, term)[0]?.mark ?? 0, at = run.data.steps.findIndex((step) => appended <= step.mark);
    columns[Math.max(0, at)].push({ text: `${told ? '✓' : '?'} ${client}: ${words}`, told: told > 0, which: hue(run, term) });
  }
  return columns;
}

export function clientsHeight(run: Run): number {
  const rows = Math.min(kRowsMax, Math.max(0, ...operations(run).map((column) => column.length)));
  return rows && Math.max(2, rows) * kRow + 16;
}

export function paintClients(context: Context, scene: Scene): void {
  const { run, axis, theme } = scene, top = heightOf(scene) - scene.clients + 8;
  if (!scene.clients || axis.all === 1) return;
  context.globalAlpha = 1 - axis.all;
  context.lineWidth = 1;
  context.textAlign = 'left';
  operations(run).forEach((all, at) => all.slice(0, kRowsMax).forEach(({ text, told, which }, row) => {
    const { left, right } = axis.columns[at], more = row === kRowsMax - 1 && all.length > kRowsMax;
    const x = left + 8, y = top + row * kRow, wide = right - left - 16;
    context.fillStyle = theme[which];
    context.strokeStyle = theme[`${which}Line`];
    if (!more && told) context.fillRect(x, y, wide, 16);
    if (!more && !told) {
      context.setLineDash([2, 2]);
      context.strokeRect(x + 0.5, y + 0.5, wide - 1, 15);
      context.setLineDash([]);
    }
    context.save();
    context.beginPath();
    context.rect(x, y, wide - 2, 16);
    context.clip();
    context.fillStyle = more ? theme.soft : told ? theme[`${which}Ink`] : theme.ink;
    context.font = font(theme, 11);
    context.fillText(more ? `and ${all.length - row} more` : text, x + 4, y + 8.5);
    context.restore();
  }));
  const missing = run.finding.lost;
  if (missing) {
    const x = axis.columns[axis.columns.length - 1].left + 8;
    context.font = font(theme, 12, 600);
    context.fillStyle = theme.wrong;
    context.fillText(`${missing} acknowledged`, x, top + 8);
    context.fillText(`${missing === 1 ? 'command' : 'commands'} lost on`, x, top + 24);
    context.fillText(`server ${run.finding.server}`, x, top + 40);
  }
  context.globalAlpha = 1;
}

export function nameClients(context: Context, scene: Scene): void {
  if (!scene.clients) return;
  const { theme } = scene, top = heightOf(scene) - scene.clients + 16;
  context.globalAlpha = 1 - scene.axis.all;
  context.fillStyle = theme.ink;
  context.font = font(theme, 14, 600);
  context.fillText('Clients', 0, top);
  context.font = font(theme, 12);
  context.fillStyle = theme.soft;
  context.fillText('✓ answered ok', 0, top + 17);
  context.fillText('? no ok so far', 0, top + 32);
  context.globalAlpha = 1;
}
