package schedule

import (
	"time"

	"lightcone/sim"
)

// Order is a way to choose among the ready goroutines.
type Order string

// The orders.
const (
	InOrder Order = ""        // the default: the goroutine that has waited longest
	Uniform Order = "uniform" // any, with equal probability
	PCT     Order = "pct"     // the one with the highest priority; a few points lower the running goroutine's
	POS     Order = "pos"     // the one with the highest priority; each operation has a new one
)

// Strategy describes how the schedule of one run deviates from the default.
type Strategy struct {
	Order       Order `json:"order,omitzero"`
	SwitchEvery int   `json:"switch-every,omitzero"` // Uniform: the mean number of switch points per preemption; 0 means none
	Changes     int   `json:"changes,omitzero"`      // PCT: the changes of priority, in percent per doubling of the run

	// BiasedSelect makes select statements prefer one order of their cases. The runtime implements it.
	BiasedSelect bool `json:"biased-select,omitzero"`

	// A stall hits whichever goroutine runs, as on a busy machine.
	StallEvery   int           `json:"stall-every,omitzero"` // the mean work between stalls; 0 means none
	LongestStall time.Duration `json:"longest-stall,omitzero"`

	// ShortReads makes reads from TCP connections return only part of what has arrived. The kernel implements it.
	ShortReads bool `json:"short-reads,omitzero"`

	// Delays hit a few slow goroutines, and a short-lived one as likely as a busy one. They add up to at most three times
	// the longest, for each test.
	Slow         int           `json:"slow,omitzero"`   // the nth goroutine of a test is slow with the odds Slow to n; 0 means none is
	Delays       int           `json:"delays,omitzero"` // in percent per doubling of the goroutine's work
	LongestDelay time.Duration `json:"longest-delay,omitzero"`

	// DelayedStep is the number, from 1, of the switch point or wake-up of each test at which a goroutine is delayed by
	// [ShortDelay]. 0 means none.
	DelayedStep int `json:"delayed-step,omitzero"`
}

// ShortDelay is the longest sum of delays that ordinary machines show. It leaves room to outlast a wait of 2 ms.
const ShortDelay = 2500 * time.Microsecond

// Kind is a family of strategies.
type Kind string

// The kinds.
const (
	KindUniform Kind = "uniform"
	KindPCT     Kind = "pct"
	KindPOS     Kind = "pos"
	KindSelect  Kind = "select"
	KindStalls  Kind = "stalls"
	KindDelays  Kind = "delays"
)

// Kinds lists all kinds.
var Kinds = []Kind{KindUniform, KindPCT, KindPOS, KindSelect, KindStalls, KindDelays}

// mix is the portfolio: consecutive seeds take these kinds in turn. The shares follow from how many bugs each kind
// found alone, among the planted ones, GoBench's blocking ones and four flaky tests of hashicorp/raft. No kind was best
// everywhere, and only KindDelays outlasted long sleeps and timeouts.
var mix = []Kind{
	KindUniform, KindDelays, KindPOS, KindPCT, KindStalls, KindSelect,
	KindStalls, KindDelays, KindPOS, KindPCT, KindStalls, KindDelays,
}

// forStrategy is the purpose of the random stream that draws a strategy.
const forStrategy = 0x73636865

// Portfolio returns the strategy of a seed.
func Portfolio(seed uint64) Strategy { return mix[(seed-1)%uint64(len(mix))].Strategy(seed) }

// ForTest returns the strategy of a seed for a test. If only is not empty, all seeds have that kind.
//
// Random delays would need many seeds to hit the one step of a short test that matters. The seeds that have delays
// therefore also go through the steps in order: the first delays step 1, the second step 2, and so on.
func ForTest(seed uint64, only Kind) Strategy {
	kinds := mix
	if only != "" {
		kinds = []Kind{only}
	}
	rounds := (seed - 1) / uint64(len(kinds))
	turn := (seed - 1) % uint64(len(kinds))
	s := kinds[turn].Strategy(seed)
	if kinds[turn].delays() {
		const steps = 1000 // after so many, the seeds start again with the first
		rank := rounds%steps*countDelaying(kinds) + countDelaying(kinds[:turn])
		s.DelayedStep = 1 + int(rank%steps)
	}
	return s
}

func (k Kind) delays() bool { return k == KindStalls || k == KindDelays }

func countDelaying(kinds []Kind) (n uint64) {
	for _, k := range kinds {
		if k.delays() {
			n++
		}
	}
	return n
}

// Strategy returns the strategy of this kind for a seed.
func (k Kind) Strategy(seed uint64) Strategy {
	r := sim.NewRand(seed, sim.ForStudy, forStrategy)
	pick := func(choices ...int) int { return choices[r.IntN(len(choices))] }
	s := Strategy{Order: Uniform, SwitchEvery: pick(2, 4, 10, 50)}
	switch k {
	case KindPCT:
		s = Strategy{Order: PCT, Changes: pick(25, 50, 100)}
	case KindPOS:
		s = Strategy{Order: POS}
	case KindSelect:
		s.BiasedSelect = true
		s.ShortReads = r.Bool(0.5)
	case KindStalls:
		s.StallEvery = pick(20, 100, 500)
		s.LongestStall = time.Duration(s.StallEvery) * 20 * time.Microsecond
	case KindDelays:
		s.SwitchEvery = pick(0, 10, 100)
		s.ShortReads = r.IntN(3) == 0
		s.Slow = pick(1, 2, 4)
		s.Delays = pick(25, 50)
		s.LongestDelay = time.Duration(pick(10, 40, 160)) * time.Millisecond
	}
	return s
}
