// The textbook style of a given execution: lines, dots, arrows, and a timestamp at every event. "Show all" turns it off.
/* global NONE, NOTE, SEND, DELIVER, isFault, valueType, valueText, nodeName, disc, glyphColour, eventAlpha, xOf, laneY */
// The other scripts of the viewer share this scope, and call these functions.
/* eslint no-unused-vars: ["error", { "varsIgnorePattern": "^(hasGiven|isStop|inTextbook|givenSentence|paintGiven|paintGivenCut)$" }] */

const STAMPED = 'given.Stamped'; // the type of the note that reports an event; see internal/exercise/given
const GIVEN_CUT = 'given.Cut'; // the type of the note that marks where a cut crosses a lane

const hasGiven = (data) => data.values.some(([type]) => data.strings[type] === STAMPED);
const isGiven = (r, i) => r.kind[i] === NOTE && valueType(r, i) === STAMPED;
const isTextbook = (v) => v.r.given && !v.full;

// isStop reports whether a step or a click can select event i. One dot stands for several records, of which only the note counts.
const isStop = (v, i) => !isTextbook(v) || isGiven(v.r, i) || isFault(v.r.kind[i]);

// inTextbook reports whether the style draws event i, as a dot, an arrow or a fault.
const inTextbook = (v, i) => isStop(v, i) || v.r.kind[i] === SEND || v.r.kind[i] === DELIVER;

// givenMessage returns the Deliver of a given event, or else its first Send, or NONE.
function givenMessage(r, scene, i) {
  const handler = scene.handler[i];
  if (handler === NONE || r.kind[handler] === DELIVER) return handler;
  return scene.effects(handler).find((j) => r.kind[j] === SEND) ?? NONE;
}

// cutCrossing returns the x position at which the cut crosses a node's lane, or null if it does not.
function cutCrossing(v, node) {
  const { r } = v;
  const note = r.kind.findIndex((kind, i) => kind === NOTE && r.node[i] === node && valueType(r, i) === GIVEN_CUT);
  if (note < 0) return null;
  const next = r.node.findIndex((at, i) => i > note && at === node && isGiven(r, i));
  const x = xOf(v, v.scale.u[note]);
  const nextX = next < 0 ? v.w : xOf(v, v.scale.u[next]);
  // An event at time 0 has the position of a cut that precedes it.
  if (nextX === x) return x - 7;
  return x + Math.min(44, Math.abs(nextX - x) / 2);
}

// paintGivenCut draws the cut of a given execution as a dashed line.
function paintGivenCut(v) {
  const { r, c } = v;
  if (!r.given) return;
  const crossings = Array.from({ length: r.nodes }, (_, node) => cutCrossing(v, node));
  if (crossings.includes(null)) return;
  const overhang = Math.min(38, v.gap / 2);
  const top = laneY(v, 0) - overhang;
  c.save();
  c.strokeStyle = v.theme.ink;
  c.lineWidth = 1.5;
  c.setLineDash([7, 5]);
  c.beginPath();
  c.moveTo(crossings[0], top);
  crossings.forEach((x, node) => c.lineTo(x, laneY(v, node)));
  c.lineTo(crossings.at(-1), laneY(v, r.nodes - 1) + overhang);
  c.stroke();
  c.restore();
  v.labels.add(crossings[0], top - 8, 'cut', { priority: 9 });
}

function givenSentence(r, scene, i) {
  const [label, stamp] = valueText(r, i).split(': ');
  const m = givenMessage(r, scene, i);
  let verb = 'has a local event';
  if (m !== NONE) verb = r.kind[m] === SEND ? `sends to ${nodeName(r.to[m])}` : `receives from ${nodeName(r.from[m])}`;
  return `${nodeName(r.node[i])} ${verb}: ${label}${stamp ? ', with timestamp ' + stamp : ''}`;
}

// paintGiven draws the dot of an event. Its label prefers the side of the lane that its arrow does not use.
function paintGiven(v, i, x, y) {
  const { r, c } = v;
  c.globalAlpha = Math.max(eventAlpha(v, i), 0.4);
  c.fillStyle = glyphColour(v, i);
  disc(c, x, y, 4.5);
  c.fill();
  v.labels.reserve(x, y, 5);
  const m = givenMessage(r, v.scene, i);
  const arrowAbove = m === NONE ? r.node[i] === r.nodes - 1 : Math.min(r.from[m], r.to[m]) < r.node[i];
  const side = arrowAbove ? 1 : -1;
  const [first, ...or] = [14, -14, 29, -29].map((distance) => [x, y + side * distance]);
  v.labels.add(...first, valueText(r, i), { weight: 600, priority: 9.8, must: true, opaque: true, or });
}
