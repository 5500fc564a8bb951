// Sizes that both the style sheet and the canvas need, as properties of the root element.
import { clientsHeight } from './clients';
import type { Run } from './model';

// The recovery has one operation, also in a run without clients.
export const hasLatencies = (run: Run) => run.data.timed && (run.data.operations?.rows.length ?? 0) > 1;

// The lanes share what the header and the story leave of the first screen. Printed: of one sheet.
export function arrange(run: Run, printed = false): void {
  const root = document.documentElement, narrow = !printed && innerWidth < 900;
  root.classList.toggle('narrow', narrow);
  root.classList.toggle('printed', printed);
  const clients = narrow ? 0 : clientsHeight(run);
  const above = (document.querySelector('.steps')?.getBoundingClientRect().bottom ?? 400) + scrollY;
  const lane = ((printed ? 900 : innerHeight) - above - clients - 70) / run.servers.length;
  root.style.setProperty('--lane', `${Math.floor(Math.min(80, Math.max(run.data.overwritten ? 60 : run.finding.first ? 52 : 44, lane)))}px`);
  root.style.setProperty('--clients', `${clients}px`);
}
