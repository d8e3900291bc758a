// Serves standard input from the steps, and makes standard output and standard error synchronous.
'use strict';
const fs = require('fs');
const { Readable, Writable } = require('stream');
const host = require('./host.cjs');

const { input } = host;
const reads = []; // the pending calls of fs.read
let wanted = false; // whether the stream has asked for more
let referenced = true;

const stdin = Object.assign(new Readable({ read() { wanted = true; } }), {
  fd: 0,
  ref() { referenced = true; return this; },
  unref() { referenced = false; return this; },
});

function output(fd) {
  const write = (data, _, done) => {
    host.write(fd, data);
    done();
  };
  return Object.assign(new Writable({ write }), { fd, _isStdio: true });
}

for (const [name, stream] of Object.entries({ stdin, stdout: output(1), stderr: output(2) })) {
  Object.defineProperty(process, name, { configurable: true, enumerable: true, get: () => stream });
}

// take copies the waiting input into a buffer, given the arguments of fs.readSync. Timers cannot fire while it waits.
function take(buffer, offset, length) {
  if (typeof offset === 'object') ({ offset, length } = offset ?? {});
  offset ??= 0;
  while (!input.length) host.endStep(-1);
  if (input.length > 1) input.push(Buffer.concat(input.splice(0)));
  const count = input[0].copy(new Uint8Array(buffer.buffer, buffer.byteOffset + offset, length ?? buffer.byteLength - offset));
  if (count < input[0].length) input[0] = input[0].subarray(count);
  else input.shift();
  return count;
}

const isStdin = (file) => file === 0 || file === '/dev/stdin' || file === '/dev/fd/0';
const { createReadStream, openSync, read, readFileSync, readSync } = fs;

fs.openSync = (path, ...args) => (isStdin(path) ? 0 : openSync(path, ...args));
fs.readSync = (fd, ...args) => (fd === 0 ? take(...args) : readSync(fd, ...args));

fs.readFileSync = (file, ...args) => {
  while (isStdin(file)) host.endStep(-1); // it waits for the end of the input, which never comes
  return readFileSync(file, ...args);
};

fs.read = Object.defineProperties((fd, ...args) => {
  if (fd !== 0) return read(fd, ...args);
  const callback = args.pop();
  if (!ArrayBuffer.isView(args[0])) args.unshift(args[0]?.buffer ?? Buffer.alloc(16384));
  reads.push(() => callback(null, take(...args), args[0]));
}, Object.getOwnPropertyDescriptors(read));

fs.createReadStream = (path, options) => {
  if (!isStdin(options?.fd ?? path)) return createReadStream(path, options);
  const encoding = typeof options === 'string' ? options : options?.encoding;
  return encoding ? stdin.setEncoding(encoding) : stdin;
};

function pushWaiting() {
  wanted = false;
  stdin.push(Buffer.concat(input.splice(0))); // a pipe returns all that is waiting
}

module.exports = {
  keepAlive: () => reads.length > 0 || (referenced && !stdin.destroyed && (stdin.readableFlowing || stdin.listenerCount('readable') > 0)),
  takeInput: () => (input.length ? reads.shift() ?? (wanted ? pushWaiting : undefined) : undefined),
};
