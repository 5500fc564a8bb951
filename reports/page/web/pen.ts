// Small shapes on a canvas.
import { shortTerm } from './model';
import type { Hue, Theme } from './theme';

export type Context = CanvasRenderingContext2D;

export function font(theme: Theme, size: number, weight = 400): string {
  return `${weight} ${size}px ${theme.font}`;
}

// Moves sorted places until they are `gap` apart, between 0 and `end` if there is room.
export function spread(places: number[], gap: number, end: number): number[] {
  let last = -gap / 2;
  return places.map((x, i) => last = Math.max(last + gap, Math.min(x, end - gap * (places.length - i - 0.5))));
}

export function line(context: Context, x0: number, y0: number, x1: number, y1: number): void {
  context.beginPath();
  context.moveTo(x0, y0);
  context.lineTo(x1, y1);
  context.stroke();
}

export function cross(context: Context, x: number, y: number, size: number): void {
  line(context, x - size, y - size, x + size, y + size);
  line(context, x - size, y + size, x + size, y - size);
}

export function halo(context: Context, theme: Theme, text: string, x: number, y: number, colour: string): void {
  context.strokeStyle = theme.ground;
  context.lineWidth = 4;
  context.strokeText(text, x, y);
  context.fillStyle = colour;
  context.fillText(text, x, y);
}

export function arrow(context: Context, x0: number, y0: number, x1: number, y1: number): void {
  const angle = Math.atan2(y1 - y0, x1 - x0);
  x1 -= Math.cos(angle) * 4;
  y1 -= Math.sin(angle) * 4;
  line(context, x0, y0, x1, y1);
  context.setLineDash([]);
  for (const turn of [-0.4, 0.4]) line(context, x1, y1, x1 - Math.cos(angle + turn) * 8, y1 - Math.sin(angle + turn) * 8);
}

export function box(context: Context, theme: Theme, x: number, y: number, size: number, term: number, which: Hue,
             full: boolean): void {
  const half = size / 2;
  context.fillStyle = full ? theme[which] : theme.ground;
  context.fillRect(x - half, y - half, size, size);
  context.strokeStyle = theme[`${which}Line`];
  context.lineWidth = 1;
  if (!full) context.setLineDash([2, 2]);
  context.strokeRect(x - half + 0.5, y - half + 0.5, size - 1, size - 1);
  context.setLineDash([]);
  context.fillStyle = full ? theme[`${which}Ink`] : theme.ink;
  context.font = font(theme, size * (term > 9 ? 0.6 : 0.7), 600);
  context.textAlign = 'center';
  if (term) context.fillText(shortTerm(term), x, y + 0.5);  // otherwise it is in a snapshot
}
