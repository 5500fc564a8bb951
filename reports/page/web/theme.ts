// A colour says one thing only: blue is the term that was chosen, orange the term that a server has
// instead. All other terms are grey. Roles are told by the thickness of a line.
// In a run that passed, the terms take turns among eight colours.
import type { Run } from './model';

const kNames = ['ink', 'soft', 'faint', 'line', 'ground', 'wash', 'wrong', 'link', 'own', 'ownLine', 'ownInk', 'chosen',
  'chosenLine', 'chosenInk', 'other', 'otherLine', 'otherInk'] as const;
export type Theme = Record<(typeof kNames)[number] | 'font' | `term${string}`, string>;

const kTermAngles = [295, 65, 255, 145, 345, 200, 110, 25];
export function termColour(term: number): string {
  const angle = kTermAngles[term % kTermAngles.length];
  return `light-dark(oklch(.55 .14 ${angle}), oklch(.76 .13 ${angle}))`;
}

// The style sheet's colours as the canvas needs them: resolved for light or dark.
export function readTheme(): Theme {
  const probe = document.body.appendChild(document.createElement('i'));
  const out = { font: getComputedStyle(document.body).fontFamily } as Theme;
  for (const name of kNames) {
    probe.style.color = `var(--${name.replace(/[A-Z]/g, (c) => '-' + c.toLowerCase())})`;
    out[name] = getComputedStyle(probe).color;
  }
  for (const term of kTermAngles.keys()) {
    probe.style.color = termColour(term);
    out[`term${term}`] = out[`term${term}Line`] = getComputedStyle(probe).color;
    out[`term${term}Ink`] = out.ground;
  }
  probe.remove();
  return out;
}

export type Hue = 'own' | 'chosen' | 'other' | `term${number}`;
export function hue(run: Run, term: number): Hue {
  const { own, chosen } = run.finding;
  if (term && !run.data.finding) return `term${term % kTermAngles.length}`;
  return !term ? 'other' : term === own ? 'own' : term === chosen ? 'chosen' : 'other';
}

// Of an entry: what all logs agree on is grey.
export function entryHue(run: Run, index: number, term: number): Hue {
  return run.finding.own && index < run.finding.first ? 'other' : hue(run, term);
}
