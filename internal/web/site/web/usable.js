// Hides the controls that could have no effect on a run. In index.html, data-needs says what a control acts on.

import { session } from './session.js';

/** @returns {Record<string, boolean>} keyed by the values of data-needs */
function features() {
  const { Reading, Scene, Overview, Stage } = session.runs[0];
  // A store may be silent until the reader's first request, and a system of services has no scene.
  const isService = Reading.Serves || !Scene;
  // A control that is set must stay, so that the reader can reset it.
  const { Model, Loss } = Reading.Conditions;
  const messages = isService || Scene.SendsMessages || Boolean(Model || Loss);
  return {
    messages,
    links: messages && Stage.head.nodes > 2, // with two nodes, Cut off cuts the only link
    clocks: isService || Scene.SetsTimers || Scene.States.Walls.some(Boolean) || Boolean(Overview.Clocks),
  };
}

export function showUsableControls() {
  const has = features();
  for (const control of document.querySelectorAll('[data-needs]')) {
    const needs = control.dataset.needs.split(' ');
    control.classList.toggle('unusable', !needs.some((need) => has[need]));
  }
}
