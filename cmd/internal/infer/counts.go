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

// fitCount sorts a sample of positive counts, and returns a short distribution with about its mean, and that mean. The
// distribution is empty if all counts are 1.
func fitCount(sample []int) (string, float64) {
	slices.Sort(sample)
	if n := min(sample[0], maxTimes); n >= min(sample[len(sample)-1], maxTimes) {
		if n == 1 {
			return "", 1
		}
		return strconv.Itoa(n), float64(n)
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
	parts, sum := make([]string, len(groups)), 0.0
	for i, g := range groups {
		value := min(math.Round(mean(g)), maxTimes)
		parts[i], sum = fmt.Sprintf("%s: %.0f", decimal(shares[i], 9), value), sum+shares[i]*value
	}
	return "mixture(" + strings.Join(parts, ", ") + ")", sum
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
