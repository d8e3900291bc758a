// The sizes N, R and W of a store with read and write quorums, next to the diagram.

import { $ } from './dom.js';
import { change, session } from './session.js';
import { valueOf } from './settings.js';

/** @type {HTMLInputElement[]} each has the path of its parameter as its name */
const inputs = [...$('quorums').querySelectorAll('input')];

/** @param {{stays?: boolean}} how */
export function showQuorums(how) {
  if (how.stays) return; // the reader may be typing
  const { Values } = session.runs[0].Reading;
  const sizes = inputs.map((input) => Number(valueOf(input.name)));
  const countsReplicas = !['votes', 'read-level', 'write-level'].some((name) => Values['params.' + name]);
  $('quorums').hidden = !countsReplicas || !sizes.every(Number.isInteger);
  if ($('quorums').hidden) return;
  inputs.forEach((input, i) => { input.value = sizes[i]; });
  const [n, r, w] = sizes;
  $('overlap').textContent = r + w > n ? 'R + W > N' : 'R + W ≤ N';
}

/**
 * Returns the number of servers for n replicas. The servers that a larger N has added go again, unless an action names them.
 * @param {number} n
 * @returns {{from: number, to: number}} the scenario's own number, and the new one
 */
function serversFor(n) {
  const { Reading: { Servers }, Cast } = session.runs[0], { grown } = session.state;
  const from = grown?.to === Servers ? grown.from : Servers;
  const named = (Cast.Actions ?? []).flatMap((action) => action.Targets.flatMap((target) => target.Nodes ?? []));
  return { from, to: Math.max(from, n || 0, ...named.filter((id) => id < Servers).map((id) => id + 1)) };
}

/** @param {HTMLInputElement} input */
function apply(input) {
  const overrides = [`${input.name}=${input.value}`];
  let { grown } = session.state;
  if (input.name === 'params.replicas') {
    grown = serversFor(input.valueAsNumber);
    if (grown.to !== session.runs[0].Reading.Servers) overrides.push(`nodes=${grown.to}`);
    const tooLarge = inputs.filter((quorum) => quorum.valueAsNumber > input.valueAsNumber);
    overrides.push(...tooLarge.map((quorum) => `${quorum.name}=${input.value}`));
  }
  const says = `${input.labels[0].textContent.trim()} is now ${input.value}, from the start of the run.`;
  return change({ grown }, { Set: overrides, At: session.now, keepsView: true, says, field: input });
}

for (const input of inputs) input.onchange = () => apply(input);
