// Events: their glyphs, on the lanes and above them, and what points some of them out.

// inStrip tells the events of the whole system: on no lane, and no lost or held message.
const inStrip = (r, i) => r.node[i] === NOBODY && !isMessage(r.kind[i]);

// paintStrip draws over the lanes what happens to the whole system.
function paintStrip(v) {
  const { r, c, theme: t } = v;
  c.save();
  c.beginPath();
  c.rect(v.gutter - 8, 0, v.w - v.gutter + 8, STRIP);
  c.clip();
  for (const { from, to, words, shorter } of v.cutLabels) {
    const middle = (from + to) / 2, or = [[from, 12, 'left'], [to, 12, 'right'], [middle, 26], [from, 26, 'left'], [to, 26, 'right']];
    v.labels.add(middle, 12, words, { priority: 9.5, clamp: true, or, strip: true, shorter, weight: 600, colour: t.cutLine });
  }
  paintFilters(v);
  eachVisible(v.visible, (i) => {
    if (!v.shown[i] || !inStrip(r, i) || (isFilterEvent(v, i) && i !== v.sel)) return;
    const [x, y] = eventPoint(v, i);
    c.globalAlpha = eventAlpha(v, i);
    c.strokeStyle = c.fillStyle = t.ink;
    c.lineWidth = 1.8;
    glyphs[r.kind[i]](c, x, y);
    v.labels.reserve(x, y, 6);
    if (r.kind[i] === CUSTOM) labelEvent(v, i, x, y);
    if (i === v.sel) ring(c, [x, y], 9, t.focus, 3);
  });
  c.globalAlpha = 1;
  c.restore();
}

// paintEvents draws the glyphs: the effects of a handler first, so that it stands on them, and what is notable last.
function paintEvents(v) {
  const { r, c, theme: t } = v, dense = crowded(v), late = [];
  const dots = [0, 1, 2, 3].map(() => new Path2D()); // of each class: the plain events, where there are many
  const dot = (i) => {
    const x = xOf(v, v.scale.u[i]);
    if (x < v.gutter - 4 || x > v.w + 4 || (v.matches && !v.matches[i])) return;
    dots[v.cls ? v.cls[i] : SELF].rect(x - 1.5, laneY(v, r.node[i]) - 3, 3, 6);
  };
  const many = v.visible.count > 2 * ALL_LABELS;
  const draw = (i) => {
    const kind = r.kind[i], [x, y] = eventPoint(v, i);
    if (x < v.gutter - 20 || x > v.w + 20 || y < -20 || y > v.h - AXIS + 20) return;
    if (isTextbook(v) && !isFault(kind)) {
      if (isGiven(r, i)) paintGiven(v, i, x, y);
      return;
    }
    if (kind === BADGE && (v.fold || !v.scene.notable[i] || (!many && hidesHandler(v, i)))) return; // the lane shows the role
    if (kind === INIT && r.kind[i - 1] === RECOVERED && v.shown[i - 1]) return; // the restart's symbol stands for both
    c.globalAlpha = eventAlpha(v, i);
    c.strokeStyle = c.fillStyle = glyphColour(v, i);
    c.lineWidth = isFault(kind) ? 2 : 1.5;
    glyphs[kind]?.(c, x, y);
    if (v.visible.count > ALL_LABELS) return;
    v.labels.reserve(x, y, kind === CRASHED ? 7 : 5);
    labelEvent(v, i, x, y);
  };
  eachVisible(v.visible, (i) => {
    if (!v.shown[i] || inStrip(r, i)) return;
    if (v.scene.notable[i]) late.push(i);
    else if (many && !dense) dot(i);
    else if (!dense) {
      if (isHandler(r.kind[i])) late.push(i);
      else draw(i);
    }
  });
  dots.forEach((path, cls) => {
    c.globalAlpha = v.cls ? OPACITY[cls] : 1;
    c.fillStyle = classColour(v, cls);
    c.fill(path);
  });
  late.sort((a, b) => isFault(r.kind[a]) - isFault(r.kind[b])); // no other symbol may hide a fault
  late.forEach(draw);
  c.globalAlpha = 1;
  if (!dense) paintClocks(v, t);
}

