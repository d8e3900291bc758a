// Results: the report of a run, and what differs between two.

import { $, element } from './dom.js';
import { player } from './player.js';
import { change, session, settled } from './session.js';
import { valueOf } from './settings.js';
import { starterOf } from './starters.js';

function table(name, columns, rows) {
  const cell = (tag) => (text, i) => element(text ? tag : 'td', columns[i].Numeric ? { class: 'number' } : {}, text);
  return element('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': name }, element('table', {},
    element('thead', {}, element('tr', {}, ...columns.map((c) => c.Name).map(cell('th')))),
    element('tbody', {}, ...rows.map((row) => element('tr', {}, ...row.map(cell('td')))))));
}

const texts = (grid) => (grid?.Rows ?? []).map((row) => row.map((c) => c.Text));

function section(s) {
  const heading = s.Heading ? [element('h2', {}, s.Heading)] : []; // a report's opening section has none
  return element('div', {}, ...heading, ...s.Table ? [table(s.Heading, s.Table.Columns ?? [], texts(s.Table))] : [], ...(s.Text ?? []).map((t) => element('p', {}, t)),
    ...(s.Figures ?? []).map((f) => element('img', { src: 'data:image/svg+xml;base64,' + f.SVG, alt: f.Alt })));
}

export function showSections() { $('results').replaceChildren(...(session.runs[0].Sections ?? []).map(section)); }

// The load test of a system of services takes several more simulations, so it waits until the results are opened.
$('results-box').ontoggle = async () => {
  await settled();
  const [run] = session.runs;
  if ($('results-box').open && run && !run.Scene && !run.LoadTested && !('stale' in document.body.dataset)) await change({}, { At: session.now, stays: true });
};

export function showResults() {
  const [run] = session.runs;
  Object.assign($('verdict'), { textContent: run.Verdict, className: run.Verdict === 'pass' ? '' : 'bad' });
  $('note-count').textContent = run.Notes ? `; notes: ${run.Notes}` : '';
  $('facts').textContent = `${run.Events} events, digest ${run.Digest}`;
  showSections();
  $('differences').replaceChildren(...session.runs.length > 1 ? differences() : []);
}

// compared returns the setting in which two runs differ, and its two values.
function compared() {
  const { state } = session;
  const override = starterOf(state.other) ? 'protocol=' + state.other : state.other;
  const [, key, other] = override.match(/^([^=]*)=?(.*)$/s);
  return { key, values: [valueOf(key), other === 'null' ? 'none' : other] };
}

// headline covers every run that is shown.
export function headline() {
  const missing = session.runs[1]?.Unmatched.Actions; // only a link can have any
  if (!missing) return outcomes();
  const times = missing.map((at) => player.stages[0].clock(at)).join(', ');
  return `These runs are not comparable: ${session.state.other} has no node for the action at ${times}. ${outcomes()}`;
}

function outcomes() {
  const [first, second] = session.runs.map((run) => run.Headline);
  if (second === undefined) return first;
  if (first === second) return first && `In both runs: ${first}`;
  const { key, values } = compared();
  return [first, second].map((text, side) => text && `With ${key === 'protocol' ? '' : key + ' = '}${values[side]}: ${text}`).join(' ');
}

function differences() {
  const { runs } = session, { key, values } = compared();
  runs.forEach((run, side) => { $('caption-' + side).textContent = `${key} = ${values[side]}: ${run.Verdict}`; });
  const [a, b] = runs.map((run) => new Map(texts(run.Sections?.find((s) => s.Heading === 'Metrics')?.Table).map((row) => [row[0], row])));
  const omitted = runs.flatMap((run) => run.Compared.Omitted ?? []);
  const rows = [...new Map([...a, ...b])].filter(([name]) => !omitted.includes(name)).map(([name]) => comparedRow(name, a.get(name), b.get(name)));
  if (rows.every((row) => row[1] === row[2])) return [element('p', {}, runs[0].Digest === runs[1].Digest ? 'The setting changes nothing in this run.' : 'The runs differ, but their metrics are the same.')];
  const names = [...new Set(runs.flatMap((run) => run.Compared.Leading ?? []))];
  const leading = names.flatMap((name) => rows.filter((row) => row[0] === name && row[1] && row[2]));
  const rest = rows.filter((row) => row[1] !== row[2] && !leading.includes(row));
  const columns = [{ Name: 'metric' }, ...values.map((Name) => ({ Name, Numeric: true }))];
  if (!leading.length) return [table('Metrics that differ', columns, rest)];
  const folded = element('details', {}, element('summary', {}, `Other metrics that differ (${rest.length})`), table('Other metrics that differ', columns, rest));
  return [table('Leading metrics', columns, leading), ...rest.length ? [folded] : []];
}

// comparedRow gives each value its own unit, since one run may have milliseconds where the other has seconds.
function comparedRow(name, ...rows) {
  return [name, ...rows.map((row) => row?.[1] ? `${row[1]} ${row[2] ?? ''}`.trim() : '')];
}
