// The conditions of a run: the switch for the timing model, and the sliders for drift and loss. They set the short forms
// of the flags --network, --drift and --loss.

import { $, span } from './dom.js';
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

/** The share of lost messages in percent, including a change whose run is still pending. */
let loss = 0;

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

/** Returns a GST within the run. The default of 20s would come after the end of a short one. */
function gstOfRun() {
  const { Reading, Stage } = session.runs[0];
  const length = Reading.Duration || Stage.head.end || DEFAULT_LENGTH;
  return span(Number((length / 3).toPrecision(1)));
}

const UNBOUNDED = 'Delays now have no bound: any message may be held back.';

/**
 * Returns the override with the short form of a timing model, and a sentence about it.
 * @param {string} model
 * @returns {{override: string, says: string}}
 */
function networkOf(model) {
  if (model === 'synchronous') return { override: 'network=sync(delta=10ms)', says: 'Every message now arrives within 10ms.' };
  if (model === 'asynchronous') return { override: 'network=async', says: UNBOUNDED };
  const gst = gstOfRun();
  return { override: `network=partial(gst=${gst}, delta=10ms)`, says: `Delays now have no bound until GST = ${gst}, and are at most 10ms afterward.` };
}

/**
 * Is like networkOf, but keeps the delays between sites, which the short forms would replace.
 * @param {string} model
 * @returns {{override: string, says: string}}
 */
function timingBetweenSites(model) {
  const timing = (/** @type {string} */ keys) => `network.timing={model: ${model}, ${keys}}`;
  if (model === 'synchronous') return { override: timing('delta: 250ms'), says: 'Every message now arrives within 250ms.' };
  if (model === 'asynchronous') return { override: timing('held: 0.2'), says: UNBOUNDED };
  const gst = gstOfRun();
  return { override: timing(`delta: 250ms, gst: ${gst}, held: 0.2`), says: `Delays now have no bound until GST = ${gst}, and are at most 250ms afterward.` };
}

/**
 * Runs the scenario again with overrides, and reports whether that run is shown.
 * @param {string[]} overrides
 * @param {string} says
 * @param {HTMLElement} field the control at which an error appears
 */
async function apply(overrides, says, field) {
  // A fault that was aimed at the leader may hit a follower in the new run.
  const caveat = session.runs[0].Reading.Faults ? ' Faults keep their nodes and times.' : '';
  const shown = await change({}, { Set: overrides, At: session.now, keepsView: true, says: says + caveat, field });
  const superseded = 'busy' in document.body.dataset;
  if (!shown && !superseded) showConditions({});
  return shown;
}

/**
 * Replaces the network by that of a timing model. Only the loss is kept, since it has its own control.
 * @param {string} model
 * @param {HTMLElement} field the control at which an error appears
 */
export function chooseModel(model, field) {
  const { HasSites, HasDrops } = conditions();
  const { override, says } = HasSites ? timingBetweenSites(model) : networkOf(model);
  const overrides = [override];
  if (loss) overrides.push(SLIDERS.loss.override(loss));
  const caveat = HasDrops && !HasSites ? ' The messages that you dropped now arrive.' : '';
  return apply(overrides, says + caveat, field);
}

/**
 * @param {string} id
 * @param {number} percent
 */
function showValue(id, percent) {
  const text = percent ? `${SLIDERS[id].sign}${percent} %` : 'none';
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
  loss = percentOf(conditions().Loss);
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
    if (id === 'loss') loss = percent;
    if (!await apply([slider.override(percent)], slider.says(percent), input)) return;

    // The headline leaves out clocks that are only a detail of the scenario.
    const { Clocks } = session.runs[0].Overview;
    if (id === 'drift' && Clocks?.Incidental) $('sentence').append(' ' + Clocks.Says);
  };
}
