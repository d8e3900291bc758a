// The conditions of a run: the switch for the timing model, and the sliders for drift and loss.

import { $, span } from './dom.js';
import { player } from './player.js';
import { change, session } from './session.js';

/**
 * @typedef {object} Slider
 * @property {'Drift' | 'Loss'} condition the field of Reading.Conditions that it shows
 * @property {number[]} stops in percent; they are far apart, so that each has an effect within a short run
 * @property {string} sign comes before its value
 * @property {(percent: number) => string} override
 * @property {(percent: number) => string} says
 */

const DEFAULT_LENGTH = 1e9; // nanoseconds, for a run in which no time passes

const conditions = () => session.runs[0].Reading.Conditions;

/** @type {Record<string, Slider>} keyed by the id of the input */
const SLIDERS = {
  drift: {
    condition: 'Drift',
    stops: [0, 0.1, 1, 5, 10, 25, 50],
    sign: '±',
    override: (percent) => 'clocks.drift=' + (percent ? `-${percent}%..${percent}%` : 'null'),
    says: (percent) => percent ? `Each clock and its timers now run up to ${percent} % fast or slow.` : 'The clocks no longer drift.',
  },
  loss: {
    condition: 'Loss',
    stops: [0, 1, 5, 10, 20, 35, 50],
    sign: '',
    override: (percent) => 'network.loss=' + (percent ? `${percent}%` : 'null'),
    says: lossSentence,
  },
};

/** @param {number} percent */
function lossSentence(percent) {
  if (!percent) return 'The network no longer loses messages at random.';
  if (conditions().Model) return `A timing model has reliable links, so the ${percent} % of messages that are lost arrive late instead.`;
  return `The network now loses ${percent} % of the messages.`;
}

// Without a bound, each link stalls for this share of the time. A stall lasts for many bounds, so that usual timeouts expire.
const STALLED_SHARE = 0.3;
const BOUNDS_PER_STALL = 30;

const originalTiming = () => session.state.ownTiming ?? session.runs[0].Reading.Values['network.timing'] ?? 'null';

/** @param {number} ns */
const roundTime = (ns) => span(Number(ns.toPrecision(1)));

/**
 * Returns the value of network.timing for a model, and a sentence about it.
 * @param {string} model
 * @returns {{timing: string, says: string}}
 */
function timingOf(model) {
  const { Reading, Stage } = session.runs[0];
  const { Bound } = conditions();
  const length = Reading.Duration || Stage.head.end || DEFAULT_LENGTH;
  const stall = Math.min(BOUNDS_PER_STALL * Bound, Math.max(length / 5, 2 * Bound)); // a short run must see a stall end
  const stalls = `starved: {share: ${STALLED_SHARE}, for: ${roundTime(stall)}}`;
  const gst = roundTime(length / 3);
  const bound = player.stages[0].clock(Bound);
  switch (model) {
    case 'synchronous':
      return { timing: `{model: ${model}, delta: ${span(Bound)}}`, says: `Every message now arrives within ${bound}.` };
    case 'asynchronous':
      return { timing: `{model: ${model}, ${stalls}}`, says: 'Delays now have no bound: any link may stall.' };
    case 'partially-synchronous':
      return {
        timing: `{model: ${model}, delta: ${span(Bound)}, gst: ${gst}, ${stalls}}`,
        says: `Delays now have no bound until GST = ${gst}, and are at most ${bound} afterward.`,
      };
  }
  const timing = originalTiming();
  return { timing, says: timing === 'null' ? 'The network has its own delays, without a timing model.' : 'The network has its original timing model.' };
}

/**
 * Runs the scenario again with overrides, and reports whether that run is shown.
 * @param {string[]} overrides
 * @param {string} says
 * @param {HTMLElement} field the control at which an error appears
 * @param {{ownTiming?: string}} changes to the session's state
 * @param {boolean} Retimed whether the cursor moves to the first effect of late messages
 */
async function apply(overrides, says, field, changes = {}, Retimed = false) {
  // A fault that was aimed at the leader may hit a follower in the new run.
  const caveat = session.runs[0].Reading.Faults ? ' Faults keep their nodes and times.' : '';
  const shown = await change(changes, { Set: overrides, At: session.now, Retimed, keepsView: !Retimed, says: says + caveat, field });
  const superseded = 'busy' in document.body.dataset;
  if (!shown && !superseded) showConditions({});
  return shown;
}

/**
 * Replaces the timing model, and keeps the rest of the network.
 * @param {string} model '' for the original network
 * @param {HTMLElement} field the control at which an error appears
 */
export function chooseModel(model, field) {
  const { timing, says } = timingOf(model);
  const { Values } = session.runs[0].Reading;
  const overrides = ['network.timing=' + timing];
  // A short form such as "async" would fit its latency to the new bound.
  if (conditions().Model && Values['network.latency']) overrides.push('network.latency=' + Values['network.latency']);
  const hasLateMessages = model === 'asynchronous' || model === 'partially-synchronous';
  return apply(overrides, says, field, { ownTiming: model ? originalTiming() : undefined }, hasLateMessages);
}

/**
 * @param {string} id
 * @param {number} percent
 */
function showValue(id, percent) {
  const isDelay = id === 'loss' && conditions().Model; // a timing model has reliable links
  const text = percent ? `${SLIDERS[id].sign}${percent} %${isDelay ? ' late, not lost' : ''}` : 'none';
  $(id + '-value').textContent = text;
  $(id).ariaValueText = text;
}

/** @param {number} fraction */
const percentOf = (fraction) => Number((100 * fraction).toPrecision(3));

/**
 * Moves the controls to the conditions of the run. A value between two stops gets the higher stop, and its exact text.
 * @param {{stays?: boolean}} how
 */
export function showConditions(how) {
  if (how.stays) return; // the scenario is the same, and the reader may be dragging a slider
  $('conditions').inert = false;
  for (const button of $('models').querySelectorAll('button')) button.ariaPressed = button.value === conditions().Model;
  for (const [id, { condition, stops }] of Object.entries(SLIDERS)) {
    const percent = percentOf(conditions()[condition]);
    const stop = stops.findIndex((s) => s >= percent);
    $(id).value = stop < 0 ? stops.length - 1 : stop;
    showValue(id, percent);
  }
}

for (const button of $('models').querySelectorAll('button')) button.onclick = () => chooseModel(button.value, button);

for (const [id, slider] of Object.entries(SLIDERS)) {
  const input = $(id);
  input.max = slider.stops.length - 1;
  input.oninput = () => showValue(id, slider.stops[input.value]);
  input.onchange = async () => {
    const percent = slider.stops[input.value];
    if (!await apply([slider.override(percent)], slider.says(percent), input)) return;

    // The headline leaves out clocks that are only a detail of the scenario.
    const { Clocks } = session.runs[0].Overview;
    if (id === 'drift' && Clocks?.Incidental) $('sentence').append(' ' + Clocks.Says);
  };
}
