// Terms: the color that nodes and log entries of one term share. The number is always written too.

const COLORS = 6; // see page.css

export const termClass = (term) => 'term-' + term % COLORS;

// termOf returns the term in a node's status text, such as "term 3" or "view 3", or undefined if it has none.
export function termOf(node, termName) {
  const [name, number] = node.text.split(' ');
  return name === termName && /^\d+$/.test(number) ? Number(number) : undefined;
}
