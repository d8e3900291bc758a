// Lanes: the lines, and what lasts for a time on them: partitions, the cone, roles, pauses, gaps, timers.

// paintCone draws the past and the future of the selected event as bands along the lanes, one with a solid border, one
// dashed.
function paintCone(v) {
  if (!v.cls) return;
  const c = v.c, t = v.theme, half = Math.min(17, v.gap * 0.3);
  for (const span of v.coneSpans) {
    const y = laneY(v, span.node);
    const a = Math.max(v.gutter - 20, xOf(v, v.scale.u[span.start]) - 9), b = Math.min(v.w + 20, xOf(v, v.scale.u[span.end]) + 9);
    if (b < v.gutter || a > v.w) continue;
    const colour = span.cls === PAST ? t.past : t.future;
    c.beginPath();
    c.roundRect(a, y - half, b - a, 2 * half, 6);
    c.globalAlpha = 0.1;
    c.fillStyle = colour;
    c.fill();
    c.globalAlpha = 0.8;
    c.strokeStyle = colour;
    c.lineWidth = 1.25;
    c.setLineDash(span.cls === PAST ? [] : [5, 4]);
    c.stroke();
    c.setLineDash([]);
    c.globalAlpha = 1;
  }
}

function paintLanes(v) {
  const c = v.c, t = v.theme;
  if (v.r.head.until > v.r.head.to) {
    const x = Math.max(v.gutter - 8, thinFrom(v, 0));
    c.globalAlpha = 0.08;
    c.fillStyle = t.ink;
    if (x < laneEnd(v)) c.fillRect(x, 0, laneEnd(v) - x, v.h - AXIS);
    c.globalAlpha = 1;
  }
  for (const [j] of v.lanes) {
    const y = Math.round(laneY(v, j)) + 0.5;
    if (y < STRIP - v.gap || y > v.h) continue;
    v.labels.taken.push([0, y - 3, v.w, y + 3]);
    c.strokeStyle = t.lane;
    c.lineWidth = 1.5;
    const thin = Math.max(laneStart(v), Math.min(laneEnd(v), thinFrom(v, j)));
    c.beginPath(); c.moveTo(laneStart(v), y); c.lineTo(thin, y); c.stroke();
    c.setLineDash([7, 5]);
    c.beginPath(); c.moveTo(thin, y); c.lineTo(laneEnd(v), y); c.stroke();
    c.setLineDash([]);
  }
  paintRoles(v);
  for (const pause of v.scene.pauses) if ((v.as === NONE || v.shown[pause.start]) && !shared(v, pause.node)) paintPause(v, pause);
  for (const gap of v.scene.gaps) if ((v.as === NONE || v.shown[gap.start]) && !shared(v, gap.node)) paintGap(v, gap);
  for (const ail of v.r.ails) if (!isFilter(ail) && (v.as === NONE || v.shown[ail.start])) paintAilment(v, ail);
}

// A lane begins where the record does, and is dashed where only faults and roles are recorded.
const laneStart = (v) => v.r.head.leftBefore ? Math.max(v.gutter - 8, xOf(v, v.scale.lo)) : v.gutter - 8;
const thinFrom = (v, lane) => v.r.head.until > v.r.head.to ? xOf(v, v.scale.place(lane, v.r.head.to)) : Infinity;
const laneEnd = (v) => Math.min(v.w, xOf(v, v.scale.end) + 8);

function spanEnds(v, span) {
  const a = xOf(v, v.scale.u[span.start]), b = span.end === NONE || !v.shown[span.end] ? laneEnd(v) : xOf(v, v.scale.u[span.end]);
  return [Math.max(a, v.r.head.leftBefore ? laneStart(v) : v.gutter - 30), Math.min(b, v.w + 30), laneY(v, span.node)];
}

