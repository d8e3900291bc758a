// Engines: the simulator in workers. The page itself never runs it, and so never waits.

export async function fetched(name) {
  const response = await fetch(name);
  if (!response.ok) throw new Error(`${name} is not on the server (${response.status})`);
  return response;
}

export const contents = await (await fetched('contents.json')).json();

const modules = {};

/**
 * unpacked returns the contents of a .gz file.
 * @param {string} name
 * @param {string} type the media type of the contents
 * @returns {Promise<Response>}
 */
export async function unpacked(name, type) {
  const gzipMark = 0x1f;
  const blob = await (await fetched(name)).blob(), [first] = new Uint8Array(await blob.slice(0, 1).arrayBuffer());
  const body = first === gzipMark ? blob.stream().pipeThrough(new DecompressionStream('gzip')) : blob.stream(); // some servers have it unpacked on the way
  return new Response(body, { headers: { 'Content-Type': type } });
}

function compile(name) { return WebAssembly.compileStreaming(unpacked(name + '.wasm.gz', 'application/wasm')); }

// engineOf guesses which engine knows a scenario. One that does not says so.
function engineOf({ Source, Set }) {
  const key = (name) => Source.match(new RegExp(`^["']?${name}["']?\\s*:\\s*["']?([\\w.-]*)`, 'm'));
  const anywhere = (name) => Source.match(new RegExp(`^[^#\\n]*\\b${name}["']?\\s*:\\s*["']?([\\w.-]*)`, 'm'));
  const named = (find) => find('protocol')?.[1] ?? (find('services') && 'services');
  const protocol = Set?.findLast((s) => s.startsWith('protocol='))?.slice(9) ?? named(key) ?? named(anywhere);
  return Object.hasOwn(contents.Engines, protocol) ? contents.Engines[protocol] : 'protocols';
}

// Stopped is how a question ends that was taken back, and Refusal one that has no answer.
export class Stopped extends Error {}
export class Refusal extends Error {}

// Engine answers one question at a time: a new one takes the last back.
export class Engine {
  ask(question, onProgress) {
    const name = engineOf(question);
    if (this.pending || name !== this.name) this.stop();
    const worker = this.worker ??= new Worker('worker.js');
    this.name = name;
    return new Promise((resolve, reject) => {
      const broken = (why) => this.worker === worker && this.stop(new Error(why));
      this.pending = reject;
      worker.onerror = (e) => broken(e.message ?? 'worker.js cannot be loaded');
      worker.onmessage = ({ data }) => {
        if (data.broken) return broken(data.broken);
        if (!data.text) return onProgress?.(data);
        const answer = Object.assign(JSON.parse(data.text), { took: data.took });
        this.pending = null;
        if (answer.Error) reject(Object.assign(new Refusal(answer.Error), { line: answer.Line })); else resolve(answer);
      };
      (modules[name] ??= compile(name)).then((module) => {
        if (this.worker !== worker) return;
        worker.postMessage({ module, question: JSON.stringify(question) });
        onProgress?.({ now: 0 });
      }, (e) => { delete modules[name]; broken(e.message); });
    });
  }

  stop(why = new Stopped()) {
    this.worker?.terminate();
    this.pending?.(why);
    this.worker = this.pending = null;
  }
}
