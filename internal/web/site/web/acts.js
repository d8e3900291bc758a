// Acts: the nodes as they are at present, and what can be done to them. Each act is an override of the scenario.

import { $, element, span } from './dom.js';
import { player } from './player.js';
import { change, session, undo } from './session.js';
import { bySite } from './sites.js';
import { starterOf } from './starters.js';
import { nodesNow, showState } from './state.js';
import { stepMentions } from './tourview.js';

const CHOOSE = 'Select a node first: press its name, or click its lane.';
const CHOOSE_MESSAGE = 'Select a message first: click its arrow, or step to it.';

const UNITS = { us: 1e3, µs: 1e3, ms: 1e6, s: 1e9 }; // in nanoseconds
const DEFAULT_TIMEOUT = 1e9; // nanoseconds, for a client that the page adds
const TIMEOUTS_AFTER = 2, TIMERS_AFTER = 3; // how many of a client's timeouts, and of the longest timer, follow an action
const MOST_GROWTH = 4; // a long timer adds at most this multiple of the run's length
const MOST_FOR_TICKS = 10e9; // nanoseconds
const OPEN_ENDED = 10; // a run without a duration may last this multiple of its length
const MOST_PICKS = 9;

let chosen = [], nodes = [];
let used = false; // an action has used the selection; it stays for further actions, and the next click on a node starts a new one

const names = (list) => list.map((j) => nodes[j].name).join(', ');
const list = (ids) => `[${ids.join(', ')}]`;
const all = (state) => chosen.length > 0 && chosen.every((j) => nodes[j][state]);

// written is a time of the picture as the scenario has it, of which a run may leave some out.
const written = (ns) => span(BigInt(ns) + BigInt(session.runs[0].Skips?.findLast((s) => s.At <= ns)?.Sum ?? 0));

// An action happens at the next whole microsecond, so that everything up to the cursor stays the same.
const actionTime = () => (Math.floor(session.now / 1000) + 1) * 1000;

// timeNeeded returns how long the run must go on after an action, for it to take effect and for the next action to follow.
function timeNeeded(how, end) {
  const timeout = session.runs[0].Reading.OperationTimeout ?? DEFAULT_TIMEOUT;
  const forRequest = how.Request ? TIMEOUTS_AFTER * timeout : 0;
  const longestTimer = Math.max(0, ...nodes.flatMap((n) => n.timers.map((t) => t.Due - t.Set)));
  const forTimers = Math.min(TIMERS_AFTER * longestTimer, MOST_GROWTH * end);
  const forTicks = Math.min(how.At / 2, MOST_FOR_TICKS); // a protocol that counts ticks has only short timers
  return Math.max(forRequest, forTimers, forTicks);
}

// extended makes the run last as long as an action needs. A scenario without a duration gets one, because a node that is cut off may
// ask forever.
function extended(how) {
  const { Reading, Skips } = session.runs[0], { end } = player.stages[0].r.head;
  if (Skips?.length) return how; // availability.window keeps the time after each fault
  const needed = (how.arrives ?? how.At) + timeNeeded(how, end);
  const sets = Reading.Values.until && needed > end ? ['until=null'] : [];
  const least = Reading.Duration ? needed : Math.max(needed, OPEN_ENDED * (end || DEFAULT_TIMEOUT));
  if (least <= Reading.Duration) return { ...how, Set: [...how.Set, ...sets] };
  const grain = 10 ** (Math.floor(Math.log10(least)) - 1); // for two significant digits
  const duration = span(Math.ceil(least / grain) * grain);
  return { ...how, Set: [...how.Set, ...sets, 'duration=' + duration], says: `${how.says} The run now lasts ${Reading.Duration ? '' : 'at most '}${duration}.` };
}

// request sends a read or a write to the selected server. A scenario without clients gets one that sends nothing else.
function request(operation) {
  const { Servers, Values, Written } = session.runs[0].Reading, At = actionTime(), key = $('key').value.trim() || 'x';
  if (chosen.length !== 1 || chosen[0] >= Servers) return 'Select one server first: press its name, or click its lane.';
  let value;
  for (let i = 0; operation === 'put' && (!value || Written?.includes(value)); i++) value = String.fromCharCode(65 + i % 26) + (Math.floor(i / 26) || '');
  const fields = `at: ${written(At)}, to: ${chosen[0]}, operation: ${operation}, key: ${JSON.stringify(key)}${value ? `, value: "${value}"` : ''}`;
  const client = Values.clients ? [] : [`clients={count: 1, timeout: ${span(DEFAULT_TIMEOUT)}, workload: {loop: none}}`];
  return { At, Request: true, says: `At ${player.stages[0].clock(At)} you send a ${value ? 'write' : 'read'} to n${chosen[0]}.`, Set: [...client, `clients.requests[]={${fields}}`] };
}

