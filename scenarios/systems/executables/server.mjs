// A small key-value server on Raft for Node.js. It is model-written, and uses nothing of Wavetank.
// Its writes go through the thread pool of Node.js. It has no snapshots, and its members are fixed.
//
//   node server.mjs ID ADDRESS,ADDRESS,... FOLDER HEARTBEAT_MS ELECTION_MS
//
// Clients and the other servers send lines to port 27000. Clients send "GET key", "PUT key value"
// or "CAS key expected value", and servers send JSON. Reads go through the log, too.
import fs from 'node:fs/promises';
import net from 'node:net';
import { once } from 'node:events';

/** @typedef {{term: number, command: string}} Entry */
/** @typedef {{kind: string, from: number, term: number} & Record<string, any>} Message */

const PORT = 27000;
const BATCH_MAX = 64;
const UNSENT_MAX = 8 << 20;
const id = Number(process.argv[2]);
const addresses = process.argv[3].split(',');
const folder = process.argv[4];
const [heartbeatMs, electionMs] = process.argv.slice(5).map(Number);
const others = addresses.map((_, place) => place + 1).filter((each) => each !== id);

/** @type {Entry[]} */
const log = [{ term: 0, command: '' }];
/** @type {Map<string, string>} */
const store = new Map();
/** @type {WeakMap<Entry, net.Socket>} */
const clients = new WeakMap();
/** @type {Map<number, net.Socket>} */
const sockets = new Map();
/** @type {number[]} */
const nextIndex = [];
/** @type {number[]} */
const matchIndex = [];
/** @type {Set<number>} */
const votes = new Set();
let currentTerm = 0;
let votedFor = 0;
let role = 'follower';
let leader = 0;
let commitIndex = 0;
/** @type {NodeJS.Timeout | undefined} */
let timer;

const lastIndex = () => log.length - 1;

// --- The disk. Each line of the file is a checksum and a record in JSON. ---

const file = await fs.open(`${folder}/log`, 'a+');
let unwritten = '';
let unreported = '';
/** @type {(() => void)[]} */
let afterWrite = [];
let isWriting = false;

/** @param {string} text */
function lineOf(text) {
  let sum = 5381;
  for (let i = 0; i < text.length; ++i) sum = (sum * 33 + text.charCodeAt(i)) >>> 0;
  return `${sum} ${text}`;
}

/** @param {object} record */
function save(record) {
  unwritten += `${lineOf(JSON.stringify(record))}\n`;
}

/**
 * Runs the action when all that was saved so far is durable. An error of the disk ends the process.
 * @param {() => void} action
 */
async function whenDurable(action) {
  afterWrite.push(action);
  if (isWriting) return;
  isWriting = true;
  await null; // The caller may save more.
  while (afterWrite.length > 0) {
    const [actions, text, state] = [afterWrite, unwritten, takeReport()];
    [afterWrite, unwritten] = [[], ''];
    if (text !== '') {
      await file.appendFile(text);
      await file.datasync();
    }
    report(state);
    for (const each of actions) each();
  }
  isWriting = false;
}

// A crash may have torn the end of the file, which nobody has been told about.
// After a failed sync, Linux may still show data that it will never store, so all is written again.
async function recover() {
  let sound = 0;
  const content = await file.readFile('latin1');
  for (const line of content.split('\n').slice(0, -1)) {
    const text = line.slice(line.indexOf(' ') + 1);
    if (line !== lineOf(text)) break;
    const record = JSON.parse(text);
    if (record.entry) putEntry(record.index, record.entry);
    else ({ currentTerm, votedFor } = record);
    sound += line.length + 1;
  }
  await fs.writeFile(`${folder}/log`, content.slice(0, sound), { flag: 'r+' });
  await file.truncate(sound);
  await file.sync();
  const parent = await fs.open(folder);
  await parent.sync();
  await parent.close();
}

// These lines are optional. With them, Wavetank also checks terms, votes and logs.
function takeReport() {
  const lines = `${unreported}wavetank: term=${currentTerm} role=${role} vote=${votedFor} commit=${commitIndex}`;
  unreported = '';
  return lines;
}

let lastReport = '';
/** @param {string} durable */
function report(durable) {
  if (durable !== lastReport) console.log(durable);
  lastReport = durable;
}

// --- Raft ---

/**
 * @param {number} to
 * @param {object} fields
 */
function send(to, fields) {
  const line = `${JSON.stringify({ from: id, term: currentTerm, ...fields })}\n`;
  whenDurable(() => {
    let socket = sockets.get(to);
    if (socket && socket.writableLength > UNSENT_MAX) socket.destroy();
    if (!socket || socket.destroyed) {
      socket = net.connect(PORT, addresses[to - 1]);
      sockets.set(to, socket.on('error', () => {}).resume());
    }
    socket.write(line);
  });
}

/**
 * Replaces the entries from `index` on.
 * @param {number} index
 * @param {Entry} entry
 */
function putEntry(index, entry) {
  log.splice(index, Infinity, entry);
  unreported += `wavetank: entry=${index} term=${entry.term} data=${entry.command.slice(0, 50)}\n`;
}

/**
 * @param {number} index
 * @param {Entry} entry
 */
function append(index, entry) {
  putEntry(index, entry);
  save({ index, entry });
}

