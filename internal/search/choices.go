package search

// ChoicePairs returns the first and the last number of each range, for a file. It keeps nil and empty apart.
func ChoicePairs(ranges []Choices) [][]uint64 {
	if ranges == nil {
		return nil
	}
	pairs := [][]uint64{}
	for _, c := range ranges {
		pairs = append(pairs, []uint64{c.First, c.Last})
	}
	return pairs
}

// ParseChoicePairs reverses [ChoicePairs], and reports whether the pairs are ascending ranges.
func ParseChoicePairs(pairs [][]uint64) ([]Choices, bool) {
	if pairs == nil {
		return nil, true
	}
	ranges := []Choices{}
	for i, pair := range pairs {
		if len(pair) != 2 || pair[1] < pair[0] || i > 0 && pair[0] <= ranges[i-1].Last {
			return nil, false
		}
		ranges = append(ranges, Choices{First: pair[0], Last: pair[1]})
	}
	return ranges, true
}
