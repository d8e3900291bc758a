// The start page: a run, questions by topic, and the list of all scenarios. It needs no engine.

import { $, element, quiet } from './dom.js';
import { contents } from './engine.js';

const grouped = (items, keyOf) => [...new Set(items.map(keyOf))].map((key) => [key, items.filter((item) => keyOf(item) === key)]);

function question({ Name, Question, Algorithm, Steps }) {
  const href = '#' + new URLSearchParams({ tour: Name, step: 1 });
  const length = Steps.length > 1 ? `${Steps.length} steps` : '1 step';
  return element('li', {}, element('a', { href }, Question, ' ', element('small', {}, element('b', {}, Algorithm), ` · ${length}`)));
}

function starter({ Name, About }) {
  return element('li', {}, element('a', { href: '#' + new URLSearchParams({ watch: Name }), title: About }, Name));
}

function scenario({ Name, About }) {
  return element('li', {}, element('a', { href: '#' + new URLSearchParams({ name: Name }) }, Name), About ? ': ' + About : '');
}

const sections = (groups, item) => groups.map(([title, items]) => element('section', {}, element('h2', {}, title), element('ul', {}, ...items.map(item))));

// showCover draws the run that was simulated when the page was built. It is only a picture, and a click opens the run.
function showCover({ Stage, Narration, Link }) {
  const frame = element('iframe', { src: 'stage.html', title: 'A space-time diagram of the run', inert: '' });
  frame.onload = () => {
    frame.contentDocument.body.classList.add('brief', 'still');
    const stage = frame.contentWindow.makeStage(Stage, { pointed() {}, looked() {} });
    stage.showTimes(0, Stage.head.end);
    stage.seek(Stage.head.end);
  };
  $('cover-says').textContent = Narration;
  $('cover-link').href = Link;
  $('cover').prepend(element('div', { onclick: () => $('cover-link').click() }, frame));
  $('cover').hidden = false;
}

export const onStartPage = () => !$('start').hidden;

// wantsStartPage reports whether a link's fragment leads to the start page.
export const wantsStartPage = (fragment) => fragment === '#start' || (fragment === '' && !contents.OpensScenario);

export function showStartPage() {
  const returning = performance.getEntriesByName('ready').length > 0;
  quiet();
  document.title = 'lightcone';
  $('start').hidden = false;
  $('run-page').hidden = true;
  $('scenario').value = '-';
  document.body.classList.add('start');
  if (contents.Cover && $('cover').hidden) showCover(contents.Cover);
  if (returning) $('start-title').focus({ preventScroll: true });
  scrollTo(0, 0);
}

// leaveStartPage shows the run's page. If the address still leads to the start page, the Back button will return there.
export function leaveStartPage() {
  if (!onStartPage()) return;
  if (wantsStartPage(location.hash)) history.pushState(null, '', location.href);
  const hadFocus = $('start').contains(document.activeElement);
  $('start').hidden = true;
  $('run-page').hidden = false;
  document.body.classList.remove('start');
  scrollTo(0, 0);
  if (hadFocus) $('about').focus();
}

$('topics').append(...sections(grouped(contents.Tours ?? [], (t) => t.Topic), question));
$('starters').querySelector('ul').append(...contents.Starters.map(starter));
$('all-scenarios').append(element('summary', {}, `All ${contents.Scenarios.length} scenarios`), ...sections(grouped(contents.Scenarios, (s) => s.Group), scenario));
