// The overview: the views of a whole run that its scenario calls for. They come before the diagram, unless they are incidental.

import { availabilityView } from './availability.js';
import { clocksView } from './clocks.js';
import { $, element } from './dom.js';
import { player } from './player.js';
import { session } from './session.js';
import { timingView } from './timing.js';

// Each function returns a view: its name, the elements of its main and aside columns, and update, which follows the cursor.
const VIEWS = { Availability: availabilityView, Clocks: clocksView, Timing: timingView };

let views = [];

function viewsOf(run, side) {
  const names = Object.keys(VIEWS).filter((name) => run.Overview[name]);
  return names.map((name) => ({ ...VIEWS[name](run, player.stages[side]), side, says: run.Overview[name].Says }));
}

function panel(view) {
  const box = element('div', { class: 'panel ' + view.name }, element('div', { class: 'plots' }, ...view.main));
  if (view.aside.length) box.append(element('div', { class: 'aside' }, ...view.aside));
  if (session.runs.length > 1) {
    const run = view.side ? 'With ' + session.state.other : 'As written';
    box.prepend(element('p', { class: 'which' }, element('b', {}, run + ': '), view.says));
  }
  return box;
}

// forgetOverview must be called before the diagram loads another run, since the views read the diagram's nodes.
export function forgetOverview() { views = []; }

export function showOverview() {
  const buttons = () => [...document.querySelectorAll('.panel button')];
  const focused = buttons().indexOf(document.activeElement);
  views = session.runs.flatMap(viewsOf);
  const follows = (view) => view.follows && !document.body.classList.contains('touring'); // a tour arranges its own pictures
  $('overview').replaceChildren(...views.filter((v) => !v.folded && !follows(v)).map(panel));
  $('delays').replaceChildren(...views.filter(follows).map(panel));
  $('clock-errors').replaceChildren(...views.filter((v) => v.folded).map(panel));
  $('clocks-box').hidden = !views.some((v) => v.folded);
  buttons()[focused]?.focus({ preventScroll: true }); // going to another time may record the run again
  updateOverview();
}

function updateOverview() {
  for (const view of views) view.update();
}

player.moved.push(updateOverview);
player.looked.push(updateOverview);
$('clocks-box').ontoggle = updateOverview;
addEventListener('resize', updateOverview);
