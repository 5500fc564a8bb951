// Tests a page in Chromium: node test.mjs CHROMIUM PAGE [PICTURE]. Talks to the browser through a
// pipe, so it needs no package.
import { spawn } from 'node:child_process';
import { strict as assert } from 'node:assert';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

const [program, file, picture] = process.argv.slice(2);
const profile = mkdtempSync(join(tmpdir(), 'page_test_'));
const offline = ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update',
  '--disable-sync', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND'];
const asRoot = process.getuid?.() === 0 ? ['--no-sandbox'] : [];  // otherwise it does not start
const browser = spawn(program, ['--headless', '--disable-gpu', '--hide-scrollbars', ...offline, ...asRoot,
  `--user-data-dir=${profile}`, '--window-size=1280,800', '--remote-debugging-pipe'],
  { stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe'] });
let complaints = '', finished = false;
browser.stderr.on('data', (text) => complaints += text);
browser.stdio[3].on('error', (error) => complaints += `${error}\n`);
browser.stdio[4].on('error', (error) => complaints += `${error}\n`);
browser.on('close', () => {
  rmSync(profile, { recursive: true, force: true });
  assert(finished, `${program} ended before the test:\n${complaints}`);
});
const waiting = new Map();
let received = '', session;
browser.stdio[4].setEncoding('utf8').on('data', (text) => {
  const answers = (received + text).split('\0');
  received = answers.pop();
  for (const answer of answers.map((a) => JSON.parse(a))) waiting.get(answer.id)?.(answer);
});

async function call(method, params = {}) {
  const id = waiting.size + 1;
  const answer = new Promise((done) => waiting.set(id, done));
  browser.stdio[3].write(JSON.stringify({ id, method, params, sessionId: session }) + '\0');
  const { result, error } = await answer;
  assert(!error, `${method}: ${error?.message}`);
  return result;
}
async function value(expression) {
  const { result, exceptionDetails } = await call('Runtime.evaluate', { expression, returnByValue: true, awaitPromise: true });
  assert(!exceptionDetails, `${expression}: ${exceptionDetails?.exception?.description}`);
  return result.value;
}
async function press(key, modifiers = 0) {
  const text = key.length === 1 ? key : undefined;
  await call('Input.dispatchKeyEvent', { type: 'keyDown', key, text, modifiers });
  await call('Input.dispatchKeyEvent', { type: 'keyUp', key });
  await value('new Promise((done) => setTimeout(done, 400))');  // the view changes smoothly
}
const click = async (selector) => {
  await value(`document.querySelector('${selector}').click()`);
  await press('Shift');
};
const text = (selector) => value(`document.querySelector('${selector}')?.textContent`);

// The texts that the diagram paints when it is drawn anew.
const painted = () => value(`new Promise((done) => {
  const context = document.querySelector('canvas').getContext('2d'), texts = [];
  context.fillText = (text, x, y) => texts.push({ text, x, y, font: context.font });
  dispatchEvent(new Event('resize'));
  setTimeout(() => { delete context.fillText; done(texts); }, 400);
})`);

async function testPins() {
  const pins = (await painted()).filter(({ font }) => font.startsWith('bold 12px'));
  assert(pins.length > 0, 'there are pins');
  for (const a of pins) assert(pins.every((b) => a.text === b.text || Math.hypot(a.x - b.x, a.y - b.y) >= 19), `pin ${a.text} is hidden`);
}

// No line of text lies on another one or on the diagram. The first screen of a failure has its rule, command and story, and
// the lanes of a small cluster.
async function testLayout() {
  const lines = await value(`(() => {
    const found = [], texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const node = texts.currentNode, range = new Range(), scrolled = node.parentElement.closest('.file')?.getBoundingClientRect();
      if (!node.parentElement.closest('header, .steps, .logs caption')) continue;
      range.selectNode(node);
      for (const box of range.getClientRects()) {
        if (!scrolled || (box.top >= scrolled.top && box.bottom <= scrolled.bottom)) found.push({ text: node.data, ...box.toJSON() });
      }
    }
    return found;
  })()`);
  const box = (selector) => value(`({ text: '${selector}', ...document.querySelector('${selector}').getBoundingClientRect().toJSON() })`);
  const diagram = await box('canvas'), all = [...lines, diagram];
  const shared = (a, b, from, to) => Math.min(a[to], b[to]) - Math.max(a[from], b[from]);
  all.forEach((a, at) => all.slice(0, at).forEach((b) => {
    assert(shared(a, b, 'left', 'right') < 2 || shared(a, b, 'top', 'bottom') < 3, `"${a.text}" overlaps "${b.text}"`);
  }));
  assert(all.every(({ right }) => right <= 1280), 'nothing is beyond the right edge');
  if (!await text('.failed')) return;
  const lanes = await value(`document.querySelectorAll('.logs tbody tr').length`) > 3 ? [] : [diagram];
  for (const part of [await box('.rule'), await box('.again'), await box('.steps'), ...lanes]) assert(part.bottom <= 800, `${part.text} ends at ${part.bottom}`);
}

// Only a failure of time has a plot of latencies.
async function testWrongStep() {
  await openChanged((data) => {
    data.timed = false;
    data.timeline = null;
    data.steps = [...Array(8).fill({ ...data.steps[0], title: 'Servers 1, 2, 3', text: 'a long step '.repeat(9), tag: 'Needed' }), data.steps.at(-1)];
    data.steps[3] = { ...data.steps[3], wrong: 'its own log is newer' };
  });
  assert.match(await text('.steps .wrong em'), /its own log is newer/);
  assert.equal(await text('.latency'), undefined);
  await testLayout();
}

// The page must be at the event and the time of the step that has failed.
async function testFailedStep() {
  assert.match(await text('.file .wrong code'), /^step \{/);
  assert.match(await text('.rule'), /^Failed story: “./);
  assert((await text('.top p')).endsWith(` · ${await text('.file .wrong button')}`), 'the page has the time of the failed step');
  assert.match(await text('.steps li:last-child strong'), /^Line \d+$/);
  assert.doesNotMatch(await text('main'), /&&|(\d\.?){5} [mµ]?s\b/, 'no notation of joint configurations, and short times');
  assert((await painted()).some((label) => label.text.startsWith('clog')), 'a lane shows its clogged link');
}

async function testFigure8() {
  const cards = await text('.steps');
  assert.match(cards, /Line 22Server 1 crashes/);
  assert.match(cards, /Entry 2 of term 2 is on servers 1, 2, 3, not committed.*Entry 2 of term 2 is overwritten by that of term 3/);
  assert.match(cards, /The network cuts the links from server 1 to servers 3, 4, 5\./);
  assert.match(cards, /The scenario has waited for /);
  assert.equal(cards.match(/Recovery/g).length, 1);
  const labels = (await painted()).map((label) => label.text);
  assert(labels.includes('cut → 3, 4, 5') && labels.includes('cut ← 1'), `both ends show a one-way cut: ${labels}`);
  await press('End');
  assert.match(await text('.selected'), /no known cut/, 'the cuts end');
  await press('a');
  // The first event has marks at all servers. None of them is in the column of a later card.
  await press('1');
  await press('ArrowRight');
  assert.equal(await text('.steps [aria-current] b'), '1');
}

async function testLatency() {
  await value(`document.querySelector('.latency').scrollIntoView()`);
  const box = (selector) => value(`document.querySelector('.latency ${selector}').getBoundingClientRect().toJSON()`);
  assert((await box('path.ok')).height > 20, 'an outage stands out');
  const { x, y, width } = await box('.stopped rect');
  for (const type of ['mousePressed', 'mouseReleased']) {
    await call('Input.dispatchMouseEvent', { type, x: x + width / 2, y: y + 20, button: 'left', clickCount: 1 });
  }
  await press('Shift');
  assert(await text('.logs .down'), 'a server is down in the shaded time');
}

async function testPlay() {
  await press('1');
  const first = await text('.event h2');
  await press('p');
  for (let tries = 0; await text('.event h2') === first; ++tries) {
    assert(tries < 50, 'the page does not play');
    await press('Shift');
  }
  await press('1');
  assert.match(await text('.play'), /Play/, 'a key stops it');
}

async function testLogs() {
  const openWith = (entries) => openChanged((data) => {
    data.logs.fill([1, 4, 2, 6, 3, 8]);
    data.states[1].last.fill(entries);
  });
  await openWith(12);
  const colours = await value(`[...document.querySelectorAll('.logs tbody tr:first-child td button')].map((b) => getComputedStyle(b).borderColor)`);
  assert.deepEqual([colours.length, new Set(colours).size], [12, 3], 'a short log is whole, with a colour for each term');
  await openWith(30);
  assert.match(await text('.logs'), /ends at entry 1/);
}

async function testNote() {
  await openChanged((data) => Object.assign(data, { timeline: null, finding: { ...data.finding, note: 'Early: at 2.069827 the clock stopped' } }));
  assert.match(await text('.facts'), /at 2\.070 s the clock/);
}

const kShift = 8;
const current = () => value(`Number(document.querySelector('.steps [aria-current] b')?.textContent)`);

// Each line of the story can be reached by keys, also if several have one event. Its lane comes onto the screen.
async function testLines() {
  const lines = await value(`document.querySelectorAll('.steps li').length`);
  assert.equal(await current(), lines, 'a failure opens at its last line');
  for (let line = lines - 1; line > 0; --line) {
    await press('ArrowLeft', kShift);
    assert.equal(await current(), line);
    const { top, bottom } = await value(`document.querySelector('.lane').getBoundingClientRect().toJSON()`);
    assert(top >= 0 && bottom <= 800, `the lane of line ${line} is on the screen`);
    assert(await value(`[...document.querySelectorAll('.lanes canvas')].every((c) => Math.abs(c.width - c.clientWidth) <= 1)`), 'no canvas is stretched');
  }
}

async function testLink() {
  for (const key of ['2', '+', '+']) await press(key);
  await click('.logs tbody tr:nth-child(2) th button');
  const seen = async () => [await text('.card'), await current(), await text('nav [aria-pressed=true]'), await painted()];
  const before = await seen();
  await open(file, await value('location.hash'));
  assert.deepEqual(await seen(), before, 'a link shows the same');
}

async function testCommand() {
  await value(`navigator.clipboard.writeText = async (text) => { window.copied = text; }`);
  await press('c');
  assert.match(await value('window.copied'), /wavetank run .*--seed \d+/);
  assert.equal(await value('window.copied'), await text('.again code'));
  assert.match(await text('.again dt'), / in \//, 'the page names the folder of the command');
}

async function testPhone() {
  await open(file, '', 390);
  assert(await value(`document.querySelector('canvas').clientWidth`) > 300, 'the diagram has the width of a phone');
  assert(await value('document.documentElement.scrollWidth') <= 390, 'nothing is beyond the right edge');
}

async function testLongPause() {
  assert.match(await text('.selected dl') + (await painted()).map((label) => label.text), /paused/);
  assert.match(await text('.cut'), /Of the events before [\d,]+, the page has only/);
  await open(file, '#event=5,000');
  assert.match(await text('.missing'), /Event 5,000 is not on this page.*--narrate 5000\.\.5000/);
  assert((await painted()).some((label) => label.text.endsWith('events left out')));
}

async function testOutage() {
  assert.match(await text('.steps'), /Servers 1 to 13crash; down for/);
  assert.match(await text('.facts'), /and 11 more$/);
  await click('.facts .more');
  assert.match(await text('.facts'), /Server 13/);
  await click('.facts .more');
  assert.doesNotMatch(await text('.facts'), /Server 13/);
  assert.match(await text('.warning'), /leader_within/);
  assert.match(await text('.steps'), /since its restart/);
}

// An executable that prints no state has lost a write.
async function testLostWrite() {
  assert.doesNotMatch(await text('h1'), /___/);
  assert.match(await text('.history'), /client \d+ #\d+ .* s\].*<--/);
  assert.match(await text('.logs tbody tr'), /not shown$/);
  await click('.logs th button');
  assert.match(await text('.selected dl'), /^rolenot showntermnot shownvotenot shownlognot showncommittednot shown/);
  assert(!(await painted()).some((label) => /follower|leader|term/.test(label.text)), 'no lane has a role');
}

async function testFailure() {
  const name = await text('.top p');
  assert.match(name, /^FAIL/);
  await testLayout();
  await testCommand();
  await testLines();
  await testLink();
  await testPhone();
  await open(file);
  if (file.includes('lost_write')) await testLostWrite();
  if (name.includes('outage')) await testOutage();
  if (name.includes('long_pause')) await testLongPause();
}

async function testUnknown() {
  assert.match(await text('h1'), /^Line \d+: the fault/, 'the headline has the reason');
}

async function testAllRuns() {
  assert.match(await text('section'), /To see what happened: .*wavetank explain /);
  assert.match(await text('h3'), /^1\. Failed story: “./);
  assert.match(await text('table'), /an old entry on a majority is overwritten/);
}

async function testRun() {
  const title = await text('h1');
  assert(await value(`(() => {
    const canvas = document.querySelector('canvas');
    return canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.filter((v) => v).length;
  })()`) > 10000, 'the diagram is empty');

  await testLayout();
  assert.match(await text('.checks'), /^Wavetank checked /);
  assert.doesNotMatch(await text('.steps'), /step \{/);
  assert.match(await text('.steps span'), /\.$/);
  if (await text('.file')) await testFailedStep();
  if (title.includes('figure_8')) await testFigure8();
  const event = () => value('location.hash');
  await press('2');
  const second = await event();
  await press('1');
  assert.notEqual(await event(), second, 'each step has its event');
  assert.equal(await value(`document.querySelector('.steps button').ariaCurrent`), 'step');
  await press('ArrowRight');
  assert.notEqual(await event(), '', 'the link names the event');
  await press('a');
  assert.equal(await value(`document.querySelectorAll('nav button')[1].ariaPressed`), 'true', 'a shows all events');
  await press('0');
  await testPins();
  await press('a');
  await press('End');
  await click('.logs td button');
  assert.match(await text('.selected h2'), /^Entry \d+ of term/);
  assert.match(await text('.selected ol'), /server \d+ /, 'an entry has a life');
  await click('.logs th button');
  assert.match(await text('.selected h2'), /^Server 1 /);
  assert.match(await text('.selected dl'), /members\{1,2,3/);
  await testPlay();
  if (title.includes('leader_crash')) await testLatency();
  if (title.includes('figure_8')) await testLogs();
  if (!await text('.file')) return;
  await testWrongStep();
  await testNote();
}

async function open(path, hash = '', width = 1280) {
  const { targetId } = await call('Target.createTarget', { url: `file://${resolve(path)}${hash}` });
  session = (await call('Target.attachToTarget', { targetId, flatten: true })).sessionId;
  await call('Emulation.setDeviceMetricsOverride', { width, height: 800, deviceScaleFactor: 1, mobile: false });
  for (let tries = 0; !(await text('h1').catch(() => null)); ++tries) {  // a call fails while the page is loaded
    assert(tries < 100, 'the page shows nothing');
    await new Promise((done) => setTimeout(done, 100));
  }
  await press('Shift');
}

// Opens the page with other data.
async function openChanged(change) {
  const path = join(profile, 'changed.html');
  writeFileSync(path, readFileSync(file, 'utf8').replace(/(?<=id="data">)[^<]+/, (packed) => {
    const data = JSON.parse(gunzipSync(Buffer.from(packed, 'base64')));
    change(data);
    return gzipSync(JSON.stringify(data)).toString('base64');
  }));
  await open(path);
}

try {
  await open(file);
  const height = await value(`Math.floor(document.querySelector('.card')?.getBoundingClientRect().top ?? innerHeight)`);
  const area = { captureBeyondViewport: true, clip: { x: 0, y: 0, width: 1280, height, scale: 1 } };
  if (picture) writeFileSync(picture, Buffer.from((await call('Page.captureScreenshot', area)).data, 'base64'));
  assert.equal(await value('getComputedStyle(document.body).backgroundColor'), 'rgb(251, 251, 249)', 'all pages look alike');
  const verdict = await text('.verdict'), isPlain = verdict === 'PASS' || file.includes('failed_step');
  if (file.includes('unknown')) assert.equal(verdict, 'UNKNOWN');
  await (!verdict ? testAllRuns() : isPlain ? testRun() : verdict === 'FAIL' ? testFailure() : testUnknown());
  console.log(`${file}: as it should be`);
} finally {
  finished = true;
  browser.kill();
}
