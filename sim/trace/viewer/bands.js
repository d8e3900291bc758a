// Bands: routine messages, folded into one strip for each lane and period. routine.go decides which events are routine.
/* global NONE, SEND, NOTE, PERSIST, DROP, DELIVER, AXIS, xOf, laneY, eachVisible, nodeName, isTextbook, inTextbook, isInSummary */
// The other scripts of the viewer share this scope, and call these functions.
/* eslint no-unused-vars: ["error", { "varsIgnorePattern": "^(readRoutine|foldEvents|isDrawn|bandSentence|paintBands|bandAt)$" }] */

const NEWS = 0, STEADY = 1, REPEATED = 2;
const NO_BANDS = { from: REPEATED, bands: [], of: new Map() };
const BAND_TOP = 8, BAND_HEIGHT = 16; // pixels below the lane

// readRoutine adds the classification of events to the record.
function readRoutine(r, data) {
  Object.assign(r, { weight: Uint8Array.from(data.weight), names: data.names, limits: data.limits, hub: new Int32Array(r.n), period: new Int32Array(r.n) });
  for (let i = 0, k = 0; i < r.n; i++) if (r.kind[i] === SEND) [r.hub[i], r.period[i]] = data.band[k++];
}

// foldEvents sets v.fold to the folding that suits the view. Steady traffic is folded only while there is much of it in view.
function foldEvents(v) {
  const { r, scale } = v;
  let count = 0;
  eachVisible(v.visible, (i) => {
    const counted = r.kind[i] === SEND || r.kind[i] === NOTE || r.kind[i] === PERSIST;
    if (counted && r.weight[i] === STEADY && scale.u[i] >= v.u0 && scale.u[i] <= v.u1) count++;
  });
  const from = count > r.limits.busy * Math.min(1, v.w / 1000) ? STEADY : REPEATED;
  if (isTextbook(v) || (!v.full && (scale.told || v.isCloseUp?.()))) v.fold = NO_BANDS;
  else v.fold = v.full ? null : v.folds[from] ??= makeFold(v, from);
}

// makeFold groups the messages of at least the given weight into bands. of maps each folded Send to its band.
function makeFold(v, from) {
  const { r, scene } = v, all = new Map(), of = new Map();
  for (const m of scene.messages) {
    const i = m.send;
    if (i === NONE || r.weight[i] < from || !r.period[i] || m.copy || !v.shown[i]) continue;
    const key = v.laneOf[r.hub[i]] + ':' + r.period[i];
    if (!all.has(key)) all.set(key, { key, node: r.hub[i], messages: [], times: 0, sent: 0 });
    const band = all.get(key);
    band.messages.push(m);
    if (r.hub[i] !== r.from[i]) continue; // a reply
    if (r.time[i] !== r.time[band.last]) band.times++;
    band.first ??= i;
    band.last = i;
    band.sent++;
  }
  const bands = [...all.values()].filter((b) => (from === STEADY ? b.sent : b.times) >= r.limits.band);
  for (const band of bands) for (const m of band.messages) of.set(m.send, band);
  return { from, bands, of };
}

// bandOf returns the band that holds the message of event i, if any.
function bandOf(v, i) {
  return v.fold?.of.get(v.r.kind[i] === DELIVER || v.r.kind[i] === DROP ? v.r.link[i] : i);
}

// isDrawn reports whether event i is drawn by itself. The selected event and the matches of a search always are.
function isDrawn(v, i) {
  const { r, fold } = v;
  if (isTextbook(v)) return inTextbook(v, i) || i === v.sel;
  if (v.scale.told && !v.full) return isInSummary(r, i) || i === v.sel || Boolean(v.matches?.[i]);
  if (!fold || r.weight[i] === NEWS || r.weight[i] < fold.from || i === v.sel || v.matches?.[i]) return true;
  if (r.kind[i] !== SEND && r.kind[i] !== DELIVER && r.kind[i] !== DROP) return false;
  const band = bandOf(v, i), internal = r.period[r.kind[i] === SEND ? i : r.link[i]] === 0;
  return band ? isOpen(v, band) : !internal;
}

const isOpen = (v, band) => v.opened.has(band.key) || (v.sel !== NONE && bandOf(v, v.sel) === band);