// paintRoles draws each role as a thick lane, and writes it above in words. If the status text changes too often to be read, it writes
// only the role.
function paintRoles(v) {
  const c = v.c, t = v.theme, runs = [], open = new Map();
  for (const role of v.scene.roles) {
    if (role.first) open.set(role.node, runs[runs.push([]) - 1]);
    const [a, b] = spanEnds(v, role), client = !v.full && role.role === 'client';
    if (b >= v.gutter && a <= v.w && v.shown[role.start] && !client && !shared(v, role.node)) open.get(role.node).push(role);
  }
  for (const run of runs.filter((spans) => spans.length)) {
    const { role } = run[0], look = v.r.looks.get(role) ?? { shade: 0 }, [start, , y] = spanEnds(v, run[0]), end = spanEnds(v, run.at(-1))[1];
    c.globalAlpha = v.cls ? 0.45 : 0.9;
    if (role) roleLane(c, t, look, start, end, y);
    c.globalAlpha = 1;
    const write = (text, a, b, rank, more) => {
      const from = Math.max(a, v.gutter - 8), to = Math.min(b, v.w), or = [[from + 22, y - 15], [(from + to) / 2, y - 15, 'center'], [to - 6, y - 15, 'right']];
      v.labels.add(from + 6, y - 15, text, { align: 'left', weight: look.leads ? 700 : 400, colour: look.leads ? t.leads : t.ink, must: rank > 7,
        priority: rank + (to - from) / v.w / 2, or, ...more });
    };
    let named = !role;
    for (const span of run) {
      const [a, b] = spanEnds(v, span), text = [role, span.text].filter(Boolean).join(', '), room = Math.min(b, v.w) - Math.max(a, v.gutter);
      if (room < 20) continue;
      if (c.measureText(text).width + 12 > room) { write(span.text, a, b, 1, { within: room - 8, weight: 400 }); continue; }
      write(text, a, b, named ? 4.2 : look.leads ? 9 : 8);
      named = true;
    }
    const lasts = run.at(-1).end === NONE, text = run.length === 1 && run[0].text && look.leads ? `${role}, ${run[0].text}` : role;
    if (!named) write(text, start, end, look.leads ? 9 : 7.5, { shorter: [role], within: look.leads || lasts ? Infinity : end - start + 16 });
  }
}

const roleColor = (t, look) => look.leads ? t.leads : t.roles[look.shade % t.roles.length];

// roleLane is wide for who leads. The colours of the others come again, broken.
function roleLane(c, t, look, a, b, y) {
  c.strokeStyle = roleColor(t, look);
  c.lineWidth = look.leads ? 11 : 6;
  c.setLineDash(Math.floor(look.shade / t.roles.length) % 2 ? [7, 3] : []);
  c.beginPath(); c.moveTo(a, y); c.lineTo(b, y); c.stroke();
  c.setLineDash([]);
}

function paintPause(v, pause) {
  const c = v.c, t = v.theme, [a, b, y] = spanEnds(v, pause);
  if (b < v.gutter || a > v.w) return;
  c.fillStyle = t.bg;
  c.fillRect(a, y - 5, b - a, 10);
  c.strokeStyle = t.ink;
  c.lineWidth = 2.5;
  c.lineCap = 'round';
  c.setLineDash([0.1, 7]);
  c.beginPath(); c.moveTo(a + 9, y); c.lineTo(b - 9, y); c.stroke();
  c.setLineDash([]);
  c.lineCap = 'butt';
  if (b - a > 70) v.labels.add((Math.max(a, v.gutter) + Math.min(b, v.w)) / 2, y - 12, 'paused', { colour: t.crash, priority: 9.1 });
}

// paintAilment draws teeth below a lane as long as something ails its node, above all lanes if that is the network.
function paintAilment(v, ail) {
  const node = v.r.node[ail.start], [a, b, y] = spanEnds(v, { node: Math.max(node, 0), start: ail.start, end: ail.end });
  if (b < v.gutter || a > v.w) return;
  const from = Math.max(a, v.gutter - 8);
  v.c.lineWidth = 1.5;
  v.c.strokeStyle = ail.lies ? v.theme.altered : v.theme.crash;
  teeth(v.c, from, node === NOBODY ? STRIP - 3 : y + 8, b, ail.lies);
}

// paintGap draws the time that a node is down: volatile state is gone; a disk says that something durable was left.
function paintGap(v, gap) {
  const c = v.c, t = v.theme, [a, b, y] = spanEnds(v, gap);
  if (b < v.gutter || a > v.w) return;
  const half = Math.min(11, v.gap * 0.22);
  c.fillStyle = t.bg;
  c.fillRect(a, y - half, b - a, 2 * half);
  c.save();
  c.beginPath();
  c.rect(a, y - half, b - a, 2 * half);
  c.clip();
  c.strokeStyle = t.crash;
  c.lineWidth = 1;
  c.beginPath();
  for (let x = Math.floor(a / 7) * 7 - 2 * half; x < b; x += 7) { c.moveTo(x, y + half); c.lineTo(x + 2 * half, y - half); }
  c.stroke();
  c.restore();
  c.strokeStyle = t.crash;
  c.lineWidth = 1;
  c.strokeRect(a, y - half, b - a, 2 * half);
  const middle = (Math.max(a, v.gutter) + Math.min(b, v.w)) / 2;
  if (gap.durable && b - a > 34) {
    c.fillStyle = t.bg;
    disc(c, middle, y, 11); c.fill();
    c.fillStyle = t.ink; c.strokeStyle = t.ink; c.lineWidth = 1.4;
    disk(c, middle, y, 5.5); hollow(c);
    v.labels.reserve(middle, y, 9);
  }
  if (b - a > 70) v.labels.add(middle, y - half - 10, gap.durable ? 'down, disk survives' : 'down', { colour: t.muted, priority: 5 });
}

