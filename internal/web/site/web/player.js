// The player: the pictures, and the present that moves through them.

import { $ } from './dom.js';
import { change, session, settled } from './session.js';

export const player = {
  stages: [],
  moved: [], // called when the cursor moves, with the node that was clicked, if any, and the number of its run
  looked: [], // called when the diagram's window moves
};

const CROSSING = 4000; // milliseconds that playing takes to cross the diagram's window
const REPLAY = 3000; // milliseconds from a cause to its effect

const { stages } = player, frames = [];
let playing = 0, following = false, asked = false, refill; // asked: the user has said whether details are wanted

let destination = null; // the time at which the replay from a cause stops; null if none is playing

// restingTime returns the time of the cursor, or the time that it is on its way to.
export const restingTime = () => destination ?? session.now;

const wantsNoMotion = () => matchMedia('(prefers-reduced-motion: reduce)').matches;

const visible = () => stages.slice(0, session.runs.length);
const end = () => Math.max(...visible().map((s) => s.r.head.end));

const host = {
  pointed(stage, time, node) {
    play(false);
    seek(time, node, stages.indexOf(stage));
    const touring = document.body.classList.contains('touring'); // the details would displace the step's pictures
    if (stage.words() && stage.w > 1100 && !asked && !touring) showMore(true);
  },
  looked(stage) {
    if (following) return;
    following = true;
    for (const other of visible()) if (other !== stage) other.showTimes(...stage.times());
    following = false;
    for (const tell of player.looked) tell();
  },
};

const frame = (side) => frames[side] ??= new Promise((resolve) => {
  Object.assign($('stage-' + side), { onload: (e) => resolve(e.target.contentWindow), src: 'stage.html' });
});

// continued returns a window that continues the current one after a change at the time `changed`, and reaches the run's moment. It
// returns undefined if that window is recorded only in part, since the engine then picks the window.
function continued({ Moment, Stage: { head } }, changed) {
  const [start, stop] = stages[0].times(), from = Moment.At > stop ? Math.max(start, changed - (stop - start) / 2) : start;
  const to = Math.max(stop, Moment.At + (Moment.At - from) / 6);
  return from < Moment.At && from >= head.from && !(head.leftAfter && to > head.to) ? [from, to] : undefined;
}

// around returns a window with an action and its effect. A fault that is in view together with its effect moves nothing.
function around({ Moment, Stage: { head } }, { At, Request }) {
  const [start, stop] = stages[0].times();
  if (At < head.from || Moment.At < At) return undefined;
  if (!Request && start <= At && Moment.At <= stop) return [start, stop];
  const length = Request ? Moment.At - At : Math.max(Moment.At - At, (stop - start) / 2);
  return length > 0 ? [Math.max(At - length / 5, 0), At + length * 1.15] : undefined;
}

// windowOf returns the window for a new run, or undefined if the engine picks it. A tour keeps the events of its caption in view.
function windowOf(run, how) {
  if (how.stays) return stages[0].times();
  if (!how.keepsView) return how.times;
  return how.Acted && !document.body.classList.contains('touring') ? around(run, how) : continued(run, how.At);
}

export async function showRuns(how) {
  const { runs } = session, times = windowOf(runs[0], how), two = runs.length > 1;
  const windows = await Promise.all(runs.map((_, side) => frame(side)));
  if ($('second').hidden === two) showMore(false);
  $('second').hidden = $('caption-0').hidden = !two;
  document.body.classList.toggle('two', two);
  const { head } = runs[0].Stage, { Servers } = runs[0].Reading;
  const clientLanes = head.sites ? new Set(head.sites.slice(Servers)).size : 1; // the clients of a site share a lane
  $('stages').style.setProperty('--lanes', Math.min(head.nodes, Servers + clientLanes));
  following = true;
  runs.forEach((run, side) => { if (stages[side]) stages[side].load(run.Stage); else stages[side] = windows[side].makeStage(run.Stage, host); });
  following = false;
  if (times) stages[0].showTimes(...times); else host.looked(stages[0]);
  if (!how.stays) play(false);
  $('controls').inert = false;
  const playsFrom = how.playsWindow ? stages[0].times()[0] : how.playsFrom;
  if (how.stays) seek(session.now); else arrive(playsFrom, runs[0].Moment.At);
}