const noFaultsAfter = (time) => `This scenario allows no faults after ${player.stages[0].clock(time)}. Go back in time, or change budget.healed in its YAML.`;

function fault(says, kind, keys = {}) {
  const At = actionTime();
  const { Healed } = session.runs[0].Reading;
  if (At >= Healed) return noFaultsAfter(Healed);
  const fields = Object.entries({ kind, ...keys, at: written(At) }).map((pair) => pair.join(': '));
  return { At, says: `At ${player.stages[0].clock(At)} ${says}.`, Set: [`faults[]={${fields.join(', ')}}`] };
}

const toChosen = (verb, kind, keys) => chosen.length ? fault(`you ${verb} ${names(chosen)}`, kind, { nodes: list(chosen), ...keys }) : CHOOSE;

// crashInBroadcast crashes the selected node inside the handler whose messages are in flight, or returns null if there is no such handler.
// A store's heartbeats are nearly always in flight, and another run has other handlers, so there a crash is a plain one.
function crashInBroadcast() {
  const { Values, Defaults, Serves } = session.runs[0].Reading;
  const addsWrites = 'params.durable' in Defaults && player.stages[0].r.given; // a crash makes logical clocks durable, which changes the handlers
  const isPlain = Serves || addsWrites || session.state.other || Values.budget; // a budget may refuse a fault
  const cut = chosen.length === 1 && !isPlain && player.stages[0].broadcast(chosen[0]);
  if (!cut) return null;
  const whom = cut.reached.map((j) => 'n' + j).join(', ');
  const says = `At ${player.stages[0].clock(cut.sent)} you crash ${names(chosen)} in the middle of its broadcast, which reaches only ${whom}.`;
  const inHandler = `faults[]={kind: crash, node: ${chosen[0]}, effect: ${cut.effects}, at: ${written(Math.max(cut.sent - 1, 0))}}`;
  const atTheLatest = `faults[]={kind: crash, node: ${chosen[0]}, at: ${written(cut.sent + 1)}}`; // another setting may move the handler
  return { At: cut.sent || 1, says, Set: [inHandler, atTheLatest] };
}

const liesOfChosen = () => (session.runs[0].Reading.Liars ?? []).filter((l) => chosen.includes(l.Node));
const chosenAreLiars = () => chosen.length > 0 && chosen.every((j) => liesOfChosen().some((l) => l.Node === j));

// lie makes the selected servers Byzantine. A store's server lies from the cursor on. Any other protocol starts at once, and may have
// sent all its messages by then, so its nodes lie from the start.
function lie() {
  const { Servers, Serves, Healed } = session.runs[0].Reading;
  if (!chosen.length) return CHOOSE;
  if (chosen.some((j) => j >= Servers)) return 'Only a server can lie. Select servers only.';
  const At = Serves ? actionTime() : 0;
  if (At >= Healed) return noFaultsAfter(Healed);
  const honest = chosen.filter((j) => !liesOfChosen().some((l) => l.Node === j));
  // A commander that tells everyone the same lie has merely given another order.
  const Set = honest.map((j) => `faults[]={kind: lie, node: ${j}, how: ${nodes[j].leads ? 'twofaced' : 'corrupt'}, at: ${written(At)}}`);
  const whom = honest.map((j) => `${nodes[j].name} lies to ${nodes[j].leads ? 'the odd-numbered nodes' : 'everyone'}`).join(', and ');
  return Serves ? { At, Set, says: `From ${player.stages[0].clock(At)} on, ${whom}.` } : fromStart(Set, `From the start, ${whom}.`);
}

// stopLying removes the lies from the scenario, because a node that has ever lied counts as faulty.
function stopLying() {
  const Set = liesOfChosen().map((l) => `faults[${l.Fault}]=null`);
  const says = `${names(chosen)} ${chosen.length > 1 ? 'are' : 'is'} now honest for the whole run.`;
  return session.runs[0].Reading.Serves ? { At: actionTime(), Set, says } : fromStart(Set, says);
}

// fromStart is an action that changes the whole run. Its effect is sought after time 0, at which the nodes only take their roles.
const fromStart = (Set, says) => ({ At: 1, fromStart: true, Set, says });

