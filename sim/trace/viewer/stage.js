// The stage: a viewer in the frame of a page that makes runs. It has a present, beyond which the run is pale. The host is told when
// the user points at a time, and perhaps a node (pointed), and when the window moves (looked).

const IMPAIRMENTS = { omit: 'loses messages', slow: 'slow', drift: 'clock drifts', disk: 'faulty disk', lie: 'lies', errors: 'returns errors' };

class Stage extends Viewer {
  constructor(data, host) {
    super(data);
    Object.assign(this, { host, now: 0, chosen: [] });
  }

  load(data) {
    cancelAnimationFrame(this.gliding);
    this.read(data);
    this.dom.grid.scrollTop = 0;
    this.present();
  }

  writeHash() { this.host.looked(this); }

  horizon() { return this.now; }

  // times is the window, and showTimes sets it.
  times() { return [tickTime(this, this.u0), tickTime(this, this.u1)]; }

  showTimes(from, to) { this.look(this.scale.place(0, from), this.scale.place(0, to)); }

  // isCloseUp reports whether every message in view has room for a slanted arrow, so that none needs to be folded. The brief picture
  // of a tour shows only what its caption is about.
  isCloseUp() {
    const mostDelays = 25, mostMessages = 60;
    const { r, scene } = this, [from, to] = this.times();
    scene.transit ??= typicalTransit(r, scene);
    if (document.body.classList.contains('brief') || to - from > mostDelays * scene.transit) return false;
    return scene.messages.filter((m) => from <= r.time[m.send] && r.time[m.send] <= to).length <= mostMessages;
  }

  // seek moves the present, and the window with it.
  seek(now) {
    this.now = now;
    if (this.sel !== NONE && this.r.time[this.sel] !== now) this.clear();
    if (this.as !== NONE) this.setAs(this.as);
    const u = this.presentPlace(), span = this.u1 - this.u0, last = this.u1 - span / 50;
    if (u < this.u0 || u > this.u1 + span / 4) this.look(u - span / 2, u + span / 2);
    else if (u > last) this.pan((u - last) / span);
    this.ask();
  }

  presentPlace() { return this.sel !== NONE ? this.scale.u[this.sel] : this.scale.place(0, this.now); }

  edge(by) { return lastAtOrBefore(this.r.time, this.now) + (by > 0 ? 1 : 0); }

  // nextStop returns the event that the page's step buttons reach, or NONE. They pass the notes and the changes of role of a handler,
  // since those have its place and its time, and a step to them would move nothing.
  nextStop(by) {
    const { r, scene } = this;
    const isOnHandler = (i) => [NOTE, BADGE].includes(r.kind[i]) && scene.handler[i] !== NONE && this.shown[scene.handler[i]] && !isGiven(r, i);
    for (let i = this.sel === NONE ? this.edge(by) : this.sel + by; i >= 0 && i < r.n; i += by) {
      if (this.shown[i] && isStop(this, i) && !isOnHandler(i)) return i;
    }
    return NONE;
  }

  select(i, how) {
    super.select(i, how);
    if (this.sel !== NONE) this.host.pointed(this, this.r.time[this.sel]);
  }

  click(x, y) {
    if (super.click(x, y) || this.sel !== NONE) return; // a click on an event selects only that event
    const nodes = nodesAt(this, y), [from, to] = this.times(), grain = Math.max(1, niceStep((to - from) / 500));
    const time = x < this.gutter ? this.now : Math.round(tickTime(this, uAt(this, x)) / grain) * grain;
    this.host.pointed(this, time, nodes[0]);
  }

  paintCursor() {
    const { c, theme: t } = this, x = Math.max(xOf(this, this.presentPlace()), this.gutter - 8), h = this.h - AXIS;
    c.globalAlpha = this.sel === NONE ? 0.3 : 0;
    c.fillStyle = t.bg;
    c.fillRect(x, 0, Math.max(this.w - x, 0), h);
    c.globalAlpha = 1;
    c.fillStyle = t.focus;
    c.fillRect(x - 1, 0, 2, h);
  }

  draw() {
    super.draw();
    this.c.fillStyle = this.theme.focus;
    for (const j of this.chosen) this.c.fillRect(0, laneY(this, j) - 14, 4, 28);
  }

  // nodes says how each node is at present.
  nodes() {
    const { r, scene } = this, last = lastAtOrBefore(r.time, this.now), holds = (x) => x.start <= last && (x.end === NONE || x.end > last);
    const list = Array.from({ length: r.nodes }, (_, j) => ({ name: laneName(r, j), site: siteOf(r, j), role: '', text: '', side: '', color: '' }));
    for (const x of scene.roles.filter(holds)) Object.assign(list[x.node], { role: x.role, text: x.text, leads: r.looks.get(x.role)?.leads });
    for (const node of list) if (r.looks.has(node.role)) node.color = roleColor(this.theme, r.looks.get(node.role));
    for (const x of scene.gaps.filter(holds)) list[x.node].down = true;
    for (const x of scene.pauses.filter(holds)) list[x.node].paused = true;
    for (const x of r.ails.filter(holds)) if (r.node[x.start] !== NOBODY) list[r.node[x.start]].ails = IMPAIRMENTS[x.type] ?? 'faulty';
    for (const x of scene.cuts.filter(holds)) for (const j of [...x.from, ...x.to]) list[j].side += x.from.includes(j) ? 'A' : 'B';
    return list;
  }

