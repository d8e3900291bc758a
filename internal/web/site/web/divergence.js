// The point at which two compared runs diverge.

import { $ } from './dom.js';
import { change, session } from './session.js';

export function showDivergence() {
  const { divergence } = session;
  $('divergence').hidden = !divergence;
  $('divergence-says').textContent = divergence?.Says ?? '';
  $('divergence-go').hidden = !divergence?.Found;
}

$('divergence-go').onclick = () => change({}, { At: session.divergence.At, back: session.past.length });
