// Replaces the clocks with the host's.
'use strict';
const { performance } = require('perf_hooks');
const host = require('./host.cjs');

const UPTIME = 1_000_000_000_000n; // programs assume that an hrtime of 0 is long ago
const start = host.now;
const TICK = process.env.LIGHTCONE_KERNEL === '2' ? 0n : 1n; // no two readings are equal
let lastReading = -1n;

function elapsed() {
  host.charge();
  const reading = host.now - start;
  lastReading = reading > lastReading ? reading : lastReading + TICK;
  return lastReading;
}

function now() {
  host.charge();
  return Number(host.wall / 1_000_000n);
}

Date.now = now;
globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
  construct: (RealDate, args, target) => Reflect.construct(RealDate, args.length ? args : [now()], target),
  apply: (RealDate) => new RealDate(now()).toString(),
});

Object.defineProperties(performance, {
  now: { value: () => Number(elapsed()) / 1e6, configurable: true, writable: true },
  timeOrigin: { value: Number(host.wall / 1000n) / 1000, configurable: true },
});

process.uptime = () => Number(elapsed()) / 1e9;
process.hrtime = ([seconds, nanoseconds] = [0, 0]) => {
  const time = UPTIME + elapsed() - BigInt(seconds) * 1_000_000_000n - BigInt(nanoseconds);
  return [Number(time / 1_000_000_000n), Number(time % 1_000_000_000n)];
};
process.hrtime.bigint = () => UPTIME + elapsed();

// Atomics.wait is the usual way to sleep without returning to the event loop.
const { wait } = Atomics;
Atomics.wait = (array, index, value, ms = Infinity) => {
  const result = wait(array, index, value, 0);
  if (result !== 'timed-out') return result;
  const end = host.now + BigInt(Math.ceil(Math.min(ms, 1e12) * 1e6));
  while (host.now < end) host.endStep(end - host.now);
  return result;
};
