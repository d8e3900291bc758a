// Holds: messages that wait in the network, and the bars of the holds and blocks above the lanes. See hold.go and svg_holds.go.
/* global NONE, HELD, RELEASED, CUSTOM, xOf, laneY, laneU, laneStart, laneEnd, nodeName, disc, hollow */
// The other scripts of the viewer share this scope, and call these functions.
/* eslint no-unused-vars: ["error", { "varsIgnorePattern": "^(isFilter|addHolds|holdPoint|releasedSegment|paintWaits|paintFilters|isFilterEvent|holdLegend)$" }] */

const WAIT_LEVELS = [0.38, 0.54, 0.7]; // where a wait can run, as fractions of the gap from its sender's lane
const WAIT_LEAD = 6; // pixels that a message moves to the right on its way to the line where it waits
const WAIT_DOTS = [0.1, 5];
const FILTER_TOP = 44; // pixels above the first row of holds and blocks
const FILTER_STEP = 20;
const MAX_FILTER_ROWS = 6;

const isFilter = (ail) => ail.type === 'hold' || ail.type === 'block';

// messageKey names the message of an event. The link to its send would not do, since the send may be missing from the record.
const messageKey = (r, i) => `${r.from[i]} ${r.to[i]} ${r.k[i]}`;

// addHolds adds to the scene:
//   waits         the lines on which messages wait, one for the messages of a link that are released together;
//   waitOf        a function: the wait of an event's message, if it was held;
//   filters       the holds and blocks, each with its row;
//   filterHeight  the pixels that those rows take.
function addHolds(r, s) {
  const lines = new Map();
  const byMessage = new Map();
  for (const [key, { held, released }] of detentions(r)) {
    const line = `${r.from[held]} ${r.to[held]} ${released === NONE ? '' : r.time[released]}`;
    if (!lines.has(line)) lines.set(line, { from: r.from[held], to: r.to[held], start: held, end: released, held: [] });
    lines.get(line).held.push(held);
    byMessage.set(key, lines.get(line));
  }
  s.waits = [...lines.values()];
  s.waitOf = (i) => byMessage.size ? byMessage.get(messageKey(r, i)) : undefined;
  // Waits from both sides of a gap between lanes share its levels.
  const gapOf = (w) => w.to > w.from ? w.from : w.from - 1;
  for (const gap of new Set(s.waits.map(gapOf))) assignRows(s.waits.filter((w) => gapOf(w) === gap), WAIT_LEVELS.length);
  s.filters = r.ails.filter(isFilter).map((ail) => ({ ...ail }));
  s.filterHeight = FILTER_STEP * assignRows(s.filters, MAX_FILTER_ROWS);
}

// detentions maps each held message to its first Held event and its final Released event, or NONE. If the record starts while
// the message is held, its first event is a release.
function detentions(r) {
  const all = new Map();
  for (let i = 0; i < r.n; i++) {
    if (r.kind[i] !== HELD && r.kind[i] !== RELEASED) continue;
    const key = messageKey(r, i);
    if (!all.has(key)) all.set(key, { held: i });
    all.get(key).released = r.kind[i] === RELEASED ? i : NONE;
  }
  return all;
}

// assignRows gives each span the first free row, or else the row that is free soonest. It returns the number of rows.
function assignRows(spans, most) {
  const ends = [];
  for (const span of spans) {
    span.row = ends.findIndex((end) => end < span.start);
    if (span.row < 0) span.row = ends.length < most ? ends.length : ends.indexOf(Math.min(...ends));
    ends[span.row] = Math.max(ends[span.row] ?? 0, span.end === NONE ? Infinity : span.end);
  }
  return ends.length;
}

function waitY(v, wait) {
  const level = WAIT_LEVELS[wait.row];
  return laneY(v, wait.from) + v.gap * (wait.to > wait.from ? level : level - 1);
}

const isReleased = (v, wait) => wait.end !== NONE && v.shown[wait.end];
const senderX = (v, wait, i) => xOf(v, laneU(v, wait.from, i));
const waitEndX = (v, wait) => isReleased(v, wait) ? senderX(v, wait, wait.end) : laneEnd(v) - 5;

// holdPoint returns where a Held or Released event stands on its wait.
function holdPoint(v, i) {
  const wait = v.scene.waitOf(i);
  const lead = v.r.kind[i] === HELD ? WAIT_LEAD : 0;
  return [Math.min(senderX(v, wait, i) + lead, waitEndX(v, wait)), waitY(v, wait)];
}

// releasedSegment is like segment, for the arrow on which a held message goes on. The arrow has no length before the release.
function releasedSegment(v, m, wait, diesAt) {
  const x0 = waitEndX(v, wait);
  const y0 = waitY(v, wait);
  const way = laneY(v, wait.to) - y0;
  if (!isReleased(v, wait)) return { x0, y0, x1: x0, y1: y0, whole: false };
  if (m.end === NONE || !v.shown[m.end]) return { x0, y0, x1: x0 + 26, y1: y0 + way * 0.3, whole: false };
  if (m.lost) {
    const dies = xOf(v, v.scale.place(wait.to, v.r.at[m.end]));
    return { x0, y0, x1: Math.max(dies, x0 + 18), y1: y0 + way * diesAt, whole: true };
  }
  return { x0, y0, x1: xOf(v, v.scale.u[m.end]), y1: y0 + way, whole: true };
}

