// The editor of the scenario's YAML. Text that the reader has typed stays in it until it is run, or is set aside and can be restored.

import { $ } from './dom.js';

let given = ''; // the last text that the page has put into the editor
let ofRun = null; // the text of the run that is shown

/** @type {string[]} the typed texts that another has displaced, the latest last */
const setAside = [];

// A textarea turns every line ending into \n.
const normalized = (/** @type {string} */ text) => text.replace(/\r\n?/g, '\n');

/** @returns {boolean} whether the editor holds typed text that has not been run */
export const hasTypedText = () => $('source').value !== given;

function showButtons() {
  $('unrun').hidden = ofRun === null || $('source').value === ofRun;
  $('restore').hidden = !setAside.length;
}

/**
 * Puts a text into the editor, and sets aside what was typed.
 * @param {string} text
 */
export function openText(text) {
  if (hasTypedText() && $('source').value === normalized(text)) return; // it still counts as typed
  if (hasTypedText()) setAside.push($('source').value);
  given = normalized(text);
  $('source').value = given;
  showButtons();
}

/**
 * Shows the text of a new run, unless the editor holds typed text that the run has not used.
 * @param {string} text
 * @param {string} used the text from which the run was made, before any overrides
 */
export function offerText(text, used) {
  ofRun = normalized(text);
  if (!hasTypedText() || $('source').value === normalized(used)) {
    given = ofRun;
    $('source').value = given;
  }
  showButtons();
}

$('source').oninput = showButtons;

$('show-run-text').onclick = () => {
  openText(ofRun);
  $('source').focus();
};

$('restore').onclick = () => {
  const text = setAside.pop();
  if (hasTypedText()) setAside.unshift($('source').value);
  $('source').value = text;
  $('source').focus();
  showButtons();
};
