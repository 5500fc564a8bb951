// Sizes that both the style sheet and the canvas need, as properties of the root element.
import { clientsHeight } from './clients';
import type { Run } from './model';

export const isNarrow = () => document.documentElement.classList.contains('narrow');

// The recovery has one operation, also in a run without clients.
export const hasLatencies = (run: Run) => (run.data.operations?.rows.length ?? 0) > 1;

// Wide: a text above each step. Narrow: the texts follow below. Printed: wide, on one sheet.
export function arrange(run: Run, printed = false): void {
  const root = document.documentElement, servers = run.servers.length;
  const forStep = (innerWidth - 410) / Math.max(5, run.data.steps.length);  // beside names and logs
  const narrow = !printed && forStep < (run.data.finding ? 105 : 140);  // a card of a passing run has several sentences
  root.classList.toggle('narrow', narrow);
  root.classList.toggle('printed', printed);
  const clients = narrow ? 0 : clientsHeight(run);
  const [rest, least] = narrow ? (run.overwritten ? [450, 60] : [372, 44]) : [580, 50], height = printed ? 900 : innerHeight;
  const file = Math.min(210, 21 * (run.data.timeline?.rows.length ?? 0));  // its steps; see .file in style.css
  const plot = hasLatencies(run) ? 114 : 0;
  root.style.setProperty('--lane', `${Math.round(Math.min(90, Math.max(least, (height - rest - clients - file - plot) / servers)))}px`);
  root.style.setProperty('--clients', `${clients}px`);
}
