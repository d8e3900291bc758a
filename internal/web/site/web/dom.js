// Elements, notices and downloads. Whatever a scenario says goes into the page as text.

export const $ = (id) => document.getElementById(id);

export function element(tag, attributes, ...children) {
  const e = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') e[name] = value; else e.setAttribute(name, value);
  }
  e.append(...children);
  return e;
}

export const button = (words, onclick) => element('button', { type: 'button', onclick }, words);

export const option = (value, words = value) => element('option', { value }, words);

export const verbatim = (text) => element('pre', { tabindex: 0 }, text);

// notify says a sentence, with what there is to it and the ways on, which are functions by their words.
export function notify(sentence, ways = {}, ...more) {
  const before = document.activeElement;
  const buttons = Object.entries({ ...ways, Close() {} }).map(([words, go]) => button(words, () => { quiet(); before.focus({ preventScroll: true }); go(); }));
  $('notice').replaceChildren(element('p', {}, sentence), ...more, element('div', { class: 'row' }, ...buttons));
}

// complainAt shows an error at the field whose value caused it.
export function complainAt(field, message) {
  quiet();
  const error = element('p', { id: 'field-error', class: 'bad', role: 'alert' }, message);
  const row = field.closest('.row');
  if (row) row.append(error); else field.after(error);
  field.ariaInvalid = true;
  field.setAttribute('aria-errormessage', error.id);
  error.scrollIntoView({ block: 'nearest' });
}

// quiet removes the notice, and the error at a field.
export function quiet() {
  $('notice').replaceChildren();
  $('field-error')?.remove();
  const field = document.querySelector('[aria-invalid]');
  field?.removeAttribute('aria-invalid');
  field?.removeAttribute('aria-errormessage');
}

export function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  element('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

// span is a number of nanoseconds as a scenario has it, exactly.
export function span(ns) {
  const digits = BigInt(typeof ns === 'number' ? Math.round(ns) : ns).toString().padStart(10, '0');
  return `${digits.slice(0, -9)}.${digits.slice(-9)}`.replace(/\.?0*$/, '') + 's';
}