/**
 * @param {number} term
 * @param {number} vote
 */
function setTermAndVote(term, vote) {
  [currentTerm, votedFor] = [term, vote];
  save({ currentTerm, votedFor });
}

function waitForLeader() {
  clearTimeout(timer);
  timer = setTimeout(campaign, electionMs * (1 + Math.random()));
}

/** @param {number} to */
function replicate(to) {
  const before = nextIndex[to] - 1;
  const entries = log.slice(before + 1, before + 1 + BATCH_MAX);
  nextIndex[to] += entries.length;
  send(to, { kind: 'append', before, termBefore: log[before].term, entries, commitIndex });
}

function replicateToAll() {
  others.forEach(replicate);
  const [index, term] = [lastIndex(), currentTerm];
  whenDurable(() => {
    if (term === currentTerm && role === 'leader') onMatch(id, index);
  });
  clearTimeout(timer);
  timer = setTimeout(replicateToAll, heartbeatMs);
}

function campaign() {
  setTermAndVote(currentTerm + 1, id);
  [role, leader] = ['candidate', 0];
  votes.clear();
  waitForLeader();
  for (const to of others) send(to, { kind: 'ask', index: lastIndex(), lastTerm: log[lastIndex()].term });
  countVote(id);
}

/** @param {number} from */
function countVote(from) {
  if (votes.add(from).size * 2 <= addresses.length) return;
  [role, leader] = ['leader', id];
  for (const each of [id, ...others]) [nextIndex[each], matchIndex[each]] = [log.length, 0];
  append(log.length, { term: currentTerm, command: 'NOP' }); // Paper 8: it commits the earlier entries.
  replicateToAll();
}

/**
 * @param {number} server
 * @param {number} index
 */
function onMatch(server, index) {
  matchIndex[server] = Math.max(matchIndex[server], index);
  const ofMajority = matchIndex.slice(1).sort((a, b) => b - a)[addresses.length >> 1];
  if (log[ofMajority].term === currentTerm) commitUpTo(ofMajority); // Paper 5.4.2
}

/** @param {number} index */
function commitUpTo(index) {
  while (commitIndex < index) {
    const entry = log[++commitIndex];
    const [verb, key, ...values] = entry.command.split(' ');
    let answer = verb === 'GET' && store.has(key) ? `VALUE ${store.get(key)}` : 'NONE';
    if (verb === 'PUT' || (verb === 'CAS' && store.get(key) === values[0])) {
      store.set(key, values[values.length - 1]);
      answer = 'OK';
    }
    clients.get(entry)?.write(`${answer}\n`);
  }
  whenDurable(() => {}); // for the report
}

/** @param {Message} request */
function onRequestVote({ from, term, index, lastTerm }) {
  const own = log[lastIndex()].term;
  const isUpToDate = lastTerm > own || (lastTerm === own && index >= lastIndex()); // Paper 5.4.1
  const granted = term === currentTerm && (votedFor === 0 || votedFor === from) && isUpToDate;
  if (granted) {
    setTermAndVote(term, from);
    waitForLeader();
  }
  send(from, { kind: 'vote', granted });
}

/** @param {Message} request */
function onAppendEntries(request) {
  let index = request.before;
  if (request.term === currentTerm) {
    [role, leader] = ['follower', request.from];
    waitForLeader();
  }
  if (request.term < currentTerm || log[index]?.term !== request.termBefore) {
    send(request.from, { kind: 'appended', success: false, index: index > lastIndex() ? lastIndex() : commitIndex });
    return;
  }
  for (const entry of request.entries) {
    if (log[++index]?.term !== entry.term) append(index, entry);
  }
  commitUpTo(Math.min(request.commitIndex, index));
  send(request.from, { kind: 'appended', success: true, index });
}

/** @param {Message} message */
function onMessage(message) {
  const { kind, from, term } = message;
  if (term > currentTerm) {
    if (role === 'leader') waitForLeader();
    [role, leader] = ['follower', 0];
    setTermAndVote(term, 0);
    whenDurable(() => {});
  }
  if (kind === 'ask') onRequestVote(message);
  if (kind === 'append') onAppendEntries(message);
  if (term !== currentTerm) return;
  if (kind === 'vote' && role === 'candidate' && message.granted) countVote(from);
  if (kind !== 'appended' || role !== 'leader') return;
  if (message.success) onMatch(from, message.index);
  else nextIndex[from] = Math.min(nextIndex[from], message.index + 1);
  if (nextIndex[from] <= lastIndex()) replicate(from);
}

/**
 * @param {net.Socket} client
 * @param {string} command
 */
function onCommand(client, command) {
  if (role !== 'leader') {
    client.write(`NOTLEADER ${leader}\n`);
    return;
  }
  const entry = { term: currentTerm, command };
  clients.set(entry, client);
  append(log.length, entry);
  replicateToAll();
}

await recover();
const listener = net.createServer((socket) => {
  let rest = '';
  socket.on('error', () => {}).on('data', (bytes) => {
    const lines = (rest + bytes).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      if (line.startsWith('{')) onMessage(JSON.parse(line));
      else onCommand(socket, line);
    }
  });
});
await once(listener.listen(PORT, addresses[id - 1]), 'listening');
report(takeReport());
waitForLeader();
