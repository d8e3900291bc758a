// The table of a tour's step. The reader predicts the verdict of a cell, and the page then shows the cell's run and its verdict.

import { $, button, element } from './dom.js';
import { player } from './player.js';
import { change, session } from './session.js';

const HOLDS = 'holds';
const FAILS = 'fails';

const STORED = 'lightcone predictions';

function storedAnswers() {
  try { return new Map(JSON.parse(sessionStorage.getItem(STORED))); } catch { return new Map(); } // a browser may refuse storage
}

function storeAnswers() {
  try { sessionStorage.setItem(STORED, JSON.stringify([...answers])); } catch { /* they then last until a reload */ }
}

const answers = storedAnswers(); // by a cell's scenario: what the reader predicted, and the outcome once the cell has run
let shown = null; // the table, and the state of its step's run

const sourcesOf = (table) => table.Rows.flatMap((row) => row.Sources);

// showsCell reports whether the page shows the run of one of the table's cells.
export function showsCell() {
  const { state } = session;
  return Boolean(shown) && sourcesOf(shown.table).includes(state.Source) && state.Seed === shown.state.Seed && !state.Changes;
}

// concealVerdict hides the verdict of a cell's run until the reader has predicted it. A step's own run may be one of its cells.
export function concealVerdict() {
  const isOpen = showsCell() && !answers.has(session.state.Source);
  for (const { body } of [document, $('stage-0').contentDocument]) body?.classList.toggle('predicting', isOpen);
  player.stages[0]?.ask();
}

function outcomeOf({ Verdict }) {
  if (Verdict === 'pass') return HOLDS;
  return Verdict === 'violation' || Verdict === 'liveness' ? FAILS : Verdict;
}

async function runCell(Source, predicted, td) {
  if (!await change({ ...shown.state, Source })) return;
  if (!answers.has(Source)) answers.set(Source, { predicted, outcome: outcomeOf(session.runs[0]) });
  storeAnswers();
  concealVerdict();
  fill(td, Source);
  td.querySelector('button').focus({ preventScroll: true });
}

function cellButton(text, td, source) {
  const b = button(text, () => runCell(source, text, td));
  b.ariaLabel = `${td.dataset.name}: ${text}`;
  return b;
}

// fill gives a cell a button for each prediction or, once it has run, one button that shows the run again.
function fill(td, source) {
  const answer = answers.get(source);
  if (!answer) return td.replaceChildren(cellButton(HOLDS, td, source), ' ', cellButton(FAILS, td, source));
  const { predicted, outcome } = answer;
  const result = cellButton(predicted === outcome ? `${outcome}, as you said` : `${outcome}; you said ${predicted}`, td, source);
  result.className = outcome === HOLDS ? 'held' : 'failed';
  result.classList.toggle('mistaken', predicted !== outcome);
  td.replaceChildren(result);
}

// offerTable shows a step's table, or none. state is that of the step's own run.
export function offerTable(table, state) {
  shown = table ? { table, state } : null;
  $('tour-table').hidden = !table;
  if (!table) return $('tour-table').replaceChildren();
  const head = element('tr', {}, element('td', {}), ...table.Columns.map((name) => element('th', { scope: 'col' }, name)));
  const rows = table.Rows.map((row) => {
    const cells = row.Sources.map((source, k) => {
      const td = element('td', {});
      td.dataset.name = `${table.Columns[k]} under ${row.Name}`;
      fill(td, source);
      return td;
    });
    return element('tr', {}, element('th', { scope: 'row' }, row.Name), ...cells);
  });
  $('tour-table').replaceChildren(element('thead', {}, head), element('tbody', {}, ...rows));
}
