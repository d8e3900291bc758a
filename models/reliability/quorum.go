package reliability

import "fmt"

// Grid returns a block that works if its blocks, laid out row by row, contain a quorum of the grid protocol (Cheung,
// Ammar and Ahamad 1992): a working block in every row, and one entirely working row. Reads need the first condition,
// and writes need both.
func Grid(rows, cols int, blocks ...*Diagram) *Diagram {
	n := &node{op: opGrid, rows: rows}
	if rows < 1 || cols < 1 || rows*cols != len(blocks) {
		n.err = fmt.Errorf("reliability: Grid: %d rows and %d columns for %d blocks, want rows times columns to equal the number of blocks", rows, cols, len(blocks))
	}
	return compose(n, "Grid", blocks)
}

func gridWorks(n *node, up func(kid int) bool) bool {
	cols := len(n.kids) / n.rows
	full := false
	for r := range n.rows {
		count := 0
		for c := range cols {
			if up(r*cols + c) {
				count++
			}
		}
		if count == 0 {
			return false
		}
		full = full || count == cols
	}
	return full
}
