// Slanted labels: the text of a message along its arrow, so that it is clear which of several arrows it belongs to.
/* global drawLabel */
// The other scripts of the viewer share this scope, and call this function.
/* eslint no-unused-vars: ["error", { "varsIgnorePattern": "^writeAlong$" }] */

const STEEPEST = 65 * Math.PI / 180; // steeper text is hard to read
const MOST_SLANTED = 60; // arrows in view; among more, hardly any label has room
const LIFT = 9; // pixels from an arrow to the middle of its text
const HALF_LETTER = 5; // pixels
const SLANTED_SHARES = [0.5, 0.4, 0.6, 0.3, 0.7, 0.25, 0.75, 0.2, 0.8]; // of an arrow's length

// slantedPlaces lists the places for a text along an arrow. A row of small boxes stands for the rotated rectangle.
function slantedPlaces({ x0, y0, x1, y1 }, width) {
  const angle = Math.atan2(y1 - y0, x1 - x0);
  if (Math.abs(angle) > STEEPEST) return [];
  const length = Math.hypot(x1 - x0, y1 - y0);
  const point = (along, lift) => [
    x0 + along * Math.cos(angle) + lift * Math.sin(angle),
    y0 + along * Math.sin(angle) - lift * Math.cos(angle),
  ];
  const shares = SLANTED_SHARES.filter((share) => Math.min(share, 1 - share) * length >= width / 2);
  return [LIFT, -LIFT].flatMap((lift) => shares.map((share) => {
    const letters = [];
    for (let along = -width / 2 + HALF_LETTER / 2; along < width / 2; along += HALF_LETTER) {
      letters.push(point(share * length + along, lift));
    }
    const boxes = letters.map(([x, y]) => [x - HALF_LETTER, y - HALF_LETTER, x + HALF_LETTER, y + HALF_LETTER]);
    return { middle: point(share * length, lift), angle, letters, boxes };
  }));
}

function touchesArrow([x, y], { x0, y0, x1, y1 }) {
  const dx = x1 - x0;
  const dy = y1 - y0;
  const share = Math.min(Math.max(((x - x0) * dx + (y - y0) * dy) / (dx * dx + dy * dy), 0), 1);
  return Math.hypot(x0 + share * dx - x, y0 + share * dy - y) < HALF_LETTER;
}

// writeAlong writes a text along the label's arrow, where it covers the least of other arrows.
// It returns the boxes that the text takes, or undefined if isFree accepts no place.
function writeAlong(v, label, text, isFree) {
  const { c, labels: { arrows } } = v;
  if (arrows.length > MOST_SLANTED) return undefined;
  const { width } = c.measureText(text);
  const places = slantedPlaces(label.arrow, width).filter((place) => place.boxes.every(isFree));
  if (!places.length) return undefined;
  const covered = places.map((place) => place.letters.filter((letter) => arrows.some((arrow) => touchesArrow(letter, arrow))).length);
  const best = places[covered.indexOf(Math.min(...covered))];
  c.save();
  c.translate(...best.middle);
  c.rotate(best.angle);
  const half = width / 2 + 3; // with the padding of a label
  drawLabel(c, v.theme, { ...label, text }, [-half, -HALF_LETTER, half, HALF_LETTER]);
  c.restore();
  return best.boxes;
}