// hidesHandler reports whether the glyph of a change of role would stand on that of the handler that changed it.
function hidesHandler(v, i) {
  const h = v.scene.handler[i];
  return h !== NONE && v.shown[h] && Math.abs(xOf(v, v.scale.u[i]) - xOf(v, v.scale.u[h])) < 6;
}

function glyphColour(v, i) {
  const t = v.theme, kind = v.r.kind[i];
  if (v.cls && v.cls[i] !== CONCURRENT && v.cls[i] !== SELF) return classColour(v, v.cls[i]);
  if (kind === DROP) return t.lost;
  if (kind === WRITE_LOST) return t.crash;
  if (kind === CRASHED || isHoldEvent(kind)) return t.crash;
  return kind === TIMER_SET || kind === TIMER_STOPPED ? t.muted : t.ink;
}

// More captions than this would cover the diagram. The marks then get numbers, and the panel has their captions.
const MAX_CAPTIONS = 3;

// paintMarks rings what the maker of the page points out, joins it, and writes the caption.
function paintMarks(v) {
  const c = v.c, t = v.theme;
  if (document.body.classList.contains('predicting')) return; // the mark of a violation would give the answer away
  const marks = v.r.show.marks, numbered = [];
  for (const [n, mark] of marks.entries()) {
    const points = mark.events.filter((i) => v.shown[i]).map((i) => eventPoint(v, i));
    if (!points.length) continue;
    for (const p of points) { ring(c, p, 9, t.mark, 5); ring(c, p, 12, t.ink, 1); }
    c.setLineDash([3, 3]);
    c.lineWidth = 1.5;
    c.beginPath();
    points.forEach(([x, y], i) => i ? c.lineTo(x, y) : c.moveTo(x, y));
    c.stroke();
    c.setLineDash([]);
    if (marks.length > MAX_CAPTIONS || hasSteps) {
      paintMarkNumber(v, points[0], n + 1, numbered);
      continue;
    }
    const middle = points.reduce((sum, p) => sum + p[0], 0) / points.length;
    const top = Math.min(...points.map((p) => p[1])), bottom = Math.max(...points.map((p) => p[1]));
    const beside = Math.min(30, v.gap / 2); // between two lanes
    const places = [bottom + beside, top - beside, (top + bottom) / 2, bottom + 54].map((y) => [middle, y]);
    v.labels.add(...places[0], shortTimes(mark.caption), { priority: 10, weight: 600, box: t.mark, about: (top + bottom) / 2, clamp: true, or: [...places.slice(1), ...[-54, 78, -78].map((dy) => [middle, top + dy]), [middle, 26]] });
  }
}

// paintMarkNumber writes the number of a mark below its ring, and below any earlier number there. It adds its place to taken.
function paintMarkNumber(v, [x, ringY], number, taken) {
  const c = v.c, radius = 8;
  const isTaken = (y) => taken.some((p) => Math.hypot(p[0] - x, p[1] - y) < 2 * radius);
  let y = ringY + 20;
  while (isTaken(y)) y += 2 * radius;
  taken.push([x, y]);
  v.labels.reserve(x, y, radius);
  c.save();
  c.fillStyle = v.theme.ink;
  c.beginPath();
  c.arc(x, y, radius, 0, 2 * Math.PI);
  c.fill();
  c.fillStyle = v.theme.bg;
  c.font = '700 10px system-ui, sans-serif';
  c.textAlign = 'center';
  c.textBaseline = 'middle';
  c.fillText(String(number), x, y);
  c.restore();
}

// paintFocus rings the event under the pointer and the selected one.
function paintFocus(v) {
  const c = v.c, t = v.theme;
  if (v.hover !== NONE && v.shown[v.hover]) ring(c, eventPoint(v, v.hover), 9, t.muted, 1.5);
  if (v.sel !== NONE && v.shown[v.sel]) {
    const p = eventPoint(v, v.sel);
    ring(c, p, 9.5, t.bg, 6);
    ring(c, p, 9.5, t.focus, 3);
  }
}

function ring(c, [x, y], radius, colour, width) {
  c.strokeStyle = colour;
  c.lineWidth = width;
  disc(c, x, y, radius);
  c.stroke();
}
