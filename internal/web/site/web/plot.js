// Parts that the overview's plots share: SVG shapes, axes, and a timeline with the cursor.

import { element } from './dom.js';
import { goTo, player } from './player.js';
import { session } from './session.js';

export const AXIS_HEIGHT = 20;
export const LEFT = 68; // room for the labels of values and lanes

const TICK_SPACING = 80; // the least distance between the labels of a time axis
const HOUR = 3600e9;
const DAY = 24 * HOUR;

export function shape(tag, attributes, ...children) {
  const e = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, value);
  e.append(...children);
  return e;
}

export const label = (x, y, words, style = '') => shape('text', { x, y, class: style }, words);
export const segment = (x1, y1, x2, y2, style) => shape('line', { x1, y1, x2, y2, class: style });
export const key = (...words) => element('p', { class: 'key' }, ...words);

// duration formats nanoseconds in the diagram's units.
export function duration(ns, digits = 4) {
  if (ns === 0) return '0';
  const rounded = Math.abs(ns) < HOUR ? Number(ns.toPrecision(digits)) : ns;
  return (ns < 0 ? '−' : '') + player.stages[0].clock(Math.round(Math.abs(rounded)));
}

export const signed = (ns) => (ns > 0 ? '+' : '') + duration(ns, 3);

// scale returns the linear function that maps low to start and high to stop.
export const scale = (low, high, start, stop) => (value) => start + (stop - start) * (value - low) / (high - low || 1);

// ticks returns round times in a range, which divide it into at most `count` parts.
function ticks(low, high, count) {
  const unit = [DAY, HOUR].find((u) => high > 2 * u) ?? 1;
  const least = Math.max((high - low) / Math.max(count, 1), 1) / unit;
  const power = 10 ** Math.floor(Math.log10(least));
  const step = unit * power * [1, 2, 5, 10].find((factor) => factor * power >= least);
  const first = Math.ceil(low / step);
  return Array.from({ length: Math.floor(high / step) - first + 1 }, (_, i) => (first + i) * step);
}

// valueAxis draws labeled grid lines up to the position `right`.
export function valueAxis(low, high, y, right, format) {
  return ticks(low, high, 7).flatMap((value) => [
    segment(LEFT, y(value), right, y(value), value === 0 ? 'wire' : 'grid'),
    label(LEFT - 6, y(value), format(value), 'end muted'),
  ]);
}

// timeline returns a plot over true time, in which a click moves the cursor. period() gives the times to show, and
// draw(x, from, to) the shapes, where x maps a time to a position. One unit is one pixel, so that text stays readable on a phone.
export function timeline({ name, height, margin = 20, period, draw }) {
  const svg = shape('svg', { class: 'timeline', height: height + AXIS_HEIGHT, role: 'img', 'aria-label': name });
  const cursor = segment(0, 0, 0, height, 'cursor');
  let drawnFor;

  function update() {
    const right = svg.clientWidth - margin;
    if (right <= LEFT) return; // the plot is hidden
    const [from, to] = period();
    const x = scale(from, to, LEFT, right);
    const layout = [from, to, right].join();
    if (layout !== drawnFor) {
      drawnFor = layout;
      const axis = ticks(from, to, Math.max((right - LEFT) / TICK_SPACING, 4)).flatMap((time) => [
        segment(x(time), height, x(time), height + 4, 'wire'),
        label(x(time), height + 12, duration(time), 'middle muted'),
      ]);
      svg.replaceChildren(...axis, ...draw(x, from, to), cursor);
    }
    cursor.setAttribute('transform', `translate(${x(session.now)})`);
    cursor.style.display = session.now < from || session.now > to ? 'none' : '';
  }

  svg.onclick = (e) => {
    const timeAt = scale(LEFT, svg.clientWidth - margin, ...period());
    goTo(timeAt(e.clientX - svg.getBoundingClientRect().left));
  };
  return { svg, update };
}
