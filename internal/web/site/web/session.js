// The session: a scenario with a seed, and its run. It changes only when a run has come, so what is on the screen is always one.

import { $, complainAt, notify, quiet, span, verbatim } from './dom.js';
import { openText } from './editor.js';
import { Engine, Refusal, Stopped } from './engine.js';
import { overridesOf, starterOf } from './starters.js';

const PATIENCE = 4000; // milliseconds, after which a run says how long it will take


// An error points into the YAML, with a position and an indented excerpt. Neither means anything at a field.
const withoutPosition = (message) => message.replace(/\n .*/g, '').replace(/^.*?: \$\./gm, '');

export const session = {
  state: null, // Name, Source, Files, Seed, Changes (a hunt's, or null), and other: the setting or the protocol of a second run
  // The state may also have byRole, for a comparison of protocols, and ownTiming, which the network switch has replaced.
  // grown has the numbers of servers before and after the field N has added some.
  runs: [],
  divergence: null, // where two runs first differ
  usedText: '', // the text from which the runs were made, before any overrides
  past: [], // what Undo goes back to
  now: 0,
  violation: '', // the current tour's words for a failed check
  shown: [], // who is told of new runs, in this order
};

const engines = [new Engine(), new Engine()];
let turn = 0, timer, coming, latest; // coming: the change whose run is under way

// settled waits until no run is under way.
export async function settled() { while ('busy' in document.body.dataset) await latest; }

// joined is a change together with the one under way, which it takes back. Overrides are meant for the text that is shown.
function joined(changes, how) {
  if (!coming || 'Source' in changes || ('Source' in coming.changes && how.At !== undefined)) return { changes, how };
  const earlier = (coming.how.Set ?? []).filter((s) => !how.Set?.includes(s));
  const says = [earlier.length && coming.how.says?.replace(how.says ?? '', '').trim(), how.says].filter(Boolean).join(' ');
  return { changes: { ...coming.changes, ...changes }, how: { ...how, says, Only: coming.how.Only, SavedBy: coming.how.SavedBy, Set: [...earlier, ...how.Set ?? []] } };
}

// change makes the run of another state, with overrides (how.Set), and reports whether it is shown. how.At and how.Acted choose the
// moment, how.says comes before its sentence, how.back is the step of the past that Undo returns to, how.stays keeps window and
// sentence and is no such step. how.diverge shows two runs where they first differ, how.times sets the diagram's window, and
// how.keepsView continues it. The run plays to its moment from how.playsFrom, or with how.playsWindow from the start of the
// window. A refusal appears at the control how.field.
export function change(changes, how = {}) {
  coming = joined(changes, how);
  return latest = make(coming);
}

async function make({ changes, how }) {
  const state = { ...session.state, ...'Source' in changes && { ownTiming: undefined, grown: undefined }, ...changes }, mine = ++turn;
  const usedText = state.Source;
  document.body.dataset.busy = '';
  quiet();
  try {
    if (engines[1].pending) engines[1].stop();
    const ask = (side, more) => engines[side].ask({ Verb: 'run', LoadTest: $('results-box').open || Boolean(state.other), Violation: how.isFile ? '' : session.violation, SavedBy: how.SavedBy, ...state, ...more }, watcher(state, how));
    const canDiverge = !starterOf(state.other); // two protocols differ from their first message on
    const diverge = (more) => canDiverge && ask(1, { Verb: 'diverge', Other: state.other, ...more }).catch((e) => { if (!(e instanceof Refusal)) throw e; });
    if (engines[0].pending) engines[0].stop();
    let divergence = how.stays ? session.divergence : state.other && (how.diverge || how.At === undefined) && await diverge({ Set: how.Set, Only: how.Only });
    const At = divergence?.Found && !how.stays ? divergence.At : how.At;
    const runs = [await ask(0, { Set: how.Set, Only: how.Only, At, Acted: how.Acted, Request: how.Request, Retimed: how.Retimed })];
    state.Source = runs[0].Reading.Source;
    if (state.other === session.state?.other && how.back === undefined && how.origin === undefined) state.other = followed(state.other, runs[0].Reading);
    const Cast = state.byRole && !canDiverge ? runs[0].Cast : undefined;
    if (state.other) runs.push(await ask(1, { Cast, Set: overridesOf(state.other, runs[0].Reading), At: how.stays ? how.At : runs[0].Moment.At }));
    refuseUnequal(state, runs, how);
    divergence = state.other && (divergence || await diverge());
    clearTimeout(timer);
    coming = null;
    if (how.back !== undefined) session.past.splice(how.back);
    else if (session.state && !how.stays) session.past.push({ state: session.state, At: Math.round(session.now) });
    Object.assign(session, { state, runs, divergence, usedText });
    quiet();
    for (const show of session.shown) await show(how);
    return true;
  } catch (e) {
    if (!(e instanceof Stopped)) complain(e, state, how);
    return false;
  } finally {
    if (mine === turn) { clearTimeout(timer); coming = null; delete document.body.dataset.busy; }
  }
}

