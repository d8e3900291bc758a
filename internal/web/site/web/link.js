// Links. All is in the fragment, which a browser sends to no server; docs/reference/diagrams-and-web-page.md has the format.

import { contents } from './engine.js';
import { starterOf, watchedOf } from './starters.js';

const MOST = 8 << 20; // bytes that a link unpacks to

export const base64 = (buffer) => btoa(Array.from(new Uint8Array(buffer), (b) => String.fromCharCode(b)).join(''));

async function pack(text) {
  const packed = await new Response(new Blob([text]).stream().pipeThrough(new CompressionStream('deflate'))).arrayBuffer();
  return base64(packed).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

async function unpack(text) {
  const bytes = Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));
  // With a Response, Firefox would log an error for a link that is cut short.
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate')).getReader();
  const parts = [];
  let size = 0;
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    size += part.value.length;
    if (size > MOST) throw new Error('too large');
    parts.push(part.value);
  }
  return new Blob(parts).text();
}

export async function fragmentOf(state, digest, now) {
  const p = new URLSearchParams({ v: contents.Version, name: state.Name, seed: state.Seed, digest, at: Math.round(now) });
  if (state.other) p.set('compare', state.other);
  if (state.byRole && starterOf(state.other)) p.set('match', 'roles');
  if (state.ownTiming) p.set('timing', state.ownTiming);
  if (state.Files?.length) p.set('files', await pack(JSON.stringify(state.Files)));
  if (state.Changes) p.set('changes', await pack(JSON.stringify(state.Changes)));
  p.set('yaml', await pack(state.Source));
  return '#' + p;
}

// readFragment throws if the link is damaged.
export async function readFragment(fragment) {
  const p = new URLSearchParams(fragment.slice(1)), Name = p.get('name') ?? p.get('watch') ?? p.get('protocol') ?? (p.size ? 'scenario' : contents.Scenarios[0].Name);
  const listed = p.has('watch') ? watchedOf(p.get('watch')) : p.has('protocol') ? starterOf(p.get('protocol')) : contents.Scenarios.find((s) => s.Name === Name) ?? starterOf(Name);
  const scenario = p.has('yaml') ? { Source: await unpack(p.get('yaml')), Files: p.has('files') ? JSON.parse(await unpack(p.get('files'))) : [] }
    : !p.has('digest') && listed;
  const state = { Name, Source: scenario?.Source, Files: scenario?.Files, Seed: p.get('seed') ?? '1', other: p.get('compare') };
  state.byRole = p.get('match') === 'roles';
  state.ownTiming = p.get('timing') ?? undefined;
  state.Changes = p.has('changes') ? JSON.parse(await unpack(p.get('changes'))) : null;
  if (!scenario || !isSeed(state.Seed)) throw new Error('damaged');
  return { state, Set: p.getAll('set'), At: /^\d{1,18}$/.test(p.get('at')) ? Number(p.get('at')) : undefined, version: p.get('v'), digest: p.get('digest') };
}

export const isSeed = (text) => /^(0|[1-9]\d{0,19})$/.test(text) && BigInt(text) < 1n << 64n;
