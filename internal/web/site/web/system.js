// The system view: a run of services opens on its graph and its timeline, with the diagram one click away.

import { $, element } from './dom.js';
import { session } from './session.js';

const PICTURES = ['graph', 'timeline']; // the first figures of the report, as a tour names them

let shownFor; // the name of the scenario for which a view was chosen

function show(system) {
  document.body.classList.toggle('system', system);
  $('view-system').ariaPressed = system;
  $('view-diagram').ariaPressed = !system;
}

export function showSystem(how) {
  const { runs, state } = session, services = !runs[0].Scene;
  const figuresOf = (run) => (run.Sections ?? []).flatMap((s) => s.Figures ?? []).slice(0, PICTURES.length);
  $('views').hidden = !services;
  $('system').replaceChildren(...services ? runs.map((run, side) => element('div', {},
    ...runs.length > 1 ? [element('h2', {}, `${side ? 'With ' + state.other : 'As written'}: ${run.Headline}`)] : [],
    ...figuresOf(run).map((f, i) => element('figure', { class: 'scroll', tabindex: 0, 'data-picture': PICTURES[i] },
      element('img', { src: 'data:image/svg+xml;base64,' + f.SVG, alt: f.Alt }))))) : []);
  if (!services || shownFor !== state.Name && !how.stays) show(services && figuresOf(runs[0]).length > 0);
  for (const graph of $('system').querySelectorAll('figure:first-of-type')) graph.scrollLeft = (graph.scrollWidth - graph.clientWidth) / 2;
  shownFor = services ? state.Name : undefined;
}

$('view-system').onclick = () => show(true);
$('view-diagram').onclick = () => show(false);
