// A worker is given a compiled engine, and then questions.

importScripts('wasm_exec.js');

let started, told = 0;

self.progress = (now, until) => {
  if (performance.now() - told < 200) return;
  told = performance.now();
  postMessage({ now, until });
};

async function start(module) {
  const go = new Go();
  go.run(await WebAssembly.instantiate(module, go.importObject));
  while (!self.answer && !go.exited) await new Promise((later) => setTimeout(later));
}

onmessage = async ({ data }) => {
  try {
    await (started ??= start(data.module));
    const began = performance.now(), text = self.answer(data.question);
    postMessage(text ? { text, took: performance.now() - began } : { broken: 'it has ended' });
  } catch (e) {
    postMessage({ broken: e.message });
  }
};