  // inFlight returns the messages in flight at present. share is the fraction of the way traveled, and lost says that the message will
  // not arrive. A message that is lost at once, or whose end is not recorded, travels for as long as a typical message does.
  inFlight() {
    const { r, scene, now } = this, list = [];
    scene.transit ??= typicalTransit(r, scene);
    for (const m of scene.messages) {
      if (m.send === NONE || r.from[m.send] === r.to[m.send]) continue;
      const sent = r.time[m.send];
      if (sent > now) break;
      const reach = m.lost ? DIES_AT[r.causes[r.cause[m.end]]] ?? 0.55 : 1;
      const takes = m.end !== NONE && (!m.lost || r.at[m.end] > sent) ? r.at[m.end] - sent : scene.transit * reach;
      if (now >= sent + takes) continue;
      list.push({ from: r.from[m.send], to: r.to[m.send], label: messageWords(r, m), share: reach * (now - sent) / takes, lost: m.lost,
        refused: isRefusal(r, m), routine: r.weight[m.send] === REPEATED });
    }
    return list;
  }

  // broadcast describes how a crash can cut short the messages that a node has just sent to several others, or returns null. sent is the
  // time of their handler, effects how many of its effects come before the crash, and reached the receivers that are left. They include
  // the first, and all that have the message by now.
  broadcast(node) {
    const { r, scene, now } = this;
    const effects = scene.laneEvents[node].filter((i) => r.time[i] <= now && [SEND, PERSIST, NOTE].includes(r.kind[i]));
    const handler = scene.handler[effects.at(-1)] ?? NONE, sent = r.time[handler];
    if (handler === NONE || r.kind[handler] === INIT) return null;
    // The fault hits the first handler with an effect from the nanosecond before on, and only what leaves at once is among its effects.
    const own = effects.filter((i) => r.time[i] >= sent - 1);
    if (own.some((i) => scene.handler[i] !== handler || r.time[i] !== sent)) return null;
    const sends = own.filter((i) => r.kind[i] === SEND && r.to[i] !== node);
    const hasArrived = (send) => scene.linked(send).some((i) => r.kind[i] === DELIVER && r.time[i] <= now);
    const isInFlight = (send) => scene.linked(send).every((i) => r.at[i] > now);
    const kept = Math.max(sends.findLastIndex(hasArrived) + 1, 1), reached = [...new Set(sends.slice(0, kept).map((i) => r.to[i]))];
    if (!sends.slice(kept).some((i) => isInFlight(i) && !reached.includes(r.to[i]))) return null;
    return { sent, effects: own.indexOf(sends[kept]), reached };
  }

  // cuts returns the partitions that are active at present.
  cuts() {
    const last = lastAtOrBefore(this.r.time, this.now);
    return this.scene.cuts.filter((x) => x.start <= last && (x.end === NONE || x.end > last)).map(({ from, to, oneWay }) => ({ from, to, oneWay }));
  }

  // palette returns the CSS colors of the current theme.
  palette() {
    const { message, lost, cut, crash, leads, line } = this.theme;
    return { message, lost, cut, crash, leads, line };
  }

  // message is the chosen one, if the network can lose it. first says that no other left on its link in the same nanosecond or the one before,
  // and alone that none left just after it either.
  message() {
    const { r } = this, sel = isGiven(r, this.sel) ? givenMessage(r, this.scene, this.sel) : this.sel;
    if (sel === NONE || (r.kind[sel] !== SEND && r.kind[sel] !== DELIVER) || r.from[sel] === r.to[sel]) return null;
    const send = r.kind[sel] === SEND ? sel : r.link[sel], m = { from: r.from[sel], to: r.to[sel], k: r.k[sel], sent: r.time[send] ?? 0 };
    m.first = m.sent > 0;
    for (let i = send - 1; i >= 0 && r.time[i] >= m.sent - 1; i--) m.first &&= !(r.kind[i] === SEND && r.from[i] === m.from && r.to[i] === m.to);
    const together = (i) => r.kind[i] === SEND && r.from[i] === m.from && r.to[i] === m.to && Math.abs(r.time[i] - m.sent) <= 1;
    m.alone = !this.scene.laneEvents[m.from].some((i) => i !== send && together(i));
    m.arrives = Math.max(r.time[sel], ...this.scene.linked(send).map((i) => r.time[i]));
    return m;
  }

  words() { return this.sel === NONE ? '' : sentence(this.r, this.scene, this.sel); }

  clock(ns) { return duration(ns).replace(/\s/, ''); }
}

// typicalTransit returns the median transit time of the first delivered messages.
function typicalTransit(r, scene) {
  const times = scene.messages.slice(0, 1000).filter((m) => m.send !== NONE && m.end !== NONE && !m.lost).map((m) => r.time[m.end] - r.time[m.send]);
  return times.sort((a, b) => a - b)[times.length >> 1] || 1e6;
}
