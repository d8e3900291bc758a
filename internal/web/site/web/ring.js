// The ring: the servers on a circle, with their links, their next timer and the messages in flight. All clients share one place.
// If the scenario has sites, each is a box with its own servers and clients instead.

import { $ } from './dom.js';
import { shape } from './plot.js';
import { arrange, severed, siteBox } from './sites.js';
import { termClass } from './terms.js';

const WIDTH = 400, HEIGHT = 186, RADIUS = 17, LINE = 13;
const MOST_SERVERS = 12, MOST_LINKED = 7, MOST_DETAILED = 7, MOST_MESSAGES = 60, MOST_KINDS = 3;

const between = (a, b, share) => ({ x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share });
const line = (a, b, attributes) => shape('line', { x1: a.x, y1: a.y, x2: b.x, y2: b.y, ...attributes });
const text = (p, words, attributes = {}) => shape('text', { x: p.x, y: p.y, ...attributes }, words);

// clockwise returns the servers in the order of their identifiers. Those without one follow in the order of their names.
function clockwise(nodes, servers) {
  const identifier = (j) => nodes[j].identifier ?? Number.MAX_VALUE;
  return [...nodes.keys()].slice(0, servers).sort((a, b) => identifier(a) - identifier(b));
}

// places returns the position of each node.
function places(nodes, servers) {
  const clients = nodes.length > servers, middle = { x: WIDTH / 2 + (clients ? 26 : 0), y: HEIGHT / 2 + (servers % 2 ? 4 : 0) };
  const order = clockwise(nodes, servers);
  return nodes.map((_, j) => {
    if (j >= servers) return { x: 26, y: servers % 2 ? middle.y + 18 : HEIGHT - 20 }; // clear of the labels
    const angle = 2 * Math.PI * order.indexOf(j) / servers - (servers === 2 ? Math.PI : Math.PI / 2), share = servers === 1 ? 0 : 1;
    const across = Math.cos(angle), side = across < -0.1 ? -1 : 1; // where the label goes
    return { x: middle.x + (clients ? 80 : 98) * share * across, y: middle.y + 68 * share * Math.sin(angle), side };
  });
}

// blockedBy returns a function that reports whether a partition stops the messages from a to b.
const blockedBy = (cuts) => (a, b) => cuts.some((c) => c.from.includes(a) && c.to.includes(b) || !c.oneWay && c.from.includes(b) && c.to.includes(a));

const cutLine = (at, a, b, there, back, colors) => [
  line(at[a], at[b], { stroke: colors.cut, 'stroke-width': 2, 'stroke-dasharray': '5 4' }),
  text(between(at[a], at[b], 0.5), there && back ? 'cut' : `n${there ? a : b}↛n${there ? b : a}`, { class: 'halo' })];

const clientBox = (p, count) => [
  shape('rect', { class: 'clients', x: p.x - 24, y: p.y - 13, width: 48, height: 26, rx: 5 }), text(p, count > 1 ? 'clients' : 'client')];

function links(at, servers, blocks, colors) {
  const drawn = [], sharing = (j) => j < servers ? [j] : [...at.keys()].slice(servers);
  for (let a = 0; a < Math.min(at.length, servers + 1); a++) {
    for (let b = 0; b < Math.min(a, servers); b++) {
      const there = sharing(a).every((j) => blocks(j, b)), back = sharing(a).every((j) => blocks(b, j));
      if (there || back) drawn.push(...cutLine(at, a, b, there, back, colors));
      else if (servers <= MOST_LINKED && a < servers) drawn.unshift(line(at[a], at[b], { class: 'link' }));
    }
  }
  return drawn;
}

// circle returns the positions of the nodes without sites, and what is drawn behind and in front of the servers.
function circle(nodes, servers, blocks, colors) {
  const at = places(nodes, servers), clients = nodes.length - servers;
  return { at, height: HEIGHT, behind: links(at, servers, blocks, colors), inFront: clients ? clientBox(at[servers], clients) : [] };
}

// inSites is like circle, for nodes that have sites. It draws only the links that are cut, and that no box explains.
function inSites(nodes, servers, blocks, colors) {
  const { at, boxes, height } = arrange(nodes, servers), behind = [], inFront = [];
  for (const box of boxes) {
    const cutFrom = severed(box, boxes, blocks), explained = cutFrom.flatMap((other) => other.members);
    const clients = box.members.filter((j) => j >= servers);
    behind.unshift(siteBox(box, cutFrom, WIDTH, colors));
    if (clients.length) inFront.push(...clientBox(at[clients[0]], clients.length));
    const ends = [...box.members.filter((j) => j < servers).map((j) => [j]), ...clients.length ? [clients] : []];
    for (const sharing of ends) {
      for (let b = 0; b < Math.min(sharing[0], servers); b++) {
        const there = sharing.every((j) => blocks(j, b)), back = sharing.every((j) => blocks(b, j));
        if ((there || back) && !explained.includes(b)) behind.push(...cutLine(at, sharing[0], b, there, back, colors));
      }
    }
  }
  return { at, height, behind, inFront };
}

// timerArc draws the share of a timer that is still to run, around its node.
function timerArc(p, timer, now) {
  const r = RADIUS + 4, left = Math.min(Math.max((timer.Due - now) / (timer.Due - timer.Set), 0), 1);
  return shape('circle', { class: 'timer', cx: p.x, cy: p.y, r, pathLength: 1, 'stroke-dasharray': `${left} 1`, transform: `rotate(-90 ${p.x} ${p.y})` });
}

