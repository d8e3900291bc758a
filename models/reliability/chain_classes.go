package reliability

import (
	"slices"

	"lightcone/internal/stats"
)

// closed returns the chain's closed communicating classes. Each is sorted, and they are ordered by first state.
func (c *Chain) closed() [][]int {
	var list [][]int
	for _, class := range stats.Components(c.out, func(r rate) int { return r.to }) {
		member := make(map[int]bool, len(class))
		for _, s := range class {
			member[s] = true
		}
		stays := true
		for _, s := range class {
			for _, r := range c.out[s] {
				stays = stays && member[r.to]
			}
		}
		if stays {
			slices.Sort(class)
			list = append(list, class)
		}
	}
	slices.SortStableFunc(list, func(a, b []int) int { return a[0] - b[0] })
	return list
}

// reaches returns the states that can reach a target, including the targets.
func (c *Chain) reaches(target []bool) []bool {
	back := make([][]int, len(c.out))
	c.Rates(func(from, to int, _ float64) { back[to] = append(back[to], from) })
	found := slices.Clone(target)
	var queue []int
	for s, t := range target {
		if t {
			queue = append(queue, s)
		}
	}
	for len(queue) > 0 {
		s := queue[len(queue)-1]
		queue = queue[:len(queue)-1]
		for _, from := range back[s] {
			if !found[from] {
				found[from] = true
				queue = append(queue, from)
			}
		}
	}
	return found
}
