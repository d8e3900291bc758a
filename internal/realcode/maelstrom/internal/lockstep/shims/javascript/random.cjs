// Derives random numbers and the process ID from the node's seed.
'use strict';
const crypto = require('crypto');

// The generator is xoshiro128** (Blackman and Vigna).
const digest = crypto.createHash('sha256').update(process.env.LIGHTCONE_NODE_SEED).digest();
const s = Int32Array.from([0, 4, 8, 12], (offset) => digest.readInt32LE(offset));
const rotate = (x, k) => (x << k) | (x >>> (32 - k));

function next() {
  const result = Math.imul(rotate(Math.imul(s[1], 5), 7), 9) >>> 0;
  const t = s[1] << 9;
  s[2] ^= s[0];
  s[3] ^= s[1];
  s[1] ^= s[2];
  s[0] ^= s[3];
  s[2] ^= t;
  s[3] = rotate(s[3], 11);
  return result;
}

const random = () => ((next() >>> 5) * 2 ** 26 + (next() >>> 6)) / 2 ** 53;

// fill overwrites a buffer or a typed array. offset and size count its elements.
function fill(target, offset = 0, size = undefined) {
  const width = target.BYTES_PER_ELEMENT ?? 1;
  const length = size === undefined ? target.byteLength - offset * width : size * width;
  const bytes = new Uint8Array(target.buffer ?? target, (target.byteOffset ?? 0) + offset * width, length);
  for (let i = 0; i < length; i++) bytes[i] = next();
  return target;
}

function randomUUID() {
  const bytes = fill(Buffer.alloc(16));
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

const { randomInt } = crypto;

function between(...range) {
  randomInt(...range); // throws the usual errors
  const [min, max] = range.length > 1 ? range : [0, range[0]];
  return min + Math.floor(random() * (max - min));
}

// orCallback lets a function take a callback as its last argument.
const orCallback = (f) => (...args) => {
  if (typeof args.at(-1) !== 'function') return f(...args);
  const callback = args.pop();
  process.nextTick(callback, null, f(...args));
};

Math.random = random;
Object.assign(crypto, {
  randomBytes: orCallback((size) => fill(Buffer.alloc(size))),
  randomFill: orCallback(fill),
  randomFillSync: fill,
  randomInt: orCallback(between),
  randomUUID,
});
Object.assign(Object.getPrototypeOf(crypto.webcrypto), { getRandomValues: (array) => fill(array), randomUUID });

// The seeded process ID may belong to another process, which must not get the node's signals.
const { pid: realPid, kill } = process;
process.kill = (pid, signal) => {
  if (Number(pid) === process.ppid) throw Object.assign(new Error('a node in lockstep cannot signal its parent'), { code: 'EPERM' });
  return kill.call(process, Math.abs(pid) === process.pid ? Math.sign(pid) * realPid : pid, signal);
};
Object.defineProperties(process, { pid: { value: 1000 + (next() >>> 11) }, ppid: { value: 1 } });