// paintWaits draws held messages from their senders to their release. A wait that has no release ends in an open circle.
function paintWaits(v) {
  const { r, c, theme: t } = v;
  for (const wait of v.scene.waits) {
    if (!v.shown[wait.start]) continue;
    const [caught, y] = holdPoint(v, wait.start);
    const left = Math.max(r.kind[wait.start] === HELD ? caught : -Infinity, laneStart(v));
    const right = Math.min(waitEndX(v, wait), v.w + 30);
    if (right < v.gutter || left > v.w) continue;
    const held = wait.held.filter((i) => v.shown[i]);
    c.globalAlpha = v.cls ? 0.45 : 1;
    c.strokeStyle = t.message;
    c.lineWidth = 1;
    c.beginPath();
    for (const i of held.filter((i) => r.kind[i] === HELD && i >= r.head.first)) {
      c.moveTo(senderX(v, wait, i), laneY(v, wait.from));
      c.lineTo(...holdPoint(v, i));
    }
    c.stroke();
    waitLine(c, t, left, right, y, isReleased(v, wait));
    labelWait(v, wait, held, left, Math.min(right, v.w), y);
  }
  c.globalAlpha = 1;
}

function waitLine(c, t, left, right, y, released) {
  c.strokeStyle = c.fillStyle = t.crash;
  c.lineWidth = 2;
  c.lineCap = 'round';
  c.setLineDash(WAIT_DOTS);
  c.beginPath();
  c.moveTo(left, y);
  c.lineTo(right, y);
  c.stroke();
  c.setLineDash([]);
  c.lineCap = 'butt';
  c.lineWidth = 1.4;
  disc(c, right, y, released ? 2.5 : 3.5);
  if (released) c.fill(); else hollow(c);
}

function labelWait(v, wait, held, left, right, y) {
  const { r } = v;
  const types = new Set(held.map((i) => r.strings[r.names[r.value[i]][0]]));
  const count = held.length > 1 ? `${held.length} × ` : '';
  const what = types.size > 1 ? `${held.length} messages` : count + [...types][0];
  const along = (share) => [left + (right - left) * share, y];
  v.labels.add(...along(0.5), `${what} to ${nodeName(wait.to)} held`,
    { colour: v.theme.crash, priority: 4.6, within: right - left - 12, shorter: ['held'], or: [0.7, 0.3, 0.85].map(along) });
}

// isFilterEvent reports whether an event starts or ends a hold or a block, so that its bar stands for it.
const isFilterEvent = (v, i) => v.r.kind[i] === CUSTOM && v.scene.filters.some((f) => f.start === i || f.end === i);

// paintFilters draws each hold and block as a labeled bar above the lanes.
function paintFilters(v) {
  const { r, c, theme: t } = v;
  for (const f of v.scene.filters) {
    if (!v.shown[f.start]) continue;
    const healed = f.end !== NONE && v.shown[f.end];
    const start = xOf(v, v.scale.u[f.start]);
    const end = healed ? xOf(v, v.scale.u[f.end]) : laneEnd(v);
    if (end < v.gutter || start > v.w) continue;
    const y = FILTER_TOP + FILTER_STEP * f.row;
    const left = Math.max(start, laneStart(v));
    const colour = f.type === 'block' ? t.lost : t.crash;
    c.strokeStyle = colour;
    filterBar(c, left, Math.min(end, v.w + 30), y, [left === start, healed]);
    v.labels.add(left + 5, y - 9, r.labels[f.start], { align: 'left', priority: 9.2, colour, strip: true, clamp: true, shorter: [f.type] });
  }
}

function filterBar(c, left, right, y, [starts, ends]) {
  c.lineWidth = 1.4;
  c.beginPath();
  c.moveTo(left, y);
  c.lineTo(right, y);
  for (const x of [...(starts ? [left] : []), ...(ends ? [right] : [])]) {
    c.moveTo(x, y - 4);
    c.lineTo(x, y + 4);
  }
  c.stroke();
}

// holdLegend returns entries for legendEntries.
function holdLegend(v) {
  const { scene, theme: t } = v;
  const bar = (colour) => (c) => {
    c.strokeStyle = colour;
    filterBar(c, 4, 36, 11, [true, true]);
  };
  return [
    ['held in the network, then released', scene.waits.some((w) => w.end !== NONE), (c) => waitLine(c, t, 4, 34, 11, true)],
    ['still held', scene.waits.some((w) => w.end === NONE), (c) => waitLine(c, t, 4, 34, 11, false)],
    ['a hold delays these messages', scene.filters.some((f) => f.type === 'hold'), bar(t.crash)],
    ['a block drops these messages', scene.filters.some((f) => f.type === 'block'), bar(t.lost)],
  ];
}