const fieldOf = (n, wanted) => n.fields.find(([name]) => name === wanted)?.[1];

// voteLine returns a dot for each server whose vote a candidate has received. For another node it says whom the node has voted for.
function voteLine(n, servers) {
  const voters = fieldOf(n, 'votes')?.split(', ');
  if (voters) return Array.from({ length: servers }, (_, j) => voters.includes('n' + j) ? '●' : '○').join('');
  return fieldOf(n, 'voted for') && !n.leads ? 'voted ' + fieldOf(n, 'voted for') : '';
}

// labelLines returns what is written next to a server: its role and, where there is room, its identifier, or its term and votes.
function labelLines(n, servers) {
  if (n.down) return ['down'];
  const role = n.paused ? 'paused' : `${n.leads ? '♛ ' : ''}${n.role}`.slice(0, 14);
  if (n.identifier !== undefined && servers <= MOST_DETAILED) return [role, `id ${n.identifier}`];
  if (n.term === undefined) return [role];
  return servers > MOST_DETAILED ? [`${role.slice(0, 10)} ${n.term}`] : [role, n.text, voteLine(n, servers)].filter(Boolean);
}

function server(n, j, p, { chosen, choose, now, servers }, colors) {
  const lines = labelLines(n, servers), anchor = p.side < 0 ? 'end' : 'start';
  const labelAt = (k) => ({ x: p.x + p.side * (RADIUS + 10), y: p.y + (k - (lines.length - 1) / 2) * LINE });
  const body = { class: n.term === undefined ? 'body' : 'body ' + termClass(n.term), cx: p.x, cy: p.y, r: RADIUS - 2 };
  const g = shape('g', { class: 'server' },
    ...chosen.includes(j) ? [shape('circle', { class: 'chosen', cx: p.x, cy: p.y, r: RADIUS + 7 })] : [],
    shape('circle', { ...body, stroke: n.down ? colors.crash : n.color || 'currentColor', 'stroke-dasharray': n.down || n.paused ? '3 3' : 'none' }),
    text(p, 'n' + j, { class: 'name' }),
    ...lines.map((words, k) => text(labelAt(k), words, { class: `halo ${anchor}${k ? ' detail' : ''}` })),
    ...n.timers.slice(0, 1).map((timer) => timerArc(p, timer, now)));
  g.onclick = () => choose(j);
  return g;
}

function message(m, at, colors) {
  const [a, b] = [at[m.from], at[m.to]], margin = Math.min((RADIUS + 10) / Math.hypot(b.x - a.x, b.y - a.y), 0.5);
  const p = between(a, b, margin + (1 - 2 * margin) * m.share), turn = Math.atan2(b.y - a.y, b.x - a.x) * 180 / Math.PI;
  const color = m.lost ? colors.lost : colors.message;
  const look = m.refused ? { class: 'refusal', stroke: color } : { fill: color };
  return shape('path', { d: 'M6 0L-5 4.5L-5 -4.5Z', ...look, transform: `translate(${p.x} ${p.y}) rotate(${turn})` });
}

// inWords lists the most frequent kinds of messages in flight.
function inWords(flying) {
  const kinds = new Map();
  for (const m of flying) {
    const kind = m.label + (m.lost ? ' (will be lost)' : '');
    kinds.set(kind, [...kinds.get(kind) ?? [], m]);
  }
  const words = [...kinds].sort((a, b) => b[1].length - a[1].length).slice(0, MOST_KINDS)
    .map(([kind, list]) => list.length > 1 ? `${list.length} × ${kind}` : `${kind} n${list[0].from}→n${list[0].to}`);
  return words.join(', ') + (kinds.size > MOST_KINDS ? ', …' : '') || 'nothing';
}

export function showRing(view) {
  const { nodes, servers, stage } = view;
  $('ring-box').hidden = servers > MOST_SERVERS;
  $('ring-box').classList.toggle('silent', stage.scene.messages.length === 0);
  if (servers > MOST_SERVERS) return;
  const colors = stage.palette(), cuts = stage.cuts();
  const hasSites = nodes[0].site && nodes.every((n) => n.identifier === undefined); // identifiers need the circle
  const { at, height, behind, inFront } = (hasSites ? inSites : circle)(nodes, servers, blockedBy(cuts), colors);
  const flying = stage.inFlight().filter((m) => at[m.from].x !== at[m.to].x || at[m.from].y !== at[m.to].y);
  $('ring').setAttribute('viewBox', `0 0 ${WIDTH} ${height}`);
  $('ring').style.maxHeight = height > HEIGHT ? height + 'px' : '';
  $('ring').setAttribute('aria-label', `${servers} servers; messages in flight: ${flying.length}; partitions: ${cuts.length}`);
  $('ring').replaceChildren(...behind, ...nodes.slice(0, servers).map((n, j) => server(n, j, at[j], view, colors)),
    ...inFront, ...flying.slice(0, MOST_MESSAGES).map((m) => message(m, at, colors)));
  $('flying').textContent = '▸ In flight: ' + inWords(flying);
  const keys = [
    nodes.some((n) => n.timers.length) && 'An arc is the time left on a timer.',
    nodes.some((n) => n.term !== undefined && fieldOf(n, 'votes')) && '● is a vote received.',
    nodes.some((n) => n.identifier !== undefined) && 'Identifiers (id) grow clockwise.',
  ];
  $('arcs').textContent = keys.filter(Boolean).join(' ');
}