// arrive moves the cursor to a moment. If a cause comes before the moment, the run plays from there.
function arrive(cause, moment) {
  const from = Math.max(cause ?? moment, stages[0].r.head.from); // nothing earlier is recorded
  if (from >= moment || wantsNoMotion()) return seek(moment);
  play(true, { from, to: moment });
}

export function showMore(on) {
  $('more').ariaPressed = on;
  document.body.classList.toggle('more', on);
  for (const side of [0, 1]) $('stage-' + side).contentDocument.body.classList.toggle('plain', !on);
}

function seek(time, node, side) {
  const now = session.now = Math.round(Math.min(Math.max(time, 0), end()));
  for (const stage of visible()) stage.seek(now);
  $('time').value = now / end() * $('time').max;
  $('clock').textContent = $('time').ariaValueText = stages[0].clock(now);
  for (const tell of player.moved) tell(node, side);
  clearTimeout(refill);
  if (lacking()) refill = setTimeout(record, 150);
}

// goTo stops playing, and moves the cursor.
export function goTo(time) {
  play(false);
  seek(time);
}

// beyond reports whether a time is outside the stretch that is recorded whole.
const beyond = ({ head }, time) => time < head.from || (head.leftAfter > 0 && time > head.to);

// lacking reports whether the present is, and making the run again would help. Of two runs, one may be over.
const lacking = () => visible().some(({ r }, side) => {
  const time = Math.min(session.now, r.head.end);
  return beyond(r, time) && time !== session.runs[side].Moment.At;
});

async function record() {
  await settled();
  if (lacking() && !await change({}, { At: session.now, stays: true })) play(false);
}

// play starts or stops playing, to the end of the run or through the period of a replay. For those who want no motion, it jumps.
function play(on, replay) {
  cancelAnimationFrame(playing);
  playing = 0;
  destination = replay?.to ?? null;
  document.body.toggleAttribute('data-replaying', Boolean(replay));
  $('narration').ariaLive = on ? 'off' : 'polite';
  $('play').textContent = on ? 'Pause' : 'Play';
  if (!on) return;
  if (replay) seek(replay.from); else if (session.now >= end()) seek(0);
  const least = wantsNoMotion() ? 500 : 1;
  let last = performance.now();
  const tick = (now) => {
    playing = requestAnimationFrame(tick);
    if (now - last < least) return;
    const [from, to] = stages[0].times();
    const speed = replay ? (replay.to - replay.from) / REPLAY : (to - from) / CROSSING;
    const stop = Math.min(destination ?? Infinity, end());
    if (!lacking()) seek(Math.min(session.now + Math.max(1, speed * Math.min(now - last, 500)), stop));
    last = now;
    if (session.now >= stop) play(false);
  };
  playing = requestAnimationFrame(tick);
}

function zoom(factor) { stages[0].zoom(factor, stages[0].presentPlace()); }

// step goes to the next event. Beside the stretch there are only faults and changes of role, so the run is recorded on first.
async function step(by) {
  if (destination !== null) play(false);
  const [stage] = stages, { r, sel } = stage, next = r.time[stage.nextStop(by)];
  if (next === undefined ? (by > 0 ? r.head.leftAfter : r.head.from) > 0 : beyond(r, next)) {
    if ('busy' in document.body.dataset || !await change({}, { At: session.now, stays: true })) return;
    stage.select(by > 0 ? stage.r.id.lastIndexOf(r.id[sel]) : stage.r.id.indexOf(r.id[sel]));
  }
  const stop = stage.nextStop(by);
  if (stop >= 0) stage.select(stop); else seek(session.now + by); // the end of what is recorded
}

$('play').onclick = () => play(!playing);
$('back').onclick = () => step(-1);
$('step').onclick = () => step(1);
$('zoom-in').onclick = () => zoom(1 / 2);
$('zoom-out').onclick = () => zoom(2);
$('more').onclick = () => { asked = true; showMore($('more').ariaPressed !== 'true'); };
$('time').oninput = ({ target }) => {
  if (destination !== null) play(false); // a replay would move the cursor away again
  seek(target.value / target.max * end());
};
$('skip').onclick = (e) => { e.preventDefault(); $('play').focus(); };
frame(0);
