// The state view: the nodes, links, messages, timers and requests at the cursor's time, and the narration.

import { $, element } from './dom.js';
import { showLog } from './log.js';
import { player } from './player.js';
import { showRing } from './ring.js';
import { session } from './session.js';
import { termOf } from './terms.js';

// latest returns the last item of a list in time order whose At is no later than the given time.
function latest(list, now) {
  let low = 0, high = list?.length ?? 0;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle].At <= now) low = middle + 1; else high = middle;
  }
  return list?.[low - 1];
}

// present returns the first run's scene if it covers the cursor's time.
function present() {
  const { Scene } = session.runs[0];
  return Scene && session.now >= Scene.From && Math.min(session.now, player.stages[0].r.head.end) <= Scene.To ? Scene : null;
}

// identifierOf returns a node's point on a circle of identifiers, as in Chord, or undefined. It reads the first snapshot, so that a node
// keeps its place while it is down.
function identifierOf(snapshots) {
  const value = snapshots?.[0]?.Fields?.find(([name]) => name === 'identifier')?.[1];
  return /^\d+$/.test(value) ? Number(value) : undefined;
}

/**
 * Returns a node's fields, with its wall clock's reading at the cursor in place of the last one that the node took.
 * @param {string[][]} fields
 * @param {{At: number, Wall: number, Rate: number} | undefined} reading the latest
 * @returns {string[][]}
 */
function withPresentWall(fields, reading) {
  if (!reading) return fields;
  const wall = Math.round(reading.Wall + reading.Rate * (session.now - reading.At));
  const text = (wall < 0 ? '-' : '') + player.stages[0].clock(Math.abs(wall));
  return fields.map(([name, value]) => [name, name === 'wall time' ? text : value]);
}

// nodesNow returns each node's status from the diagram, together with its fields, its log and its running timers.
export function nodesNow() {
  const { now } = session, states = present()?.States, nodes = player.stages[0].nodes();
  nodes.forEach((n, j) => {
    const state = latest(states?.Nodes[j], now);
    Object.assign(n, { fields: n.down ? [] : state?.Fields ?? [], log: state?.Log, followers: n.down ? undefined : state?.Followers, timers: [] });
    n.fields = withPresentWall(n.fields, latest(states?.Walls[j], now));
    n.term = termOf(n, states?.TermName || 'term');
    n.identifier = identifierOf(states?.Nodes[j]);
  });
  for (const timer of states?.Timers ?? []) {
    if (timer.Set > now) break;
    if (timer.End > now) nodes[timer.Node].timers.push(timer);
  }
  for (const n of nodes) n.timers.sort((a, b) => a.Due - b.Due);
  return nodes;
}

function setText(id, text) { if ($(id).textContent !== text) $(id).textContent = text; }

function narration(scene) {
  const { Scene, Why } = session.runs[0];
  if (!Scene) return Why;
  return !scene ? '' : latest(scene.Lines, session.now)?.Text || 'Press Play, or select a node and act on it.';
}

function showRequests(scene) {
  const { now } = session, sent = (scene?.Requests ?? []).filter((r) => r.At <= now).slice(-4);
  $('requests').replaceChildren(...sent.map((r) => {
    const over = r.Result && r.End <= now;
    const route = over && r.Via ? `, answered by ${r.Via}` : '';
    return element('li', {}, `${r.Name}, sent to n${r.To}${route}: `, element('b', over && !r.OK ? { class: 'bad' } : {}, over ? r.Result : `pending at ${player.stages[0].clock(now)}`));
  }));
}

export function showState(nodes, chosen, choose) {
  const scene = present(), [stage] = player.stages, { Servers } = session.runs[0].Reading;
  if (!('stale' in document.body.dataset)) setText('narration', narration(scene));
  setText('state-title', `State at ${stage.clock(session.now)}`);
  showRing({ nodes, servers: Servers, chosen, choose, stage, now: session.now });
  showLog(nodes, scene?.States, session.now, chosen);
  showRequests(scene);
}
