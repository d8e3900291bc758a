// Sites in the view of the cluster: each is a box, with its clients on the left and its servers in rows.

import { shape } from './plot.js';

const PER_ROW = 3, TITLE = 15, ROW = 46, BETWEEN = 5; // servers in a row, and heights in pixels
const CLIENTS_X = 32, FIRST_X = 88;
// pitch is the distance between servers. If there is room, every other row is shifted, so that a message to a distant row passes no server.
const FULL_ROWS = { pitch: 108, shift: 0 }, SHORT_ROWS = { pitch: 150, shift: 60 };

// bySite returns the numbers of the nodes, with those of each site together. The sites keep the order of their first nodes.
export function bySite(nodes) {
  const sites = nodes.map((n) => n.site);
  return [...nodes.keys()].sort((a, b) => sites.indexOf(sites[a]) - sites.indexOf(sites[b]));
}

// arrange returns the position of each node, the box of each site, and the height of them all.
export function arrange(nodes, servers) {
  const at = [], boxes = [], sites = nodes.slice(0, servers).map((n) => n.site);
  const isFull = (site) => sites.filter((other) => other === site).length >= PER_ROW;
  const { pitch, shift } = sites.some(isFull) ? FULL_ROWS : SHORT_ROWS;
  let top = 1, row = 0;
  for (const name of new Set(nodes.map((n) => n.site))) {
    const members = [...nodes.keys()].filter((j) => nodes[j].site === name);
    const own = members.filter((j) => j < servers), rows = Math.max(1, Math.ceil(own.length / PER_ROW));
    const middle = (line) => top + TITLE + ROW * (line + 0.5) - 2;
    for (const j of members) at[j] = { x: CLIENTS_X, y: middle(0) };
    own.forEach((j, k) => {
      const line = Math.floor(k / PER_ROW);
      at[j] = { x: FIRST_X + pitch * (k % PER_ROW) + shift * ((row + line) % 2), y: middle(line), side: 1 };
    });
    const height = TITLE + ROW * rows;
    boxes.push({ name, members, top, height });
    top += height + BETWEEN;
    row += rows;
  }
  return { at, boxes, height: top - BETWEEN + 1 };
}

// severed returns the other sites with which a site can exchange no message at all.
export function severed(box, boxes, blocks) {
  const isCut = (a, b) => blocks(a, b) && blocks(b, a);
  return boxes.filter((other) => other !== box && box.members.every((a) => other.members.every((b) => isCut(a, b))));
}

// siteBox draws a site. A partition between whole sites is written there, since a line for each pair of nodes would hide the nodes.
export function siteBox(box, cutFrom, width, colors) {
  const look = cutFrom.length ? { stroke: colors.cut, 'stroke-width': 2, 'stroke-dasharray': '5 4' } : { stroke: colors.line };
  const from = cutFrom.length > 2 ? `${cutFrom.length} sites` : cutFrom.map((other) => other.name).join(' and ');
  return shape('g', { class: 'site' },
    shape('rect', { x: 1, y: box.top, width: width - 2, height: box.height, rx: 7, fill: 'none', ...look }),
    shape('text', { x: 8, y: box.top + 9, class: 'name start' }, box.name),
    ...cutFrom.length ? [shape('text', { x: width - 8, y: box.top + 9, class: 'detail end' }, 'cut off from ' + from)] : []);
}
