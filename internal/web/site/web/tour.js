// Guided tours: the caption of the current step, the buttons that change the step, and a tour's part of a link.

import { $ } from './dom.js';
import { contents } from './engine.js';
import { isSeed } from './link.js';
import { restingTime } from './player.js';
import { session } from './session.js';
import { offerSettings } from './toursettings.js';
import { concealVerdict, offerTable, showsCell } from './tourtable.js';
import { presentStep } from './tourview.js';

let current = null; // the tour and the index of its step
let pressedNext = false; // the reader is on the way to the next step

const fragment = (tour, index) => '#' + new URLSearchParams({ tour: tour.Name, step: index + 1 });

const stateOf = ({ tour, index }) => ({ Name: tour.Name, Source: tour.Steps[index].Source, Files: tour.Files, Seed: tour.Seed, other: null, Changes: null });

// unchanged reports whether the page still shows the run of the current step.
function unchanged() {
  const step = stateOf(current);
  return ['Source', 'Seed', 'other', 'Changes'].every((key) => (session.state?.[key] ?? null) === step[key]);
}

// enterTour shows the step that a link names, or no tour if it names none. If the link has no scenario of its own, enterTour returns
// the step's run, in the form of readFragment. It throws if such a link names a tour that the page does not have.
export function enterTour(link) {
  const fields = new URLSearchParams(link.slice(1)), name = fields.get('tour'), tour = contents.Tours?.find((t) => t.Name === name);
  current = tour ? { tour, index: Math.min(Math.max(parseInt(fields.get('step'), 10) || 1, 1), tour.Steps.length) - 1 } : null;
  const plays = pressedNext;
  pressedNext = false;
  session.violation = tour?.Violation ?? '';
  showStep();
  if (name === null || fields.has('yaml') || fields.has('digest')) return null;
  if (!tour) throw new Error('unknown tour');
  const step = tour.Steps[current.index], At = /^\d{1,18}$/.test(fields.get('at')) ? Number(fields.get('at')) : step.At;
  const times = step.From < At ? [step.From, At + (At - step.From) / 6] : undefined;
  const state = { ...stateOf(current), Seed: fields.get('seed') ?? tour.Seed, other: fields.get('compare') };
  if (!isSeed(String(state.Seed))) throw new Error('damaged');
  return { state, Set: fields.getAll('set'), At, times, playsFrom: plays ? step.From : undefined };
}

export const leaveTour = () => enterTour('');

export const tourQuestion = () => current?.tour.Question;

const opensAt = () => current.tour.Steps[current.index].At ?? session.runs[0].Moment.At;

// withTour adds the current step to the link of a run. A step that the reader has not changed needs no scenario in its link.
export function withTour(link) {
  if (!current) return link;
  const step = fragment(current.tour, current.index);
  if (!unchanged()) return `${step}&${link.slice(1)}`;
  return restingTime() === opensAt() ? step : `${step}&at=${restingTime()}`;
}

function showStep() {
  $('tour').hidden = !current;
  presentStep(current && current.tour.Steps[current.index]);
  if (!current) return offerTable(null);
  const { tour, index } = current, step = tour.Steps[index];
  $('about').textContent = tour.Question;
  $('tour-place').textContent = `Step ${index + 1} of ${tour.Steps.length}`;
  $('tour-caption').textContent = step.Caption.replace(/\[\d+( \d+)+\]/g, (vector) => vector.replaceAll(' ', '\u00a0')); // keeps it on one line
  $('tour-try').textContent = step.Try;
  $('tour-try').parentElement.hidden = !step.Try;
  offerSettings(step.Settings ?? []);
  offerTable(step.Table, stateOf(current));
  $('tour-changed').hidden = true;
  $('tour-back').ariaDisabled = index === 0;
  $('tour-next').textContent = index + 1 < tour.Steps.length ? 'Next' : 'Finish';
}

// showTourChange says when the caption no longer describes the run.
export function showTourChange() {
  const changed = Boolean(current) && !unchanged();
  $('tour-changed').hidden = !changed || showsCell();
  document.body.classList.toggle('changed', changed || showsCell());
  concealVerdict();
}

// showTourMove brings in the narration once the cursor has left the moment that the caption describes.
export function showTourMove() {
  if (!current || 'stale' in document.body.dataset) return;
  if (restingTime() !== opensAt()) document.body.classList.add('moved');
}

function go(by) {
  const { tour } = current, index = current.index + by;
  if (index < 0) return;
  const target = index < tour.Steps.length ? fragment(tour, index) : '#start';
  pressedNext = by > 0;
  if (location.hash === target) dispatchEvent(new HashChangeEvent('hashchange')); else location.hash = target;
}

$('tour-back').onclick = () => go(-1);
$('tour-next').onclick = () => go(1);
$('tour-reset').onclick = () => { $('tour-next').focus(); go(0); };
