// The clock view: the error of each wall clock over time, and a message that seems to arrive before it was sent.

import { button, element } from './dom.js';
import { goTo } from './player.js';
import { duration, label, scale, segment, shape, signed, timeline, valueAxis } from './plot.js';
import { session } from './session.js';

const HEIGHT = 140;
const LINE_HEIGHT = 13;
const COLORS = 5;
const MOST_CLOCKS = 9;

// readTable returns the names of the lines to draw, and their points in nanoseconds. Many clocks are reduced to their extremes.
function readTable(csv, nodes) {
  const crowded = nodes > MOST_CLOCKS;
  const points = csv.trim().split('\n').slice(1).map((row) => {
    const [seconds, ...milliseconds] = row.split(',').map(Number);
    const [skew, lowest, highest, ...each] = milliseconds.map((ms) => ms * 1e6);
    return { at: Math.round(seconds * 1e9), skew, errors: crowded ? [lowest, highest] : each };
  });
  const names = crowded ? ['min', 'max'] : points[0].errors.map((_, id) => 'n' + id);
  return { names, points };
}

// spread moves labels apart until they do not overlap, and keeps them inside the plot.
function spread(labels) {
  labels.sort((a, b) => a.y - b.y);
  let free = 0;
  labels.forEach((l, i) => {
    const roomBelow = (labels.length - i - 0.5) * LINE_HEIGHT;
    l.y = Math.min(Math.max(l.y, free), HEIGHT - roomBelow);
    free = l.y + LINE_HEIGHT;
  });
  return labels;
}

function drawErrors(names, points, x, end) {
  const errors = points.flatMap((p) => p.errors);
  const low = Math.min(0, ...errors);
  const high = Math.max(0, ...errors);
  const y = scale(low, high, HEIGHT - 8, 8);
  const clocks = points.at(-1).errors.map((error, id) => ({ id, y: y(error), color: `series-${id % COLORS}` }));
  return [
    ...valueAxis(low, high, y, x(end), signed),
    ...spread(clocks).map((clock) => shape('g', { class: 'clock ' + clock.color },
      shape('polyline', { points: points.map((p) => `${x(p.at)},${y(p.errors[clock.id])}`).join(' ') }),
      label(x(end) + 5, clock.y, names[clock.id], 'strong'))),
  ];
}

// readingAt interpolates between the two samples around a time.
function readingAt(points, now) {
  const i = Math.max(points.findLastIndex((p) => p.at <= now), 0);
  const before = points[i];
  const after = points[i + 1] ?? before;
  const between = (a, b) => scale(before.at, after.at, a, b)(now);
  return { skew: between(before.skew, after.skew), errors: before.errors.map((error, id) => between(error, after.errors[id])) };
}

// timestamp formats a clock's reading with enough decimals to show a difference of `gap` nanoseconds.
function timestamp(ns, gap) {
  const decimals = Math.min(Math.max(Math.ceil(Math.log10(1e9 / gap)) + 2, 0), 9);
  return (ns / 1e9).toFixed(decimals) + 's';
}

// misordered sketches a message between two lanes, with its ends in the order of their timestamps.
function misordered(m) {
  const early = m.SentWall - m.ArrivedWall;
  const delay = m.Arrived - m.Sent;
  const sent = `sent at ${timestamp(m.SentWall, early)} by n${m.From}’s clock`;
  const received = `received at ${timestamp(m.ArrivedWall, early)} by n${m.To}’s clock`;
  const sketch = shape('svg', { width: 340, height: 80, role: 'img', 'aria-label': `A message ${sent}, and ${received}` },
    label(340, 9, sent, 'end'),
    label(0, 22, 'n' + m.From, 'strong'),
    segment(30, 22, 340, 22, 'wire'),
    shape('path', { d: 'M240 22L130 58m8 -8l-8 8l11 2', class: 'backward' }),
    label(0, 58, 'n' + m.To, 'strong'),
    segment(30, 58, 340, 58, 'wire'),
    label(30, 72, received));
  return [
    element('h2', {}, `Received ${duration(early, 3)} before it was sent?`),
    sketch,
    element('p', {}, `The message really took ${duration(delay, 3)}, but n${m.To}’s clock was ${duration(early + delay, 3)} behind n${m.From}’s.`),
    button('Go to this message', () => goTo(m.Arrived)),
  ];
}

export function clocksView(run, stage) {
  const { Clocks: view, End } = run.Overview;
  const { names, points } = readTable(view.Table, run.Stage.head.nodes);
  const end = view.Until ?? End;
  const shown = view.Until ? [...points.filter((p) => p.at < end), { at: end, ...readingAt(points, end) }] : points;
  const draw = (x) => drawErrors(names, shown, x, end);
  const plot = timeline({ name: 'Clock error over time. ' + view.Says, height: HEIGHT, margin: 36, period: () => [0, end], draw });
  const reading = element('p', { class: 'reading' });
  const main = [element('h2', {}, 'Clock error: wall clock minus true time'), plot.svg, reading];
  if (view.Incidental) main.push(element('p', {}, view.Says));

  function update() {
    plot.update();
    const now = Math.min(session.now, End);
    const { skew, errors } = readingAt(points, now);
    const each = errors.map((error, id) => `${names[id]}\u00a0${signed(error)}`).join(', ');
    reading.textContent = `At ${stage.clock(now)}, the skew is ${duration(skew, 3)}: ${each}.`;
  }
  return { name: 'clocks', main, aside: view.Worst ? misordered(view.Worst) : [], update, folded: view.Incidental };
}
