// The log table: one row for each node's copy of the replicated log, and one column for each index.

import { $, element } from './dom.js';

const LETTER = 7.6, PADDING = 10, MARGINS = 100; // pixels
const MOST_ROWS = 9;

const end = (log) => log.First + log.Cells.length - 1;

// indexes returns the indexes to show: the newest ones, unless that would hide where the newest log stops being committed.
function indexes(logs, width) {
  const room = Math.max(Math.floor(($('state').clientWidth - MARGINS) / (width + PADDING)), 2);
  const last = Math.min(Math.max(...logs.map(end)), Math.max(...logs.map((log) => log.Commit)) + room - 1);
  const first = Math.max(Math.min(...logs.map((log) => log.First)), last - room + 1);
  return Array.from({ length: Math.max(last - first + 1, 0) }, (_, k) => first + k);
}

function cell(log, index, states, old) {
  const entry = states.Cells?.[log.Cells[index - log.First]], term = states.TermName || 'term';
  const was = old ? [element('del', { title: 'overwritten' }, states.Cells[old.Cell].Text)] : [];
  if (!entry?.Text) return element('td', {}, ...was, index < log.First ? '…' : '');
  const terms = states.TermName || states.Cells.some((c) => c.Term);
  const state = index <= log.Commit ? 'committed' : 'uncommitted';
  return element('td', { class: state, title: `${entry.Text}, ${state}` },
    ...was, element('span', {}, entry.Text), element('small', {}, terms ? `${term} ${entry.Term}` : ''), element('span', { class: 'unseen' }, ', ' + state));
}

export function showLog(nodes, states, now) {
  const rows = [...nodes.entries()].filter(([, n]) => n.log).slice(0, MOST_ROWS);
  $('log-box').hidden = !rows.length;
  if (!rows.length) return;
  const width = LETTER * Math.min(states.Cells?.reduce((most, c) => Math.max(most, c.Text.length), 6) ?? 6, 11);
  $('log').style.setProperty('--cell', width + 'px');
  const shown = indexes(rows.map(([, n]) => n.log), width), replaced = (states.Replaced ?? []).filter((r) => r.At <= now && r.Index >= shown[0]);
  const head = element('tr', {}, element('th', { scope: 'col' }, 'log'), ...shown.map((index) => element('th', { scope: 'col' }, index)),
    element('th', { scope: 'col' }, 'commit'));
  const body = rows.map(([j, n]) => element('tr', n.down ? { class: 'down' } : {},
    element('th', { scope: 'row' }, `n${j}${n.leads ? ' ♛' : ''}`),
    ...shown.map((index) => cell(n.log, index, states, replaced.findLast((r) => r.Node === j && r.Index === index))),
    element('td', {}, n.log.Commit)));
  $('log').replaceChildren(element('thead', {}, head), element('tbody', {}, ...body));
}
