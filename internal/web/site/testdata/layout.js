// Measures what a reader sees of a tour's step, for layout_browser_test.go. It does not use the page's own marks for what to show.
(async () => {
  const { player: { stages: [stage] } } = await import('./player.js');
  const all = (selector) => [...document.querySelectorAll(selector)];
  const rendered = (selector) => all(selector).filter((e) => e.checkVisibility());
  const nameOf = (e) => e.id || e.name || e.className || e.tagName;
  const text = all('#tour-caption, #tour-try').map((e) => e.textContent).join(' ');

  // isOnScreen reports whether both ends of an element are in the window, and not under anything else.
  function isOnScreen(e) {
    const { left, right, top, bottom } = e.getBoundingClientRect();
    const uncovered = (y) => e.contains(document.elementFromPoint((left + right) / 2, y));
    return left >= 0 && right <= innerWidth && uncovered(top + 2) && uncovered(bottom - 2);
  }

  // rowsOf returns the rows of pixels in the window that a picture fills. An image may not fill its box.
  function rowsOf(e) {
    const box = e.getBoundingClientRect();
    const height = e.naturalWidth ? Math.min(box.height, box.width * e.naturalHeight / e.naturalWidth) : box.height;
    const top = Math.round(box.top + (box.height - height) / 2);
    return Array.from({ length: height }, (_, i) => top + i).filter((y) => y >= 0 && y < innerHeight);
  }

  await Promise.all(rendered('#system img').map((image) => image.decode()));
  const pictures = rendered('#stage-0, #overview .panel, #ring, #log, #nodes button, #system img');
  const others = rendered('#tour p, #tour :is(button, input), #tour-table, #requests, #controls :is(button, input), #headline, #narration');
  const cutOff = [...pictures, ...others].filter((e) => !isOnScreen(e)).map(nameOf);
  if (rendered('#stage-0').length && stage.maxTop > 1) cutOff.push('lanes');

  const buttons = all('#actions button, #play, #back, #step');
  const wordsOf = (button) => button.id === 'crash' ? ['Crash', 'Restart'] : [button.textContent];
  const needs = [
    [/\bn\d/, '#stage-0, #ring, #nodes, .component'],
    [/\b(diagram|arrow|event)\b/, '#stage-0'],
    [/\b(entry|Their logs|whole log)\b/, '#log'],
    [/\b(outage|skew|formula|GST)\b/, '#overview'],
    [/\btimers?\b/, '#ring, #nodes'],
    [/Compare/, '#nodes'],
    [/timeline/, '#system figure:last-child img'],
    [/slider/, '#time'],
    [/\bseed\b/, '#seed'],
    [/\bselect\b/i, '#picks'],
    [/\bcell\b/, '#tour-table'],
    ...buttons.map((button) => [new RegExp(`([Pp]ress|with) (${wordsOf(button).join('|')})`), '#' + button.id]),
  ];
  const unmentioned = rendered('#actions button').filter((button) => !wordsOf(button).some((word) => text.includes(word)));
  return {
    PictureShare: new Set(pictures.flatMap(rowsOf)).size / innerHeight,
    CutOff: cutOff,
    Missing: needs.filter(([words, selector]) => words.test(text) && !rendered(selector).length).map(([, selector]) => selector),
    Extra: [...unmentioned, ...rendered('#headline, #narration, #sentence')].map(nameOf),
  };
})();
