// Labels: text on the stage that never overlaps other text or a glyph. The most important come first; what finds no
// room is left out, and the details say it.

function newLabels(v) {
  const list = [], taken = [];
  return {
    list, taken,
    arrows: [], // the segments of the messages in view
    // add asks for text at (x, y). Options: align, weight, colour, alpha, priority, box (an outline; the text wraps, and grows
    // away from the height about), clamp (keep
    // inside the stage), within (leave it out if it is wider), or (other places to try: [x, y, align]), apart (leave it
    // out if the same text stands so near in time, on any lane), arrow (a segment along which to write it, if there is room),
    // contents (it says what a message carries, so it may repeat along each arrow).
    add(x, y, text, options) {
      if (text && x > v.gutter - 100 && x < v.w + 100) list.push(Object.assign({ places: [[x, y], ...(options.or || [])], text, priority: 0 }, options));
    },
    // reserve keeps text off a glyph.
    reserve(x, y, radius) { taken.push([x - radius, y - radius, x + radius, y + radius]); },
  };
}

// drawLabels writes them, up to the limit on labels, but for those above top. A label that does not fit tries its shorter forms.
function drawLabels(v, top) {
  const c = v.c, t = v.theme, { list, taken } = v.labels, { written } = v;
  const order = list.map((l, k) => ({ l, k })).sort((a, b) => b.l.priority - a.l.priority || a.k - b.k);
  c.textBaseline = 'middle';
  c.lineJoin = 'round';
  for (const { l } of order) {
    if (!v.full && !isTextbook(v) && written.length >= v.r.limits.labels) return;
    const [x, y] = l.places[0];
    const repeats = l.apart && written.some((o) => o.text === l.text && Math.abs(o.x - x) < l.apart);
    if (repeats && !l.contents) continue;
    c.font = `${l.weight || 400} 12px ${t.font}`;
    const forms = [l.text, ...(l.shorter || [])];
    for (const [n, form] of forms.entries()) {
      let text = form, width = c.measureText(text).width;
      const room = v.w - v.gutter - 24;
      if (l.box) {
        l.lines = wrapLines(c, text, room);
        width = Math.max(...l.lines.map((line) => c.measureText(line).width));
      }
      while (l.clamp && n === forms.length - 1 && width > room && text.length > 8) width = c.measureText(text = text.slice(0, text.length * 0.9 - 1) + '…').width;
      if (width > (l.within ?? Infinity) || (l.clamp && width > room)) continue;
      const inside = (b) => b[1] >= (l.strip ? 0 : top - 4) && b[3] <= v.h - AXIS + 3 && b[0] >= v.gutter - 11 && b[2] <= v.w;
      const boxes = l.places.map((place) => labelBox(v, l, place, width)).filter(inside);
      const clear = (b, obstacles) => !obstacles.some((o) => (!o.owner || o.owner !== l.owner) && b[0] < o[2] && b[2] > o[0] && b[1] < o[3] && b[3] > o[1]);
      const slanted = l.arrow && writeAlong(v, l, text, (b) => inside(b) && clear(b, taken));
      if (slanted) {
        taken.push(...slanted);
        written.push({ text, x, y, boxes: slanted });
        break;
      }
      if (repeats) break;
      const spaced = (b) => !l.arrow || written.every((o) => clear([b[0] - LABEL_GAP, b[1], b[2] + LABEL_GAP, b[3]], o.boxes));
      const box = boxes.find((b) => clear(b, taken) && spaced(b)) || ((l.must || l.box || l.owner) && boxes.find((b) => clear(b, written.flatMap((o) => o.boxes))));
      if (!box) continue;
      taken.push(box);
      written.push({ text, x, y, boxes: [box] });
      drawLabel(c, t, { ...l, text }, box);
      break;
    }
  }
}

const LABEL_GAP = 10; // pixels next to the label of a message, so that two labels do not read as one
const CALLOUT_LINES = 8;
const LINE = 15; // pixels

// wrapLines breaks a callout between words. It shortens only a word that is wider than a line, and what follows the last line.
function wrapLines(c, text, width) {
  const fits = (line) => c.measureText(line).width <= width;
  const lines = [];
  for (const word of text.split(' ')) {
    const longer = lines.at(-1) + ' ' + word;
    if (lines.length && (fits(longer) || lines.length === CALLOUT_LINES)) lines[lines.length - 1] = longer; else lines.push(word);
  }
  return lines.map((line) => {
    while (!fits(line) && line.length > 2) line = line.slice(0, -2) + '…';
    return line;
  });
}

function labelBox(v, l, [x, y, align = l.align], width) {
  const pad = l.box ? 8 : 3, half = l.box ? 12 + LINE * (l.lines.length - 1) / 2 : 7;
  if (l.box) y = Math.max(STRIP - 4 + half, y + Math.sign(y - l.about) * (half - 12));
  let left = align === 'left' ? x : align === 'right' ? x - width : x - width / 2;
  const centred = align !== 'left' && align !== 'right';
  if (l.clamp || (centred && x > v.gutter && x < v.w)) left = Math.max(v.gutter + pad, Math.min(left, v.w - width - pad - 4));
  return [left - pad, y - half, left + width + pad, y + half];
}