function bandBox(v, band) {
  const left = xOf(v, v.scale.u[band.first]), right = Math.max(xOf(v, v.scale.u[band.last]), left + 8);
  return { left: Math.max(left, v.gutter - 12), right: Math.min(right, v.w + 4), top: laneY(v, band.node) + BAND_TOP };
}

// countBand counts the messages of a band that were sent in view.
function countBand(v, band) {
  const { r } = v, { u } = v.scale, count = { sent: 0, lost: 0, replies: 0, lostReplies: 0, kinds: new Map(), to: new Set() };
  for (const m of band.messages) {
    const i = m.send, lost = m.lost && v.shown[m.end] ? 1 : 0;
    if (u[i] < v.u0 || u[i] > v.u1) continue;
    if (r.hub[i] !== r.from[i]) {
      count.replies++;
      count.lostReplies += lost;
      continue;
    }
    const kind = r.strings[r.names[r.value[i]][1]];
    count.sent++;
    count.lost += lost;
    count.kinds.set(kind, (count.kinds.get(kind) ?? 0) + 1);
    count.to.add(r.to[i]);
  }
  return count;
}

// bandWords returns the labels for the count of a band, longest first.
function bandWords(count) {
  if (!count.sent) return ['none sent in view'];
  const kinds = [...count.kinds].sort((a, b) => b[1] - a[1]).map(([kind, n]) => `${n} × ${kind}`);
  const replies = count.lostReplies === 1 ? 'reply' : 'replies';
  const lost = (count.lost ? `, ${count.lost === count.sent ? 'all' : count.lost} lost` : '') + (count.lostReplies ? `, ${count.lostReplies} ${replies} lost` : '');
  return [kinds.slice(0, 3).join(', ') + (kinds.length > 3 ? ' and more' : '') + lost, `${count.sent} messages${lost}`, `${count.sent} sent${lost}`,
    count.lost ? `${count.lost} lost` : `${count.sent} ×`];
}

function bandSentence(v, band) {
  const count = countBand(v, band), to = [...count.to].sort((a, b) => a - b).map(nodeName), replies = count.replies ? ` Replies: ${count.replies}.` : '';
  const receivers = to.length > 8 ? to.length + ' nodes' : to.join(', ');
  return `${bandWords(count)[0]}.${receivers && ` Sent to ${receivers}.`}${replies} Click or press b to ${isOpen(v, band) ? 'collapse' : 'expand'}.`;
}

// paintBands draws each band below its sender's lane. A band that lost most of its messages has the color of loss, and an expanded band
// is only an outline.
function paintBands(v) {
  const { c, theme: t } = v;
  for (const band of v.fold?.bands ?? []) {
    const { left, right, top } = bandBox(v, band);
    if (right <= left || top < 0 || top > v.h - AXIS) continue;
    const count = countBand(v, band), lossy = 2 * count.lost > count.sent;
    c.beginPath();
    c.roundRect(left, top, right - left, BAND_HEIGHT, 4);
    c.fillStyle = lossy ? t.lostBand : t.routine;
    if (!isOpen(v, band)) c.fill();
    c.strokeStyle = lossy ? t.lost : t.lane;
    c.lineWidth = 1;
    c.stroke();
    const [text, ...shorter] = bandWords(count), y = top + BAND_HEIGHT / 2, from = Math.max(left, v.gutter), to = Math.min(right, v.w);
    v.labels.add((from + to) / 2, y, text, {
      shorter, within: to - from + 4, or: [[from + 6, y, 'left'], [to - 6, y, 'right']], priority: (lossy ? 7.6 : 7.2) + (to - from) / v.w / 4,
      colour: lossy ? t.lost : t.ink, halo: isOpen(v, band) ? t.bg : c.fillStyle, weight: lossy ? 600 : 400, owner: band,
    });
    v.labels.taken.push(Object.assign([left, top + 2, right, top + BAND_HEIGHT - 2], { owner: band }));
  }
}

// bandAt returns the band at a point of the stage, if any.
function bandAt(v, x, y) {
  return v.fold?.bands.find((band) => {
    const { left, right, top } = bandBox(v, band);
    return x >= left - 2 && x <= right + 2 && y >= top - 1 && y <= top + BAND_HEIGHT + 7;
  });
}
