import { render } from 'preact';
import { App } from './app';
import { load } from './data';
import { arrange } from './layout';
import { Run } from './model';

load().then((data) => {
  const run = new Run(data);
  const page = document.getElementById('page')!;
  page.textContent = '';
  document.title = `${data.finding?.headline ?? data.verdict.toUpperCase()} · ${data.scenario}${data.seed && `, seed ${data.seed}`}`;
  arrange(run);
  render(<App run={run} />, page);
});
