// What the painters of the space-time diagram share: their input, and where the lanes are.
import type { Axis } from './axis';
import type { Run } from './model';
import type { Theme } from './theme';

export interface Scene {
  run: Run; axis: Axis; theme: Theme; width: number; gutter: number; lane: number; clients: number;
  cursor: number; hover: number;
}

export const kTop = 18;  // above the first lane: when it was
export const kLine = 28;  // from the top of a lane to its line

export function laneY(scene: Scene, server: number): number {
  return kTop + scene.run.servers.indexOf(server) * scene.lane + kLine;
}
export function heightOf(scene: Scene): number {
  return kTop + scene.run.servers.length * scene.lane + Math.max(0, 60 - scene.lane) + scene.clients;  // logs stand below the last line
}
