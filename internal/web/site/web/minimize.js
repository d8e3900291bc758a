// Minimizing a failing seed: its progress, and the result, which is the best run so far if the user stops it.

import { $, button, download, element, verbatim } from './dom.js';
import { Stopped } from './engine.js';
import { base64 } from './link.js';
import { change } from './session.js';

const say = (words) => { $('hunt-says').textContent = words; };

async function show(state) {
  await change(state);
  scrollTo(0, 0);
}

// shrink returns the minimized run's story, and whether the search was stopped early.
async function shrink(engine, failing) {
  let best;
  const onProgress = (progress) => {
    best = progress.best ?? best;
    if (progress.runs) $('hunt-progress').textContent = `Runs tried: ${progress.runs}.${best ? ` Smallest failure so far: ${best.Size}.` : ''}`;
  };
  try {
    return { story: await engine.ask({ ...failing, Verb: 'shrink' }, onProgress) };
  } catch (e) {
    if (!(e instanceof Stopped) || !best || e.abandoned) throw e;
    return { story: best, stopped: true };
  } finally {
    $('hunt-progress').textContent = '';
  }
}

export async function minimize(engine, failing) {
  const ways = element('div', { class: 'row' }, button(`Show seed ${failing.Seed}`, () => show(failing)));
  say(`Seed ${failing.Seed} fails. Minimizing the failure; Stop keeps the best result so far.`);
  $('hunted').removeAttribute('value');
  $('story').replaceChildren(ways);
  const { story, stopped } = await shrink(engine, failing);
  say(`Seed ${failing.Seed} fails. ${stopped ? 'This is the smallest failure found before you stopped' : 'This is the minimized failure'}:`);
  $('story').prepend(verbatim(story.Text));
  ways.append(button('Download the repro', () => download('repro.json', story.Repro)));

  const Chosen = [{ Name: 'repro.json', Data: base64(new TextEncoder().encode(story.Repro)) }];
  const { Name, Source, Files, Seed, Changes } = await engine.ask({ ...failing, Verb: 'open', Chosen }), state = { Name, Source, Files, Seed, Changes, other: null };
  ways.firstChild.after(Object.assign(button('Show the minimized run', () => show(state)), { id: 'show-minimized' }));
  const diagram = story.Picture || (await engine.ask({ ...state, Verb: 'draw' })).Picture;
  $('story').append(element('div', { class: 'scroll', tabindex: 0 },
    element('img', { src: 'data:image/svg+xml,' + encodeURIComponent(diagram), alt: 'Space-time diagram of the minimized run, at its failure' })));
}