function drawLabel(c, t, l, box) {
  const left = box[0] + (l.box ? 8 : 3), y = (box[1] + box[3]) / 2;
  c.textAlign = 'left';
  c.globalAlpha = l.alpha ?? 1;
  if (l.box) {
    c.beginPath();
    c.roundRect(box[0], box[1], box[2] - box[0], box[3] - box[1], 5);
    c.fillStyle = t.bg;
    c.fill();
    c.strokeStyle = l.box;
    c.lineWidth = 1.5;
    c.stroke();
  } else if (l.opaque) { // a halo would let a line show between the numbers of a vector
    c.fillStyle = t.bg;
    c.fillRect(box[0] + 2, box[1], box[2] - box[0] - 4, box[3] - box[1]);
  } else {
    c.strokeStyle = l.halo || t.bg;
    c.lineWidth = 4;
    c.strokeText(l.text, left, y);
  }
  c.fillStyle = l.colour || t.ink;
  (l.lines ?? [l.text]).forEach((line, k, all) => c.fillText(line, left, y + LINE * (k - (all.length - 1) / 2)));
  c.globalAlpha = 1;
}

// labelMessage writes a message on its arrow, and the cause at the cross of a lost one.
function labelMessage(v, m, s, inKnot) {
  const faded = messageClass(v, m) === CONCURRENT || !matched(v, m);
  const alpha = faded ? 0.3 : 1;
  const chosen = v.sel !== NONE && (m.end === v.sel || m.send === v.sel);
  if (m.lost && v.shown[m.end]) {
    v.labels.add(s.x1 + 10, s.y1, v.r.causes[v.r.cause[m.end]].replace('dead', 'receiver down'),
      { align: 'left', weight: 600, colour: v.theme.lost, priority: 4.5, alpha, apart: 170, or: [[s.x1, s.y1 - 17, 'left'], [s.x1 - 10, s.y1, 'right'], [s.x1, s.y1 + 17, 'left'], [s.x1 + 10, s.y1 - 24, 'left']] });
  }
  if (isTextbook(v)) return; // the timestamp stands at the send
  if (faded || (inKnot && !chosen && !v.full) || Math.hypot(s.x1 - s.x0, s.y1 - s.y0) < 30) return;
  const along = (share) => [s.x0 + (s.x1 - s.x0) * share, s.y0 + (s.y1 - s.y0) * share];
  const name = messageWords(v.r, m), text = valueText(v.r, m.end !== NONE ? m.end : m.send);
  const unnamed = /^n\d+$/.test(name); // the first word of "n1: n0: attack" says nothing by itself
  const whole = text && text.length <= (chosen || v.full ? 44 : 24) && (chosen || v.full || unnamed || (v.visibleMessages.count <= 40 && !v.fold.bands.length && v.w > 700));
  const places = [0.5, 0.35, 0.65, 0.2, 0.8].map(along).flatMap(([x, y]) => [[x + 7, y, 'left'], [x - 7, y, 'right']]);
  if (isRefusal(v.r, m) && !chosen && !v.full) { // without its own label, a refusal would pass for one of the grants next to it
    v.labels.add(...places[0].slice(0, 2), name, { arrow: s, align: 'left', shorter: ['refused'], weight: 600, priority: 4.4, or: places.slice(1) });
    return;
  }
  v.labels.add(...places[0].slice(0, 2), whole ? shortTimes(text) : name,
    { arrow: s, contents: whole, align: 'left', shorter: whole && !unnamed ? [name] : [], priority: chosen ? 11 : 4 - (v.r.weight[m.send] ?? 0), alpha, apart: chosen ? 0 : 160, or: places.slice(1) });
}

// labelEvent writes beside its glyph what an event says that its shape does not.
function labelEvent(v, i, x, y) {
  const { r } = v, kind = r.kind[i], alpha = eventAlpha(v, i) < 0.5 ? 0.35 : 1;
  if (kind === CRASHED) labelCrash(v, i, x, y, alpha);
  if (kind === NOTE) v.labels.add(x + 9, y, shortTimes(valueText(r, i) || textOf(r, i)), { align: 'left', priority: v.scene.notable[i] ? 9 : 3.5, alpha, or: [[x - 9, y, 'right']] });
  if (kind === WALL_STEPPED) v.labels.add(x + 11, y, signedDuration(r.step[i]), { align: 'left', weight: 600, priority: 7, alpha, must: true, or: [[x - 11, y, 'right'], [x, y - 16, 'center']] });
  if (kind === WRITE_LOST) v.labels.add(x + 10, y, ['lost', 'kept', 'torn'][r.fate[i]] || '', { align: 'left', weight: 600, priority: 7, alpha, must: true, or: [[x - 10, y, 'right'], [x, y + 16, 'center']] });
  if (kind === CUSTOM && r.labels[i]) v.labels.add(x + 10, y, r.labels[i], { align: 'left', priority: 9.2, colour: v.theme.crash, strip: r.node[i] === NOBODY, alpha, or: [[x - 10, y, 'right']] });
  if (kind === PERSIST) v.labels.add(x + 8, y, textOf(r, i), { align: 'left', priority: 2, alpha, colour: v.theme.muted });
}

// labelCrash writes above a crash. If the restart is stacked with it, both share a label next to the restart, because the place above the
// crash may hold a third fault.
function labelCrash(v, i, x, y, alpha) {
  const node = v.r.node[i];
  const text = (shared(v, node) ? nodeName(node) + ' crashes' : 'crash') + (v.r.labels[i] ?? '');
  const look = { align: 'left', weight: 600, colour: v.theme.crash, priority: 9.2, alpha, must: true };
  const restart = v.scene.gaps.find((gap) => gap.start === i)?.end;
  if (v.stacked.get(restart)) {
    const [restartX, restartY] = eventPoint(v, restart);
    if (restartX - x < SYMBOL) {
      v.labels.add(restartX + 10, restartY, text + ', restart', { ...look, or: [[x - 10, restartY, 'right']] });
      return;
    }
  }
  v.labels.add(x + 4, y - 19, text, { ...look, or: [[x - 4, y - 19, 'right']] });
}
