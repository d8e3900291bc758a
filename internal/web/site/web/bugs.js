// The planted bugs that a hunt can trigger in the current scenario.

import { $, element, option } from './dom.js';
import { Engine, Stopped, contents } from './engine.js';
import { session } from './session.js';

const engine = new Engine();

let offered = [], offeredFor, offering; // offeredFor: the source of the scenario

const planted = () => session.runs[0].Reading.Values['params.bug'] ?? '';

// settingsOf returns the overrides that a hunt needs for a bug; the name is empty for none.
export function settingsOf(name) {
  if (name === planted()) return [];
  return [...offered.find((b) => b.Name === name)?.Set ?? [], 'params.bug=' + (name || 'null')];
}

function describeBug() {
  const name = $('bug').value, about = session.runs[0].Reading.Bugs?.find((b) => b.Name === name)?.About ?? '', sets = settingsOf(name).slice(0, -1);
  $('bug-about').textContent = sets.length ? `${about.replace(/\.?$/, '.')} To expose this bug, the hunt also sets ${sets.join(', ')}.` : about;
}

function list(chosen) {
  const names = new Set([...offered.map((b) => b.Name), planted()].filter(Boolean));
  $('bug').replaceChildren(option('', 'none'), ...[...names].map((name) => option(name)));
  $('bug').value = names.has(chosen) || chosen === '' ? chosen : planted();
  describeBug();
}

async function offer() {
  const { state, runs: [{ Reading }] } = session, names = (Reading.Bugs ?? []).map((b) => b.Scenario || Reading.Protocol + '-hunt');
  const Hunts = Object.fromEntries(contents.Scenarios.filter((s) => names.includes(s.Name)).map((s) => [s.Name, s.Source]));
  try {
    const { Bugs, Says, Elsewhere } = names.length ? await engine.ask({ ...state, Verb: 'bugs', Hunts }) : {};
    if (state.Source !== session.state.Source) return;
    const link = Elsewhere ? [' To hunt for them, open ', element('a', { href: '#' + new URLSearchParams({ name: Elsewhere }) }, Elsewhere), '.'] : [];
    offered = Bugs ?? [];
    $('bugs-left').replaceChildren(Says ?? '', ...link);
    list($('bug').value);
  } catch (e) {
    if (e instanceof Stopped) return;
    offeredFor = undefined;
    $('bugs-left').textContent = `The planted bugs cannot be listed: ${e.message}.`;
  }
}

// offerBugs lists the bugs once the hunt's form is open, since that takes another worker. It resolves when they are listed.
export function offerBugs() {
  if ($('hunt-box').open && session.state && offeredFor !== session.state.Source) {
    offeredFor = session.state.Source;
    offering = offer();
  }
  return offering;
}

export function resetBugs() {
  if (offeredFor !== session.state.Source) {
    [offered, offeredFor] = [[], undefined];
    $('bugs-left').replaceChildren();
  }
  list(planted());
  offerBugs();
}

$('bug').onchange = describeBug;
$('hunt-box').ontoggle = offerBugs;
