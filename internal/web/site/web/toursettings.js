// The settings that a step of a tour offers next to its text, so that the reader need not look for them below the run.

import { $, element } from './dom.js';
import { session } from './session.js';
import { changeSetting } from './settings.js';

// shortName keeps the last two parts of a path: "shop.workers" for "services.shop.workers".
const shortName = (path) => path.split('.').slice(-2).join('.');

function field(path) {
  const input = element('input', { name: path, autocomplete: 'off', autocapitalize: 'off', spellcheck: false, enterkeyhint: 'done' });
  input.onchange = () => {
    input.defaultValue = input.value;
    changeSetting(path, input.value, input);
  };
  return element('label', { title: path }, shortName(path), ' ', input);
}

export function offerSettings(paths) {
  $('tour-settings').replaceChildren(...paths.map(field));
}

// showOfferedSettings fills in the values of the current run, except where the reader is typing.
export function showOfferedSettings() {
  for (const input of $('tour-settings').querySelectorAll('input')) {
    if (input === document.activeElement && input.value !== input.defaultValue) continue;
    input.defaultValue = session.runs[0].Reading.Values[input.name] ?? '';
    input.value = input.defaultValue;
    input.size = Math.max(input.value.length, 6);
  }
}