// Each returns what it would do, or a sentence on why it cannot.
const ACTS = {
  write: () => request('put'),
  read: () => request('get'),
  crash: () => all('down') ? toChosen('restart', 'recover') : crashInBroadcast() ?? toChosen('crash', 'crash'),
  pause: () => all('paused') ? toChosen('thaw', 'resume') : toChosen('freeze', 'pause'),
  cut() {
    const { Servers } = session.runs[0].Reading, serversOnly = Servers > 1 && chosen.every((j) => j < Servers); // clients can reach both sides
    const rest = [...nodes.keys()].filter((j) => !chosen.includes(j) && (!serversOnly || j < Servers));
    return !chosen.length ? CHOOSE : !rest.length ? 'Leave at least one node on the other side of the partition.' : fault(`you cut off ${names(chosen)}`, 'partition', { from: list(chosen), to: list(rest) });
  },
  link: () => chosen.length !== 2 ? 'Select the two ends of the link first.'
    : fault(`you cut the link between n${chosen[0]} and n${chosen[1]}`, 'partition', { from: list([chosen[0]]), to: list([chosen[1]]) }),
  heal: () => nodes.some((n) => n.side) ? fault('you heal the network', 'heal') : 'There is no partition at this time.',
  lie: () => chosenAreLiars() ? stopLying() : lie(),
  move() {
    const by = $('by').value.trim(), back = by.startsWith('-'); // the clock that timers run on never goes back
    if (!/^[-+]?(\d*\.?\d+ ?[a-zµ]+)+$/.test(by)) return 'Write the step next to the button, as a number with a unit, such as 50ms or -2s.';
    return toChosen(back ? 'set back the wall clock of' : 'move forward the clock of', back ? 'wall-step' : 'clock-step', { by: JSON.stringify(by) });
  },
  lose() {
    const m = player.stages[0].message();
    if (!m) return CHOOSE_MESSAGE;
    const omitted = m.first && !session.runs[0].Reading.Values.budget; // a budget may refuse a fault
    const set = omitted ? `faults[]={kind: omit-send, node: ${m.from}, peers: [${m.to}], p: 1, max: 1, at: ${written(m.sent - 1)}, for: 2ns}` : `network.drop[]="n${m.from}->n${m.to}#${m.k}"`;
    return { At: m.sent || session.now, says: `You drop the message from n${m.from} to n${m.to}.`, Set: [set] };
  },
  delay() {
    const m = player.stages[0].message(), [, number, unit] = $('delay-by').value.trim().match(/^(\d{1,6}(?:\.\d+)?) ?(us|µs|ms|s)$/) ?? [];
    const by = Math.round(number * UNITS[unit]), { Healed } = session.runs[0].Reading;
    if (!m) return CHOOSE_MESSAGE;
    if (!(by > 0)) return 'Write the delay next to the button, as a positive number with a unit, such as 50ms or 2s.';
    if (m.sent === 0) return 'This message leaves as the run starts, before any fault can begin. Select a later one.';
    if (m.sent >= Healed) return noFaultsAfter(Healed);
    const link = `from: [${m.from}], to: [${m.to}], one-way: true`;
    const set = `faults[]={kind: disturb, ${link}, delay: ${span(by)}, at: ${written(m.sent - 1)}, for: 2ns}`;
    const which = m.alone ? `the message from n${m.from} to n${m.to}` : `the messages that n${m.from} sends to n${m.to} at that moment`;
    const arrives = m.arrives + by, [start, stop] = player.stages[0].times(), times = [start, Math.max(stop, arrives + (arrives - start) / 10)];
    return { At: m.sent, arrives, times, says: `You delay ${which} by ${player.stages[0].clock(by)}.`, Set: [set] };
  },
  undo: () => session.past.length ? {} : 'There is nothing to undo.',
};

const OVER = 'The run was stopped here, as the headline says. Go back in time first.';

const changesThePast = (id) => ['undo', 'lose', 'delay'].includes(id) || id === 'lie' && (chosenAreLiars() || !session.runs[0].Reading.Serves);

// onlyInFirstRun says why the other protocol of a comparison could not get an action, or returns '' if it can.
function onlyInFirstRun(id) {
  const { other } = session.state;
  if (!starterOf(other) || id === 'heal' || id === 'undo' || id === 'lie' && chosenAreLiars()) return '';
  if (id === 'lose' || id === 'delay') return `${other} sends other messages, so only one run would get this action. End the comparison first.`;
  const alone = chosen.filter((j) => session.runs[1].Unmatched.Nodes?.includes(j));
  if (!alone.length || id === 'cut' && alone.length < chosen.length) return '';
  return `${other} has no node with the role of ${names(alone)}, so only one run would get this action. Select another node, or end the comparison.`;
}

function plan(id) {
  if (!changesThePast(id) && session.runs[0].Stopped && session.now >= player.stages[0].r.head.end) return OVER;
  return onlyInFirstRun(id) || ACTS[id]();
}

