// The node's end of the protocol, which docs/reference/maelstrom.md specifies. Times are BigInt nanoseconds.
'use strict';
const { readSync, writeSync } = require('fs');

// A program that polls is never idle, so its operations are counted. When a step's budget is spent, the step ends, and
// the program continues after a delay that doubles for as long as it keeps polling.
const FIRST_BUDGET = 20_000;
const POLLING_BUDGET = 20; // for each later step, and for each line of its input
// A callback that keeps reading the clock may be working and not polling, so its budget grows, up to this many reads.
const LONGEST_WORK = 500_000;
const MIN_DELAY = 10_000;
const MAX_DELAY = 10_000_000;

const host = { now: 0n, wall: 0n, input: [], write, endStep, charge };
let budget = 0;
let pollingDelay = 0;
let work = 0; // the operations of the current callback
let unread = Buffer.alloc(0);
const chunk = Buffer.allocUnsafe(1 << 16);

function readLine() {
  const parts = [];
  let end;
  while ((end = unread.indexOf(10)) < 0) {
    parts.push(Buffer.from(unread));
    unread = chunk.subarray(0, readSync(0, chunk));
    if (!unread.length) process.exit(0);
  }
  parts.push(unread.subarray(0, end + 1));
  unread = unread.subarray(end + 1);
  return Buffer.concat(parts);
}

function readStep() {
  const [, now, wall, count] = readLine().toString().split(' ');
  host.now = BigInt(now);
  host.wall = BigInt(wall);
  budget = pollingDelay ? POLLING_BUDGET : FIRST_BUDGET;
  for (let i = Number(count); i > 0; i--) {
    host.input.push(readLine());
    budget += POLLING_BUDGET;
  }
}

function write(fd, data) {
  for (let done = 0; done < data.length;) done += writeSync(fd, data, done);
}

// endStep reports the time until the next timer, or -1, and waits for the next step.
function endStep(next, delay = 0) {
  pollingDelay = delay;
  writeSync(1, `\x1eidle ${next}\n`);
  readStep();
}

// charge counts an operation that a polling loop may repeat. untilTimer is given if timers can run afterward.
function charge(untilTimer) {
  work = untilTimer ? 0 : work + 1;
  if (--budget > 0) return;
  const delay = Math.min(Math.max(2 * pollingDelay, MIN_DELAY), MAX_DELAY);
  const timer = untilTimer?.() ?? -1;
  endStep(timer > 0 && timer < delay ? timer : delay, delay);
  if (work < LONGEST_WORK) budget = Math.max(budget, work >> 2);
}

readStep();
module.exports = host;
