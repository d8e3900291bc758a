package limit

import (
	"maps"
	"math"
	"slices"
)

// DefaultSeeds is the number of seeds for each value of the scan, unless the user gives one.
const DefaultSeeds = 10

const (
	scanValues  = 9
	innerValues = 3 // new values in a bracket, per round; bisection would stall when its midpoint is near the limit
	growth      = 2 // of the seeds, after an undecided value and for a second look
	mostGrowth  = 16
)

// MostLooks is the number of looks after which a series with seeds ends. It bounds the chance of a wrong answer.
const MostLooks = 80

// MostSeeds returns the most seeds that a step can have, given those of the scan.
func MostSeeds(scanSeeds int) int { return growth * mostGrowth * scanSeeds }

// rules holds what differs between a search with seeds and one with exact verdicts, which are cheap and never wrong.
type rules struct {
	seeds     int     // for each value of the scan
	width     float64 // of a bracket that is narrow enough; see Range.widest
	allWhole  int     // up to so many whole numbers are all tried
	mostLooks int
}

func rulesFor(seeds int) rules {
	if seeds == 0 {
		return rules{width: 0.001, allWhole: 128, mostLooks: 1000}
	}
	return rules{seeds: seeds, width: 0.05, allWhole: 16, mostLooks: MostLooks}
}

// mostSeeds returns the seeds beyond which narrowing gives up on a value.
func (r rules) mostSeeds() int { return mostGrowth * r.seeds }

// Next returns the steps of the next round, in ascending order of their values. It returns nil at the end of the search. The
// first round begins with the low end of the range.
func (s *Series) Next() (round []Step) {
	if s.looks == 0 {
		for _, v := range s.firstValues() {
			round = append(round, Step{v, s.rules.seeds})
		}
		return round
	}
	claimed := s.claimed()
	room := s.rules.mostLooks - s.looks
	if round = s.narrowing(); round != nil && len(round)+len(claimed) <= room { // the second looks must fit too
		return round
	}
	round = nil
	for _, v := range claimed {
		if !s.isConfirmed(v) && len(round) < room {
			round = append(round, Step{v, min(growth*s.last(v).Seeds, MostSeeds(s.rules.seeds))})
		}
	}
	return round
}

func (s *Series) firstValues() (values []float64) {
	if count := s.High - s.Low + 1; s.IsWhole && count <= float64(s.rules.allWhole) {
		for i := range int(count) {
			values = append(values, s.Low+float64(i))
		}
		return values
	}
	return s.Scan()
}

// Scan returns the ends of the range, and some round values between them.
func (r Range) Scan() []float64 {
	return slices.Concat([]float64{r.Low}, r.spread(r.Low, r.High, scanValues-2), []float64{r.High})
}

// narrowing returns the steps that would make the answer more precise, or reveal a window.
func (s *Series) narrowing() (round []Step) {
	// If no value meets the goals, a narrow window may lie next to the closest one. At an end of the range, it lies outside.
	closest := math.NaN()
	if v := s.closest(); s.windows() == nil && (s.IsWhole || s.Low < v && v < s.High) {
		closest = v
	}
	seedsAt := map[float64]int{}
	for _, g := range s.gaps() {
		mayHideWindow := (g.low == closest || g.high == closest) && g.undecided == nil && g.isBounded()
		plan := s.resolveDoubts
		if s.isEdge(g) || s.isConflict(g) || mayHideWindow {
			plan = s.narrow
		}
		values, seeds := plan(g)
		for _, v := range values {
			seedsAt[v] = seeds
		}
	}
	for _, v := range slices.Sorted(maps.Keys(seedsAt)) {
		round = append(round, Step{v, seedsAt[v]})
	}
	return round
}

// narrow returns the values that make a bracket narrower, and their seeds.
func (s *Series) narrow(g gap) (values []float64, seeds int) {
	seeds = s.firstSeeds(g.low, g.high)
	if g.undecided != nil {
		seeds = growth * s.last(s.hardest(g)[0]).Seeds
	}
	switch {
	case s.isNarrow(g.low, g.high, s.rules.width):
	case seeds > s.rules.mostSeeds():
		values = s.closeIn(g)
	default:
		values = s.straddle(g)
		if values == nil {
			values = s.spread(g.low, g.high, innerValues)
		}
	}
	if s.IsWhole && g.high-g.low <= 3 { // odd and even counts may alternate, as for a majority
		for _, v := range []float64{g.low - 1, g.high + 1} {
			if s.Low <= v && v <= s.High && s.verdict(v) == untried {
				values = append(values, v)
			}
		}
	}
	return values, min(seeds, s.rules.mostSeeds())
}

// hardest returns the undecided values of a gap that have had the most seeds, or the gap's ends if it has none.
func (s *Series) hardest(g gap) []float64 {
	if g.undecided == nil {
		return []float64{g.low, g.high}
	}
	most := 0
	for _, v := range g.undecided {
		most = max(most, s.last(v).Seeds)
	}
	return slices.DeleteFunc(slices.Clone(g.undecided), func(v float64) bool { return s.last(v).Seeds < most })
}

// closeIn returns a value on each side of those that the most seeds have left undecided.
func (s *Series) closeIn(g gap) (values []float64) {
	hard := slices.DeleteFunc(slices.Clone(g.undecided), func(v float64) bool { return s.last(v).Seeds < s.rules.mostSeeds() })
	if len(hard) == 0 {
		return s.spread(g.low, g.high, 1)
	}
	for _, side := range [][2]float64{{g.low, hard[0]}, {hard[len(hard)-1], g.high}} {
		if !s.isNarrow(side[0], side[1], s.rules.width) {
			values = append(values, s.spread(side[0], side[1], 1)...)
		}
	}
	return values
}

// straddle returns the widest narrow pair around the likeliest limit, once a bracket is at most three widths wide. Values that are
// any closer to the limit would take more seeds to decide.
func (s *Series) straddle(g gap) (values []float64) {
	width := s.widest(g.low, g.high, s.rules.width)
	if g.high-g.low > 3*width || s.IsWhole && width < 2 {
		return nil
	}
	apart := float64(0.9 * width)
	leeway := float64(0.05 * width)
	hardest := s.hardest(g)
	middle := (hardest[0] + hardest[len(hardest)-1]) / 2
	low := min(max(g.low, middle-apart/2), g.high-apart)
	for _, x := range []float64{low, low + apart} {
		if v := s.roundest(x-leeway, x, x+leeway); g.low < v && v < g.high {
			values = append(values, v)
		}
	}
	return values
}

// resolveDoubts returns the undecided values between equal verdicts, which may hide a window or a hole in one, and their seeds.
func (s *Series) resolveDoubts(g gap) (values []float64, seeds int) {
	doubts := s.doubts(g.low, g.high)
	if s.IsWhole {
		doubts = g.undecided
	}
	fewest := s.rules.mostSeeds()
	for _, v := range doubts {
		if had := s.last(v).Seeds; had < s.rules.mostSeeds() {
			values = append(values, v)
			fewest = min(fewest, had)
		}
	}
	return values, growth * fewest
}
