// Painting: the stage, from the back to the front. v is the viewer's state (viewer.js); c its canvas context.

// paint draws the stage.
function paint(v) {
  const c = v.c;
  c.setTransform(v.dpr, 0, 0, v.dpr, 0, 0);
  c.canvasColour = v.theme.bg;
  c.fillStyle = v.theme.bg;
  c.fillRect(0, 0, v.w, v.h);
  c.font = '12px ' + v.theme.font;
  v.visible = visibleBlocks(v.eventBlocks, v);
  v.visibleMessages = visibleBlocks(v.messageBlocks, v);
  foldEvents(v);
  if (v.fold) {
    const { messages } = v.scene;
    v.visible = unfolded(v.visible, (i) => isDrawn(v, i) && (v.r.kind[i] !== BADGE || v.scene.notable[i]));
    v.visibleMessages = unfolded(v.visibleMessages, (k) => isDrawn(v, messages[k].end === NONE ? messages[k].send : messages[k].end));
  }
  v.stacked = stackFaults(v);
  v.labels = newLabels(v);
  v.written = [];
  paintAxis(v);
  c.save();
  c.beginPath();
  const top = v.maxTop > 0 ? STRIP - 4 : 0;
  c.rect(v.gutter - 8, top, v.w - v.gutter + 8, v.h - AXIS - top);
  c.clip();
  if (v.scale.folds) paintFolds(v);
  paintCuts(v);
  paintCone(v);
  paintJobs(v);
  paintLanes(v);
  paintGivenCut(v);
  paintBands(v);
  paintWaits(v);
  if (crowded(v)) paintDensity(v);
  else {
    if (v.visible.count <= ALL_LABELS * 2) paintTimers(v);
    paintMessages(v);
  }
  paintEvents(v);
  paintMarks(v);
  paintFocus(v);
  c.restore();
  paintStrip(v);
  v.paintCursor();
  c.save();
  c.beginPath();
  c.rect(v.gutter - 8, 0, v.w - v.gutter + 8, v.h - AXIS);
  c.clip();
  drawLabels(v, top);
  c.restore();
  paintGutter(v);
  if (v.r.head.sites) paintSiteEdges(v);
}

function paintAxis(v) {
  const c = v.c, t = v.theme, y = v.h - AXIS;
  const step = axisStep(v), apart = Math.max(1, (tickTime(v, v.u1) - tickTime(v, v.u0)) * step / (v.u1 - v.u0) / 2);
  c.lineWidth = 1;
  c.textAlign = 'center';
  c.textBaseline = 'middle';
  for (let u = Math.ceil(v.u0 / step) * step, left = 200; u <= v.u1 && left > 0; u += step, left--) {
    const x = Math.round(xOf(v, u)) + 0.5;
    if (x < v.gutter - 4) continue;
    c.strokeStyle = t.grid;
    c.beginPath(); c.moveTo(x, STRIP - 4); c.lineTo(x, y); c.stroke();
    c.fillStyle = t.muted;
    const text = v.scale.told ? duration(tickTime(v, u)) : tickWords(v, u, apart);
    const half = c.measureText(text).width / 2;
    c.fillText(text, Math.max(v.gutter - 6 + half, Math.min(x, v.w - half - 4)), y + 15);
  }
  c.strokeStyle = t.line;
  c.beginPath(); c.moveTo(v.gutter, y + 0.5); c.lineTo(v.w, y + 0.5); c.stroke();
}

function axisStep(v) {
  return Math.max(1, niceStep((v.u1 - v.u0) * 112 / (v.w - v.gutter - RIGHT)));
}

// tickTime is the time that the axis writes at place u.
const tickTime = (v, u) => v.scale.steps ? v.scale.tick(Math.min(Math.max(u, v.scale.lo), v.scale.hi)) : u;

function tickWords(v, u, apart) {
  const t = tickTime(v, u);
  return t === 0 ? '0' : graded(t, apart);
}