// act runs the scenario with an action. After a fault, the run plays on to the effect, so that the reader sees the timers run out.
function act(id, how) {
  const playsFrom = how.Request ? undefined : how.At;
  const field = id === 'move' ? $('by') : undefined;
  return change({}, { ...extended(how), Acted: true, keepsView: !how.times, playsFrom, field });
}

for (const id in ACTS) {
  $(id).onclick = async () => {
    const how = plan(id);
    if (typeof how === 'string') $('sentence').textContent = how;
    else if (id === 'undo') await undo();
    else if (await act(id, how)) used = true;
    showNodes();
  };
}

$('delay-by').oninput = () => showNodes();

export function forgetChoice(how) { if (how.At === undefined || how.origin !== undefined) chosen = []; }

const IN_FIRST_RUN = 'Select a node in the first run. In the second, the action goes to the node that has the same role.';

export function showNodes(pointed, side = 0) {
  if (side > 0 && pointed !== undefined && starterOf(session.state.other)) { // its nodes have other numbers
    $('sentence').textContent = IN_FIRST_RUN;
    chosen = [];
    pointed = undefined;
  }
  const [stage] = player.stages, row = $('nodes');
  nodes = nodesNow();
  chosen = (pointed === undefined ? chosen : [pointed]).filter((j) => j < nodes.length);
  if (pointed !== undefined) used = false;
  const order = bySite(nodes), isInOrder = row.children.length === order.length && order.every((j, k) => row.children[k].id === 'node-' + j);
  if (!isInOrder) row.replaceChildren(...order.map((j) => chip(j)));
  order.forEach((j, k) => fill(row.children[k], nodes[j], chosen.includes(j)));
  showPicks();
  for (const id in ACTS) $(id).ariaDisabled = typeof plan(id) === 'string';
  // The reader of a tour looks for a button by its name before selecting a node.
  const offers = (name, state) => chosen.length ? all(state) : stepMentions(name) && nodes.some((n) => n[state]);
  $('crash').textContent = offers('Restart', 'down') ? 'Restart' : 'Crash';
  $('pause').textContent = offers('Thaw', 'paused') ? 'Thaw' : 'Freeze';
  $('lie').textContent = chosenAreLiars() ? 'Stop lying' : 'Lie';
  $('lie').hidden = !session.runs[0].Reading.Lies;
  $('event').textContent = stage.words() && `${stage.words()}. Its possible causes have a solid border, and its possible effects a dashed one.`;
  $('requesting').hidden = !session.runs[0].Reading.Serves || !session.runs[0].Scene;
  showState(nodes, chosen, toggle);
  stage.chosen = chosen;
  stage.ask();
}

// showPicks repeats the names of the servers next to the actions, which stay on screen.
function showPicks() {
  const row = $('picks'), { Servers } = session.runs[0].Reading, count = Servers > MOST_PICKS ? 0 : Servers;
  if (row.children.length !== count) row.replaceChildren(...nodes.slice(0, count).map((_, j) => element('button', { id: 'pick-' + j, onclick: () => toggle(j) })));
  [...row.children].forEach((pick, j) => {
    const name = (nodes[j].leads ? '♛ n' : 'n') + j;
    if (pick.textContent !== name) pick.textContent = name;
    pick.ariaPressed = chosen.includes(j);
  });
}

function toggle(j) {
  if (used) chosen = [];
  used = false;
  chosen = chosen.includes(j) ? chosen.filter((k) => k !== j) : [...chosen, j].sort((a, b) => a - b);
  showNodes();
}

function chip(j) {
  return element('button', { id: 'node-' + j, onclick: () => toggle(j) }, element('span', { 'aria-hidden': true }), element('b', {}), ' ', element('small', {}));
}

function fill(chip, n, isChosen) {
  const state = n.down ? ['down'] : [[n.role, n.text].filter(Boolean).join(', '), n.paused && 'frozen', n.ails];
  const timers = n.timers.slice(0, 1).map((t) => `${t.Name || 'timer'} in ${player.stages[0].clock(Number(Math.max(t.Due - session.now, 0).toPrecision(2)))}`);
  const lines = [...state, ...n.fields.map((f) => f.join(': ')), ...timers].filter(Boolean);
  [n.leads ? '♛ ' : '', n.name].forEach((text, i) => { if (chip.children[i].textContent !== text) chip.children[i].textContent = text; });
  const details = chip.lastChild, text = lines.join('\n') || 'up';
  if (details.textContent !== text) details.replaceChildren(...text.split(/(?<=\n)/).map((line) => element('span', {}, line)));
  chip.style.borderLeftColor = n.down || n.role === 'client' ? '' : n.color ?? '';
  chip.ariaPressed = isChosen;
  chip.classList.toggle('down', Boolean(n.down));
}