// refuseUnequal throws if a change gives only the first of two protocols an action. A link may have such actions, and still opens.
function refuseUnequal(state, runs, how) {
  if (how.origin !== undefined || how.back !== undefined) return;
  const missing = (pair) => pair[1]?.Unmatched.Actions ?? [];
  const before = state.other === session.state?.other ? missing(session.runs) : [];
  if (missing(runs).length <= before.length) return;
  const at = missing(runs).find((time) => !before.includes(time)) ?? missing(runs)[0];
  throw new Refusal(`The action at ${span(at)} needs a node that has no counterpart in ${state.other}, so only one run would get it. Compare without that action.`);
}

// followed is a comparison after a change: with the same fault wherever that stands now, and none if the fault is gone.
function followed(other, { Faults }) {
  const [, i, rest] = other?.match(/^faults\[(\d+)\](.*)$/s) ?? [], before = session.runs[0]?.Reading.Faults ?? [];
  if (!i || Faults?.[i] === before[i]) return other;
  const now = Faults?.indexOf(before[i]) ?? -1;
  return now >= 0 ? `faults[${now}]${rest}` : Faults?.length === before.length ? other : null; // as many as before: it was edited
}

// watcher follows the progress of a run, and offers ways out of a long one.
function watcher(state, how) {
  let last, began, lacksEstimate = false;
  clearTimeout(timer);
  const slow = () => {
    lacksEstimate = !last.now;
    const seconds = (performance.now() - began) / 1000 * last.until / last.now, Only = Number((last.now / 3).toPrecision(1));
    const length = seconds > 7200 ? `${Math.round(seconds / 3600)} hours` : seconds > 90 ? `${Math.round(seconds / 60)} minutes` : `${Math.ceil(seconds)} seconds`;
    const ways = { Stop() {
      engines.forEach((e) => e.stop());
      if ('stale' in document.body.dataset) $('headline').textContent = 'You have stopped the run.';
      edit(state, 0);
    } };
    if (last.now > 10) ways[`Run only the first ${span(Only)}`] = () => change(state, { Set: how.Set, Only });
    notify(`This run ${seconds > 0 && seconds < Infinity ? 'will take about ' + length : 'is slow'} in the browser; the command line is several times as fast. It continues unless you stop it.`, ways);
  };
  return (progress) => {
    if (!last) { clearTimeout(timer); timer = setTimeout(slow, PATIENCE); began = performance.now(); }
    last = progress;
    if (lacksEstimate && last.now) slow(); // in a slow browser, the first progress comes after the notice
  };
}

function complain(e, state, how) {
  const shown = session.state && !('stale' in document.body.dataset), stays = shown ? ' The last run is still shown.' : '', line = how.Set?.length ? 0 : e.line;
  if (!shown) $('headline').textContent = 'There is no run yet. Fix the scenario, or choose another.';
  if (!(e instanceof Refusal)) {
    return notify(`The simulator has stopped: ${e.message}. A very large run needs the command.${stays}`, { 'Try again': () => change(state, how), 'Edit the scenario': () => edit(state, 0) });
  }
  if (how.field?.isConnected && shown && !state.Changes) { // a hunt's changes need the notice's way out
    return complainAt(how.field, withoutPosition(e.message));
  }
  const ways = { [line ? `Go to line ${line}` : 'Edit the scenario']: () => edit(state, line) };
  if (e.message.includes('$.faults[')) ways['Without the faults'] = () => change(state, { Set: [...how.Set ?? [], 'faults=null'] });
  if (state.Changes) ways['Without the hunt’s changes'] = () => change({ ...state, Changes: null }, how);
  if (state.other) ways['Without the comparison'] = () => change({ ...state, other: null }, how);
  notify(`${how.origin ?? ''}This scenario cannot be run.${stays}`, ways, verbatim(e.message));
}

// edit opens the text of a state, which Run then takes.
function edit(state, line) {
  const lines = state.Source.split(/\r?\n/), upTo = (n) => lines.slice(0, n).reduce((sum, l) => sum + l.length + 1, 0);
  session.draft = state;
  $('source-box').open = true;
  openText(state.Source);
  $('source').focus();
  $('source').setSelectionRange(upTo(Math.max(line - 1, 0)), Math.max(upTo(line) - 1, 0));
}

// undo takes back the last change, also one that is still under way.
export function undo() {
  if (coming && !coming.how.stays && coming.how.back === undefined) return change(session.state, { At: session.now, back: session.past.length, says: 'Undone.' });
  const back = Math.max((coming?.how.back ?? session.past.length) - 1, 0), { state, At } = session.past[back];
  return change(state, { At, back, says: 'Undone.' });
}
