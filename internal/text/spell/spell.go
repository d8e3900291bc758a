// Package spell computes edit distances for "did you mean" suggestions, shortens text, and joins numbers into ranges.
//
//	spell.Distance("lfet", "left")          // 1: two adjacent letters are swapped
//	spell.Shorten("a long title", 9, "...") // "a long..."
package spell

// Distance returns the Damerau-Levenshtein distance: the number of insertions, deletions, substitutions and adjacent
// swaps that turn a into b.
func Distance(a, b string) int {
	x, y := []rune(a), []rune(b)
	before, prev, row := make([]int, len(y)+1), make([]int, len(y)+1), make([]int, len(y)+1)
	for j := range prev {
		prev[j] = j
	}
	for i := 1; i <= len(x); i++ {
		row[0] = i
		for j := 1; j <= len(y); j++ {
			change := 1
			if x[i-1] == y[j-1] {
				change = 0
			}
			row[j] = min(prev[j]+1, row[j-1]+1, prev[j-1]+change)
			if i > 1 && j > 1 && x[i-1] == y[j-2] && x[i-2] == y[j-1] {
				row[j] = min(row[j], before[j-2]+1)
			}
		}
		before, prev, row = prev, row, before
	}
	return prev[len(y)]
}
