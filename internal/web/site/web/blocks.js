// The reliability block diagram: components in series, in parallel and in k-of-n groups.

import { label, segment, shape } from './plot.js';

const BOX_WIDTH = 76;
const BOX_HEIGHT = 26;
const ROW_HEIGHT = 32;
const LEAD = 12; // the wire on each side of a block
const VOTER_WIDTH = 52;

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

// Each layout has a width, a height, and draw(x, y, nodes), which returns the shapes for a wire that enters at (x, y).
function layout(block) {
  if (!block.Blocks) return component(block.Node);
  const parts = block.Blocks.map(layout);
  return block.Need === parts.length ? series(parts) : parallel(parts, block.Need ?? 0);
}

function box(x, y, width, words, attributes) {
  const outline = shape('rect', { x, y: y - BOX_HEIGHT / 2, width, height: BOX_HEIGHT, rx: 4 });
  return shape('g', attributes, outline, label(x + width / 2, y, words, 'middle'));
}

function stateOf(node) {
  if (node.down) return 'down';
  return node.paused ? 'frozen' : 'up';
}

function component(id) {
  const width = BOX_WIDTH + 2 * LEAD;
  function draw(x, y, nodes) {
    const state = stateOf(nodes[id]);
    const attributes = { class: state === 'up' ? 'component' : 'component failed' };
    return [segment(x, y, x + width, y, 'wire'), box(x + LEAD, y, BOX_WIDTH, `n${id} ${state}`, attributes)];
  }
  return { width, height: ROW_HEIGHT, draw };
}

function series(parts) {
  function draw(x, y, nodes) {
    const shapes = [];
    for (const part of parts) {
      shapes.push(...part.draw(x, y, nodes));
      x += part.width;
    }
    return shapes;
  }
  return { width: sum(parts.map((p) => p.width)), height: Math.max(...parts.map((p) => p.height)), draw };
}

// parallel stacks branches between two rails. Unless one branch is enough, a voter follows them.
function parallel(parts, need) {
  const inner = Math.max(...parts.map((p) => p.width));
  const width = inner + 2 * LEAD + (need === 1 ? 0 : VOTER_WIDTH + LEAD);
  const height = sum(parts.map((p) => p.height));
  function draw(x, y, nodes) {
    const left = x + LEAD;
    const right = left + inner;
    const shapes = [segment(x, y, left, y, 'wire'), segment(right, y, x + width, y, 'wire')];
    let top = y - height / 2;
    for (const part of parts) {
      const middle = top + part.height / 2;
      const rails = `M${left} ${y}V${middle}M${left + part.width} ${middle}H${right}V${y}`;
      shapes.push(shape('path', { d: rails, class: 'wire' }), ...part.draw(left, middle, nodes));
      top += part.height;
    }
    if (need !== 1) shapes.push(box(right + LEAD, y, VOTER_WIDTH, `${need} of ${parts.length}`, { class: 'voter' }));
    return shapes;
  }
  return { width, height, draw };
}

// blockDiagram draws a block with the current state of the nodes.
export function blockDiagram(block, nodes) {
  const { width, height, draw } = layout(block);
  const svg = shape('svg', { width, height, role: 'img' }, ...draw(0, height / 2, nodes));
  const states = [...svg.querySelectorAll('.component')].map((c) => c.textContent);
  svg.setAttribute('aria-label', 'Block diagram: ' + states.join(', '));
  return svg;
}
