// The timing view: the delay of each message, compared with the bound and the stabilization time of the timing model.

import { element } from './dom.js';
import { duration, key, label, scale, segment, shape, timeline, valueAxis } from './plot.js';

const HEIGHT = 170;
const TOP = 22; // the row above the delays marks events that have no delay
const HEADROOM = 1.15; // keeps the highest point and the label of the bound below that row

// Each series has a symbol, given as a path from its center.
const SERIES = [
  { name: 'Delays', path: 'h0.01', key: '● a message: its delay, at the time it was sent' },
  { name: 'Pending', path: 'm0 -4l4 7h-8z', key: '△ in flight at the end: at least this delay' },
  { name: 'Lost', path: 'm-3 -3l6 6m0 -6l-6 6', key: '× lost', onTop: true },
  { name: 'Suspicions', path: 'm0 5l4 -9h-8z', key: '▼ false suspicion', onTop: true },
];

// bound draws the longest delay that the model allows. A message that is sent before GST is due at GST + Δ, so the line slopes.
function bound({ Delta, GST }, x, y, high, end) {
  const start = Math.max(GST + Delta - high, 0);
  if (!Delta || start >= end) return [];
  const corners = [start, Math.min(GST, end), end].map((sent) => `${x(sent)},${y(Math.max(GST - sent, 0) + Delta)}`);
  const line = shape('polyline', { points: corners.join(' '), class: 'bound' });
  return GST < end ? [line, label(x(end), y(Delta) - 10, `Δ = ${duration(Delta)}`, 'end strong halo')] : [line];
}

function stabilization({ GST }, x, end) {
  if (!GST || GST >= end) return [];
  const words = `GST = ${duration(GST)}`;
  const fitsOnTheRight = GST < end * 0.7;
  const name = fitsOnTheRight ? label(x(GST) + 5, TOP + 8, words, 'strong halo') : label(x(GST) - 5, TOP + 8, words, 'end strong halo');
  return [segment(x(GST), 0, x(GST), HEIGHT, 'wire'), name];
}

function drawDelays(view, series, x, end) {
  const delays = series.flatMap((s) => view[s.name].Points.map((p) => p.Value));
  const high = HEADROOM * Math.max(view.Delta, ...delays);
  const y = scale(0, high, HEIGHT, TOP);
  const symbols = series.map((s) => {
    const d = view[s.name].Points.map((p) => `M${x(p.At)} ${s.onTop ? TOP / 2 : y(p.Value)}${s.path}`).join('');
    return shape('path', { d, class: s.name.toLowerCase() });
  });
  const unstable = shape('rect', { x: x(0), width: x(Math.min(view.GST, end)) - x(0), height: HEIGHT, class: 'unstable' });
  return [unstable, ...valueAxis(0, high, y, x(end), duration), ...symbols, ...bound(view, x, y, high, end), ...stabilization(view, x, end)];
}

export function timingView(run) {
  const { Timing: view, End } = run.Overview;
  const series = SERIES.filter((s) => view[s.name].Points);
  const draw = (x) => drawDelays(view, series, x, End);
  const plot = timeline({ name: 'Message delays over time. ' + view.Says, height: HEIGHT, period: () => [0, End], draw });
  const keys = series.map((s) => s.key);
  if (view.Delta) keys.push(view.GST ? '╍ the bound: earlier messages are due at GST + Δ' : '╍ the bound');
  if (view.Delays.Thinned) keys.push('Where messages are dense, the plot keeps the fastest and the slowest.');
  const main = [element('h2', {}, view.Model), plot.svg, key(keys.join('\u2003'))];
  // Delays are the subject of a failure detector. For other protocols, the plot must not push the diagram away from the network switch.
  const follows = run.Reading.Protocol !== 'detector';
  return { name: 'timing', main, aside: [], update: plot.update, follows };
}