// paintTimers draws each timer as a hook over its lane: set, due, fired; a bar where it was stopped, open where it is
// still pending.
function paintTimers(v) {
  const c = v.c, t = v.theme;
  c.lineWidth = 1.1;
  for (const timer of v.scene.timers) {
    if (!v.shown[timer.set] || !(isDrawn(v, timer.set) || (timer.end !== NONE && timer.end === v.sel))) continue;
    const x0 = xOf(v, v.scale.u[timer.set]), y = laneY(v, v.r.node[timer.set]);
    const ended = timer.end !== NONE && v.shown[timer.end];
    const x1 = ended ? xOf(v, v.scale.u[timer.end]) : x0 + 14;
    if (x1 < v.gutter - 20 || x0 > v.w + 20) continue;
    const colour = v.cls ? classColour(v, v.cls[timer.set] === SELF && ended ? v.cls[timer.end] : v.cls[timer.set]) : t.muted;
    c.globalAlpha = eventAlpha(v, timer.set) * 0.8;
    c.strokeStyle = c.fillStyle = colour;
    hook(c, x0, x1, y, ended, timer.fired);
  }
  c.globalAlpha = 1;
}

function hook(c, x0, x1, y, ended, fired) {
  const top = y - 11, bend = Math.min(6, Math.max(0.5, (x1 - x0) / 2));
  c.beginPath();
  c.moveTo(x0, y - 2);
  c.arcTo(x0, top, x0 + bend, top, bend);
  if (!ended) {
    c.lineTo(x1 - 8, top);
    c.setLineDash([2, 3]);
    c.lineTo(x1, top); c.stroke();
    c.setLineDash([]);
    return;
  }
  if (!fired) {
    c.lineTo(x1, top); c.moveTo(x1, top - 4); c.lineTo(x1, top + 4); c.stroke();
    return;
  }
  c.arcTo(x1, top, x1, y, bend);
  c.lineTo(x1, y - 5);
  c.stroke();
  c.beginPath();
  arrowHead(c, x1, top, x1, y - 3, 5);
  c.fill();
}

// paintCuts draws each partition as a labelled band over its time, darker on the lanes of the smaller side.
function paintCuts(v) {
  const c = v.c, t = v.theme;
  v.cutLabels = [];
  if (v.as !== NONE) return; // no node sees a partition
  for (const cut of v.scene.cuts) {
    const [few, rest] = cut.to.length < cut.from.length ? [cut.to, cut.from] : [cut.from, cut.to];
    const lanes = [...new Map([...few.map((j) => [v.laneOf[j], [j, 2]]), ...rest.map((j) => [v.laneOf[j], [j, 0.6]])]).values()];
    const ends = lanes.map(([j]) => cutEnds(v, cut, j));
    const x0 = Math.min(...ends.map((e) => e[0]), cutEnds(v, cut, NOBODY)[0]), x1 = Math.max(...ends.map((e) => e[1]), cutEnds(v, cut, NOBODY)[1]);
    if (x1 < v.gutter || x0 > v.w) continue;
    lanes.forEach(([j, shade], k) => {
      const y = laneY(v, j), [a, b] = ends[k];
      c.globalAlpha = t.bandAlpha * shade;
      c.fillStyle = t.cut;
      c.fillRect(a, y - v.gap / 2, b - a, v.gap);
      c.globalAlpha = 1;
      c.strokeStyle = t.cutLine;
      c.lineWidth = 1.25;
      c.setLineDash([5, 4]);
      c.beginPath(); c.moveTo(a, y - v.gap / 2); c.lineTo(a, y + v.gap / 2); c.moveTo(b, y - v.gap / 2); c.lineTo(b, y + v.gap / 2); c.stroke();
      c.setLineDash([]);
    });
    const arrow = cut.oneWay ? '↛' : '|';
    const words = `partition: ${nodeSet(cut.from)} ${arrow} ${nodeSet(cut.to)}`;
    const shorter = cut.oneWay || few.length > 3 ? ['partition'] : [few.map(nodeName).join(', ') + ' cut off', 'partition'];
    v.cutLabels.push({ from: Math.max(x0, v.gutter), to: Math.min(x1, v.w), words, shorter });
  }
}

function cutEnds(v, cut, lane) {
  const u = (i) => lane === NOBODY ? v.scale.u[i] : laneU(v, lane, i);
  const start = xOf(v, u(cut.start));
  return [v.r.head.leftBefore ? Math.max(start, laneStart(v)) : start, cut.end === NONE ? laneEnd(v) : xOf(v, u(cut.end))];
}

// laneU is the place on a lane of the moment of an event elsewhere.
function laneU(v, lane, i) {
  return v.scale.steps ? v.scale.u[i] : v.scale.place(lane, v.r.time[i]);
}
