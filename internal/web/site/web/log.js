// The log table: one row for each node's copy of the replicated log, and one column for each index.

import { $, element } from './dom.js';
import { termClass } from './terms.js';

const LETTER = 7.6, PADDING = 10, MARGINS = 100, INDEX_COLUMNS = 84; // pixels
const MOST_ROWS = 9;

const end = (log) => log.First + log.Cells.length - 1;

// indexes returns the indexes to show: the newest ones, unless that would hide where the newest log stops being committed.
function indexes(logs, discarded, width, margins) {
  const room = Math.max(Math.floor(($('log-box').clientWidth - margins) / (width + PADDING)), 2);
  const last = Math.min(Math.max(...logs.map(end), ...discarded.map((r) => r.Index)), Math.max(...logs.map((log) => log.Commit)) + room - 1);
  const first = Math.max(Math.min(...logs.map((log) => log.First)), last - room + 1);
  return Array.from({ length: Math.max(last - first + 1, 0) }, (_, k) => first + k);
}

function cell(log, index, states, old) {
  const entry = states.Cells?.[log.Cells[index - log.First]], term = states.TermName || 'term';
  const was = old ? [element('del', { title: 'overwritten' }, states.Cells[old.Cell].Text)] : [];
  if (!entry?.Text) return element('td', {}, ...was, index < log.First ? '…' : '');
  const terms = states.TermName || states.Cells.some((c) => c.Term);
  const state = index <= log.Commit ? 'committed' : 'uncommitted';
  return element('td', { class: terms ? `${state} ${termClass(entry.Term)}` : state, title: `${entry.Text}, ${state}` },
    ...was, element('span', {}, entry.Text), element('small', {}, terms ? `${term} ${entry.Term}` : ''), element('span', { class: 'unseen' }, ', ' + state));
}

// leaderOf returns the leader whose next and match indexes are shown: a selected one, or else the one with the highest term.
function leaderOf(nodes, chosen) {
  const leaders = [...nodes.keys()].filter((j) => nodes[j].followers).sort((a, b) => nodes[b].term - nodes[a].term);
  return leaders.find((j) => chosen.includes(j)) ?? leaders[0];
}

function indexCells(followers, j) {
  const [, next = '', match = ''] = followers.find(([id]) => id === j) ?? [];
  return [element('td', {}, next), element('td', {}, match)];
}

export function showLog(nodes, states, now, chosen) {
  const rows = [...nodes.entries()].filter(([, n]) => n.log).slice(0, MOST_ROWS);
  $('log-box').hidden = !rows.length;
  if (!rows.length) return;
  $('indexes-box').hidden = !states.Nodes.some((snapshots) => snapshots?.some((s) => s.Followers));
  $('indexes').onchange = () => showLog(nodes, states, now, chosen);
  const leader = $('indexes').checked ? leaderOf(nodes, chosen) : undefined, followers = nodes[leader]?.followers;
  $('indexes-of').textContent = followers ? `n${leader}'s` : 'the leader\'s';

  const width = LETTER * Math.min(states.Cells?.reduce((most, c) => Math.max(most, c.Text.length), 6) ?? 6, 11);
  $('log').style.setProperty('--cell', width + 'px');
  const replaced = (states.Replaced ?? []).filter((r) => r.At <= now);
  const shown = indexes(rows.map(([, n]) => n.log), replaced, width, MARGINS + (followers ? INDEX_COLUMNS : 0));
  const headings = ['log', ...shown, 'commit', ...followers ? ['next', 'match'] : []];
  const head = element('tr', {}, ...headings.map((heading) => element('th', { scope: 'col' }, heading)));
  const body = rows.map(([j, n]) => element('tr', n.down ? { class: 'down' } : {},
    element('th', { scope: 'row' }, `n${j}${n.leads ? ' ♛' : ''}`),
    ...shown.map((index) => cell(n.log, index, states, replaced.findLast((r) => r.Node === j && r.Index === index))),
    element('td', {}, n.log.Commit),
    ...followers ? indexCells(followers, j) : []));
  $('log').replaceChildren(element('thead', {}, head), element('tbody', {}, ...body));
}
