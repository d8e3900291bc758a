package infer

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// maxCounts is the most values in a distribution of counts.
const maxCounts = 6

// maxTimes is the most calls that one item of a scenario can make.
const maxTimes = 10_000

// count is one value of a distribution of counts.
type count struct{ value, share float64 }

// fitCount sorts a sample of positive counts, and returns a short distribution with about its mean, as text and as a list.
// The text is empty if all counts are 1.
func fitCount(sample []int) (string, []count) {
	slices.Sort(sample)
	if n := min(sample[0], maxTimes); n >= min(sample[len(sample)-1], maxTimes) {
		if n == 1 {
			return "", []count{{1, 1}}
		}
		return strconv.Itoa(n), []count{{float64(n), 1}}
	}
	groups := groupCounts(sample, 1)
	for ratio := 1.1; len(groups) > maxCounts; ratio *= 1.1 {
		groups = groupCounts(sample, ratio)
	}
	shares, largest, total := make([]float64, len(groups)), 0, 0.0
	for i, g := range groups {
		shares[i] = roundDown(float64(len(g)) / float64(len(sample)))
		if total += shares[i]; shares[i] > shares[largest] {
			largest = i
		}
	}
	shares[largest] += 1 - total
	var parts []string
	var counts []count
	for i, g := range groups {
		value := min(math.Round(mean(g)), maxTimes)
		parts = append(parts, fmt.Sprintf("%s: %.0f", decimal(shares[i], 9), value))
		counts = append(counts, count{value, shares[i]})
	}
	return "mixture(" + strings.Join(parts, ", ") + ")", counts
}

// groupCounts splits sorted counts into groups whose largest count is at most ratio times the smallest.
func groupCounts(sorted []int, ratio float64) (groups [][]int) {
	for from, i := 0, 1; i <= len(sorted); i++ {
		if i == len(sorted) || float64(sorted[i]) > ratio*float64(sorted[from]) {
			groups, from = append(groups, sorted[from:i]), i
		}
	}
	return groups
}
