// Replaces the timers, in all their forms, with virtual ones.
'use strict';
const { AsyncResource } = require('async_hooks');
const timers = require('timers');
const promises = require('timers/promises');
const { promisify } = require('util');
const host = require('./host.cjs');

const realSetImmediate = setImmediate;
const heap = []; // entries { when, order, timer }; an entry is stale unless its timer points back to it
const immediates = new Set();
const byId = new Map(); // the timers that have been converted to numbers
let created = 0;
let referenced = 0; // pending timers that keep the program alive

const before = (a, b) => a.when < b.when || (a.when === b.when && a.order < b.order);

function push(entry) {
  let i = heap.length;
  for (; i > 0 && before(entry, heap[(i - 1) >> 1]); i = (i - 1) >> 1) heap[i] = heap[(i - 1) >> 1];
  heap[i] = entry;
}

function pop() {
  const last = heap.pop();
  if (!heap.length) return;
  let i = 0;
  for (let child = 1; child < heap.length; i = child, child = 2 * i + 1) {
    if (child + 1 < heap.length && before(heap[child + 1], heap[child])) child++;
    if (!before(heap[child], last)) break;
    heap[i] = heap[child];
  }
  heap[i] = last;
}

function earliest() {
  while (heap.length && heap[0].timer._entry !== heap[0]) pop();
  return heap[0];
}

class Timer {
  _entry = null; // set while it is pending
  _ref = true;
  _closed = false;

  constructor(callback, args) {
    if (typeof callback !== 'function') realSetImmediate(callback); // throws the usual error
    const context = new AsyncResource('Timeout');
    this._call = () => context.runInAsyncScope(callback, this, ...args);
  }

  _set(entry, ref) {
    referenced += Boolean(entry && ref) - Boolean(this._entry && this._ref);
    this._entry = entry;
    this._ref = ref;
    return this;
  }

  ref() { return this._set(this._entry, true); }
  unref() { return this._set(this._entry, false); }
  hasRef() { return this._ref; }

  close() {
    this._closed = true;
    immediates.delete(this);
    byId.delete(this._id);
    return this._set(null, this._ref);
  }

  [Symbol.dispose ?? Symbol('dispose')]() { this.close(); }
}

class Timeout extends Timer {
  constructor(callback, ms, args, repeat) {
    super(callback, args);
    ms *= 1;
    this._delay = BigInt(ms >= 1 && ms < 2 ** 31 ? Math.trunc(ms) : 1) * 1_000_000n;
    this._repeat = repeat;
    this._id = ++created;
    this.refresh();
  }

  refresh() {
    if (this._closed) return this;
    const entry = { when: host.now + this._delay, order: ++created, timer: this };
    push(entry);
    return this._set(entry, this._ref);
  }

  [Symbol.toPrimitive]() {
    byId.set(this._id, this);
    return this._id;
  }
}

class Immediate extends Timer {
  constructor(callback, args) {
    super(callback, args);
    immediates.add(this._set({}, true));
  }
}

function clear(timer) {
  (timer instanceof Timer ? timer : typeof timer === 'object' ? null : byId.get(Number(timer)))?.close();
}

const virtual = {
  setTimeout: (callback, ms, ...args) => new Timeout(callback, ms, args, false),
  setInterval: (callback, ms, ...args) => new Timeout(callback, ms, args, true),
  setImmediate: (callback, ...args) => new Immediate(callback, args),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};
Object.assign(globalThis, virtual);
Object.assign(timers, virtual);

function abortError(signal) {
  return Object.assign(new Error('The operation was aborted', { cause: signal.reason }), { name: 'AbortError', code: 'ABORT_ERR' });
}

// promised returns a promise of value, which the timer that start creates fulfills.
function promised(start, value, { signal, ref = true } = {}) {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) throw abortError(signal);
    const abort = () => {
      timer.close();
      reject(abortError(signal));
    };
    const timer = start(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    if (!ref) timer.unref();
    signal?.addEventListener('abort', abort, { once: true });
  });
}

promises.setTimeout = (ms, value, options) => promised((done) => virtual.setTimeout(done, ms), value, options);
promises.setImmediate = (value, options) => promised(virtual.setImmediate, value, options);
promises.setInterval = async function* (ms, value, { signal, ref = true } = {}) {
  let ticks = 0;
  let wake;
  const abort = () => wake?.();
  const timer = virtual.setInterval(() => { ticks++; wake?.(); }, ms);
  if (!ref) timer.unref();
  signal?.addEventListener('abort', abort);
  try {
    while (!signal?.aborted) {
      if (!ticks) await new Promise((resolve) => { wake = resolve; });
      for (; ticks > 0; ticks--) yield value;
    }
    throw abortError(signal);
  } finally {
    timer.close();
    signal?.removeEventListener('abort', abort);
  }
};
promises.scheduler.wait = (ms, options) => promises.setTimeout(ms, undefined, options);
promises.scheduler.yield = () => promises.setImmediate();
virtual.setTimeout[promisify.custom] = promises.setTimeout;
virtual.setImmediate[promisify.custom] = promises.setImmediate;

AbortSignal.timeout = (ms) => {
  const controller = new AbortController();
  virtual.setTimeout(() => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')), ms).unref();
  return controller.signal;
};

module.exports = {
  realSetImmediate,
  keepAlive: () => referenced > 0,
  untilNext: () => (earliest() ? heap[0].when - host.now : -1),

  takeDue() {
    const entry = earliest();
    if (!entry || entry.when > host.now) return undefined;
    const { timer } = entry;
    if (timer._repeat) return timer.refresh()._call;
    byId.delete(timer._id);
    return timer._set(null, timer._ref)._call;
  },

  takeImmediate() {
    const [first] = immediates;
    return first?.close()._call;
  },
};
