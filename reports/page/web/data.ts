// What the program writes into the page (../data.cc), packed with gzip.
//
// The page draws these facts and works out none of its own.
// A mark is what one event did at one server. Marks have numbers from 0, in the order of time.
// "Differences": each value less the one before it.

// `wrong`: why a correct Raft would not have taken the step. `tag`: "Needed" for such a fault. Both may be empty.
export interface Step { title: string; text: string; wrong: string; tag: string; mark: number; pin: number; marks: number[] }

// Index, term, words, client (0: none waits for it), and the event in which a server answers ok (0: none so far).
export type Entry = [number, number, string, number, number];

// The entries `first` to `last` have the term `own` at `server`, and `chosen` at the others.
// own 0: the finding is not about entries; then `chosen` is the term that it is about.
// The story follows the entry `index`.
export interface Finding {
  oracle: string; headline: string; note: string; message: string; rule: string; facts: [string, string, number][];
  server: number; index: number; first: number; last: number; own: number; chosen: number;
  history: string;  // the operations on a key that no order explains, as lines; may be empty
  blamed: number;  // the message that has arrived in its event; -1: none
  commits: [number, number, number, number][];  // first index, last index and term, and the event of their first commit
  commands: Entry[];  // of clients, where the logs differ
  lost: number;  // those that were acknowledged, although `server` has committed others
}

// A step of the scenario's file. `number` counts them from 1; `depth` is the number of repeats around it.
export interface Row {
  number: number; line: number; depth: number; text: string; note: string;
  state: 'done' | 'failed' | 'waiting' | 'not reached'; time: number; event: number;
}
// Of a long file, `rows` has only some of the `count` steps.
export interface Timeline { story: string; fact: string; reason: string; count: number; rows: Row[] }

// A row is the time of the invocation, the latency, and 0 (info), 1 (ok) or 2 (fail). The plot begins at `from`.
export interface Operations { from: number; rows: [number, number, number][] }

interface States {
  mark: number[];  // since when; differences
  role: number[];  // 0: down; see Role
  paused: number[]; term: number[]; vote: number[];
  base: number[];  // the log begins after it
  last: number[]; commit: number[]; applied: number[];
  log: number[]; members: number[];  // numbers in the tables below
}

export interface Data {
  scenario: string; story: string; seed: string; verdict: 'pass' | 'fail' | 'unknown';
  reason: string;  // why it is no PASS, if there is no finding
  whole: number;  // the last event that has ended; the process has died in a later one
  gaps: [number, number, number][];  // the mark that follows, and the first and last event that are left out
  replay: string; run: string;  // commands
  folder: string;  // in which they work
  warnings: string[];  // about settings of the scenario
  // What the servers show. The other fields of their states mean nothing. Without `logEnd`, a commit index is only a lower bound.
  shown: { entries: boolean; logEnd: boolean; commit: boolean; vote: boolean };
  finding: Finding | null;
  timeline: Timeline | null;  // only if a step of the scenario has failed
  steps: Step[];
  timed: boolean;  // the run has passed, or its failure is about time
  operations: Operations | null;
  checks: string[];  // what was checked, and what was not
  marks: { event: number[]; time: number[]; server: number[]; kind: number[]; words: string[] };  // event, time: differences
  messages: {
    left: number[];  // a mark; differences
    came: number[];  // a mark; -1: lost, -2: still under way
    to: number[]; type: number[];
    first: number[]; last: number[];  // the entries in it; 0: none
  };
  // Changes in the order of time: mark, sender, receiver (0: the clients), and 0 (open), 1 (cut) or 2 (clogged).
  links: [number, number, number, number][];
  entries: Entry[];
  // What has happened to entries, in the order of time. mark, first, last: differences; kind: a place in `changeWords`.
  changes: { mark: number[]; server: number[]; kind: number[]; first: number[]; last: number[]; term: number[] };
  changeWords: string[];
  overwritten: number;  // in a run without a finding, the first such entry of the story; 0: none
  states: Record<string, States>;
  types: string[];
  logs: number[][];  // first index and term of each run of entries with the same term
  members: string[];
}

// The notation of a joint configuration is {new voters}&&{old voters}.
const withJointInWords = (text: string) => text.replace(/(\{[\d,]+\})&&(\{[\d,]+\})/g, 'changing from $2 to $1');

// Some findings give a time in seconds without the unit.
const withUnits = (text: string) => text.replace(/\bat (\d+\.\d{6})(?= the )/g, (_, time: string) => `at ${Number(time).toFixed(3)} s`);

export async function load(): Promise<Data> {
  const text = atob(document.getElementById('data')!.textContent!.trim());
  const bytes = Uint8Array.from(text, (c) => c.charCodeAt(0));
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(withUnits(withJointInWords(await new Response(unpacked).text())));
}
