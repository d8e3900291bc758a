// The failure summary, which package failurepage adds to a page, and the mapping that shows only its steps.
/* global NONE, DELIVER, STRIP, AXIS, isFault, isMessage, placeOf, through, xOf, duration, stacked, summaryEvents */
// The other scripts of the viewer share this scope, and call these functions.
/* eslint no-unused-vars: ["error", { "varsIgnorePattern": "^(summaryScale|isInSummary|lookAtSteps|wireSummary|showSelectedStep|paintFolds)$" }] */

// The distances between two events of the summary, in units of the scale.
const SAME_HANDLER = 0.2;
const NEXT_EVENT = 1;
const FOLD = 1.6;

const FOLD_FACTOR = 10; // a gap is marked as a fold if it is so many times longer than usual
const LEAST_UNIT = 11; // pixels; a narrower diagram opens on the last steps

// summaryScale spaces the events of the summary evenly. The events between them share a gap in proportion to time.
function summaryScale(r) {
  const told = [...r.id.keys()].filter((i) => i >= r.head.first && summaryEvents.has(r.id[i]));
  const stops = [...new Set([0, ...told, r.n - 1])];
  const longGap = FOLD_FACTOR * usualGap(r, told);
  const u = new Float64Array(r.n);
  const folds = [];
  for (let k = 1; k < stops.length; k++) {
    const from = stops[k - 1];
    const to = stops[k];
    const gap = r.time[to] - r.time[from];
    let width = NEXT_EVENT;
    if (gap === 0 && r.node[from] === r.node[to]) width = SAME_HANDLER;
    if (gap > longGap) {
      width = FOLD;
      folds.push({ from, to });
    }
    for (let i = from + 1; i < to; i++) u[i] = u[from] + width * (r.time[i] - r.time[from]) / (gap || 1);
    u[to] = u[from] + width;
  }
  const place = (_, t) => through(r.time, u, t, 0);
  const tick = (x) => through(u, r.time, x, 0);
  return { u, place, tick, told, folds, title: 'steps of the summary', steps: true };
}

// usualGap returns the median delay of the messages among some events or, without any, the median time between the events.
function usualGap(r, events) {
  const deliveries = events.filter((i) => r.kind[i] === DELIVER && r.link[i] >= 0);
  const delays = deliveries.map((i) => r.time[i] - r.time[r.link[i]]);
  const gaps = events.slice(1).map((i, k) => r.time[i] - r.time[events[k]]);
  return positiveMedian(delays) ?? positiveMedian(gaps) ?? 0;
}

function positiveMedian(values) {
  const sorted = values.filter((x) => x > 0).sort((a, b) => a - b);
  return sorted[(sorted.length - 1) >> 1];
}

function isInSummary(r, i) {
  return summaryEvents.has(r.id[i]) || (isFault(r.kind[i]) && !isMessage(r.kind[i]));
}

// lookAtSteps shows the events of the summary, or as many of the last ones as stay legible.
function lookAtSteps(v) {
  const { u, told } = v.scale;
  const end = u[told.at(-1)] + NEXT_EVENT;
  const start = u[told[0]] - NEXT_EVENT;
  v.look(Math.max(start, end - (v.w - v.gutter) / LEAST_UNIT), end);
}

// wireSummary lets each step select its event.
function wireSummary(v) {
  for (const button of document.querySelectorAll('.step')) {
    button.addEventListener('click', () => {
      v.select(placeOf(v.r, Number(button.dataset.event)));
      if (stacked()) v.dom.stage.scrollIntoView({ block: 'nearest' });
    });
  }
}

function showSelectedStep(v) {
  const id = v.sel === NONE ? NONE : v.r.id[v.sel];
  for (const button of document.querySelectorAll('.step')) {
    button.setAttribute('aria-current', String(Number(button.dataset.event) === id));
  }
}

// paintFolds shades each long gap, and writes its length, so that even spacing does not pass for even time.
function paintFolds(v) {
  const { c, r } = v;
  const { u, folds } = v.scale;
  const bottom = v.h - AXIS;
  for (const { from, to } of folds) {
    const x = xOf(v, (u[from] + u[to]) / 2);
    const width = (xOf(v, u[to]) - xOf(v, u[from])) * 0.6;
    c.save();
    c.fillStyle = v.theme.grid;
    c.fillRect(x - width / 2, 0, width, bottom);
    c.translate(x, 4);
    c.rotate(-Math.PI / 2);
    c.fillStyle = v.theme.muted;
    c.font = '11px ' + v.theme.font;
    c.textAlign = 'right';
    c.fillText('+' + duration(Number((r.time[to] - r.time[from]).toPrecision(3))), 0, 0, STRIP + v.gap / 2 - 12);
    c.restore();
  }
}
