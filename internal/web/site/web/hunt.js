// The hunt: seeds from 1 on in workers of their own, up to the first that fails, and then its story.

import { offerBugs, resetBugs, settingsOf } from './bugs.js';
import { $ } from './dom.js';
import { Engine, Stopped } from './engine.js';
import { minimize } from './minimize.js';
import { session, settled } from './session.js';

let hunters = [], hunted; // hunted: the name of the scenario

const say = (words) => { $('hunt-says').textContent = words; };

export function showBugs() {
  if (hunted !== session.state.Name) {
    hunters.forEach((h) => h.stop(Object.assign(new Stopped(), { abandoned: true })));
    $('story').replaceChildren();
    say('');
  }
  hunted = session.state.Name;
  resetBugs();
}

// firstFailing returns the least seed that fails, whichever worker ends first; Infinity if none does.
async function firstFailing(question, seeds) {
  let next = 1, seed = Infinity, undecided = 0;
  await Promise.all(hunters.map(async (engine) => {
    while (next <= Math.min(seeds, seed)) {
      const mine = next++, trial = await engine.ask({ ...question, Verb: 'try', Seed: String(mine) });
      if (trial.Fails) seed = Math.min(seed, mine);
      undecided += trial.Undecided;
      $('hunted').value++;
    }
  }));
  return { seed, undecided };
}

async function hunt(seeds) {
  const state = { ...session.state, Changes: null }, Set = settingsOf($('bug').value);
  say(`Trying ${seeds} seeds.`);
  const { Source } = await hunters[0].ask({ ...state, Set, Verb: 'read' }), { seed, undecided } = await firstFailing({ ...state, Source }, seeds);
  if (seed === Infinity) {
    return say(`None of ${seeds} seeds fails${undecided ? `; ${undecided} were not judged to their end` : ''}. Try more seeds, or add faults. Scenarios whose names end in -hunt have many.`);
  }
  await minimize(hunters[0], { ...state, Source, Seed: String(seed) });
}

$('hunt').onsubmit = async (e) => {
  e.preventDefault();
  if (!hunters.length) { // a setting that has just been typed counts
    const bug = $('bug').value, picked = bug !== (session.runs[0]?.Reading.Values['params.bug'] ?? '');
    await settled();
    await offerBugs();
    if (picked) $('bug').value = bug;
  }
  if (hunters.length || !session.state) return hunters.forEach((h) => h.stop());
  hunters = Array.from({ length: Math.min(Math.max(navigator.hardwareConcurrency - 1 || 1, 1), 4) }, () => new Engine());
  Object.assign($('hunted'), { max: $('seeds').value, value: 0, hidden: false });
  $('story').replaceChildren();
  $('hunt-go').textContent = 'Stop';
  await hunt(Number($('seeds').value)).catch((why) => say(why instanceof Stopped ? 'Stopped.' : `The hunt stopped: ${why.message}`));
  hunters.splice(0).forEach((h) => h.stop());
  $('hunt-go').textContent = 'Hunt';
  $('hunted').hidden = true;
};