// paintGutter writes the names of the lanes.
function paintGutter(v) {
  const c = v.c, t = v.theme;
  c.fillStyle = t.bg;
  c.fillRect(0, 0, v.gutter - 8, v.h);
  c.textAlign = 'left';
  c.textBaseline = 'middle';
  let site; // of the last lane in view, so that a site keeps its name while its first lanes are scrolled away
  for (const nodes of v.lanes) {
    const [j] = nodes, y = laneY(v, j), many = nodes.length > 1, folds = !many && v.foldingClients.has(j);
    const name = many ? v.r.head.lanes[j].split(' ')[0] + 's' : laneLabel(v.r, j);
    if (y < STRIP - 6 || y > v.h - AXIS - 10) continue;
    if (v.r.head.sites) {
      if (siteOf(v.r, j) !== site) paintSiteName(v, j);
      site = siteOf(v.r, j);
      paintNameInSite(v, nodes, folds);
      continue;
    }
    c.fillStyle = v.as === j ? t.past : t.ink;
    c.font = '600 14px ' + t.font;
    c.fillText(many ? `${nodes.length} ▸` : nodeName(j) + (folds ? ' ▾' : ''), 14, name ? y - 8 : y, givenNames[j] ? v.gutter - 24 : undefined);
    if (!name) continue;
    c.fillStyle = t.muted;
    c.font = '12px ' + t.font;
    c.fillText(name, 14, y + 9, v.gutter - 28);
  }
  c.font = '12px ' + t.font;
  c.fillStyle = t.muted;
  c.fillText(v.scale.mapping === 'rank' ? 'order' : 'time', 14, v.h - AXIS + 15);
  if (v.maxTop > 0) paintScroll(v);
}

// paintSiteName writes the name of a node's site above the name of its lane.
function paintSiteName(v, j) {
  v.c.fillStyle = v.theme.ink;
  v.c.font = '700 12px ' + v.theme.font;
  v.c.fillText(siteOf(v.r, j), 6, laneY(v, j) - Math.min(v.gap / 2 - 8, 20), v.gutter - 16);
}

// paintNameInSite writes the name of a lane on one line, which leaves room for the name of the site.
function paintNameInSite(v, nodes, folds) {
  const [j] = nodes, word = v.r.head.clients[j] ? ' ' + v.r.head.lanes[j].split(' ')[0] : '';
  const name = nodes.length > 1 ? `${nodes.length}${word}s ▸` : nodeName(j) + word + (folds ? ' ▾' : '');
  v.c.fillStyle = v.as === j ? v.theme.past : v.theme.ink;
  v.c.font = '13px ' + v.theme.font;
  v.c.fillText(name, 14, laneY(v, j) + 2, v.gutter - 24);
}

// paintSiteEdges draws a line between the lanes of two sites.
function paintSiteEdges(v) {
  const c = v.c;
  c.strokeStyle = v.theme.lane;
  c.lineWidth = 1;
  c.setLineDash([2, 4]);
  v.lanes.forEach(([j], lane) => {
    const y = Math.round(laneY(v, j) - v.gap / 2) + 0.5, isEdge = lane > 0 && siteOf(v.r, j) !== siteOf(v.r, v.lanes[lane - 1][0]);
    if (!isEdge || y < STRIP || y > v.h - AXIS) return;
    c.beginPath(); c.moveTo(6, y); c.lineTo(v.w, y); c.stroke();
  });
  c.setLineDash([]);
}

// paintScroll shows which of the lanes are in view, where not all are.
function paintScroll(v) {
  const c = v.c, room = v.h - STRIP - AXIS, all = v.gap * v.lanes.length;
  c.globalAlpha = 0.5;
  c.fillStyle = v.theme.muted;
  c.beginPath();
  c.roundRect(v.w - 8, STRIP + v.top / all * room, 4, Math.max(12, room / all * room), 2);
  c.fill();
  c.globalAlpha = 1;
}
