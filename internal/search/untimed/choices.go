package untimed

import (
	"math"
	"slices"

	"lightcone/sim"
)

// trial runs one handler on one state with every combination of its random choices.
type trial struct {
	table *table
	from  *local
	input *input

	runs []*run // those that differ
	keys map[uint64]bool

	drawsRaw     bool // the handler asks for random bits, or for a Float64
	hasLarge     bool // it makes a large choice
	choosesLarge bool // it makes a large choice that does more than set the length of a timer
}

// thoroughTrials is the number of states in which a handler gets all values of a choice that seems to only set a timer.
const thoroughTrials = 16

// runsOf returns the different things that a handler can do.
func (t *table) runsOf(l *local, in *input) []*run {
	x := &trial{table: t, from: l, input: in}
	x.tryAll(false)
	// Most choices among hundreds of values only set a timer, and trying them all in every state would make the search
	// a hundred times slower. So they are tried in a handler's first states, and from then on only if that has mattered.
	if x.hasLarge {
		handler := t.handlerName(in)
		if x.choosesLarge || t.harmlessTrials[handler] < thoroughTrials {
			sampled := len(x.runs)
			x.choosesLarge = false
			x.tryAll(true)
			t.harmlessTrials[handler]++
			if len(x.runs) > sampled {
				t.harmlessTrials[handler] = math.MinInt
			}
		}
		t.samplesTimers = true
	}
	if x.drawsRaw {
		t.noteBlindSpot("%s draws a Uint64 or a Float64, of which one value was tried", t.handlerName(in))
	}
	if x.choosesLarge {
		why := ""
		if slices.Contains(t.opaque, t.processName(l.node)) {
			why = ", which a function in the process may keep"
		}
		t.noteBlindSpot("%s makes a random choice with too many values to try%s", t.handlerName(in), why)
	}
	return x.runs
}

func (x *trial) tryAll(thorough bool) {
	// An identifier that a process draws must differ from the one that it drew in another state.
	salt := uint16(hash(x.from.hash, x.input.hash)) >> 1

	// A choice can depend on the earlier ones, so the number of combinations is known only in the end.
	ways := 1
	for index := 0; index < ways && x.table.err == nil; index++ {
		r := x.table.run(x.from, x.input, sim.Choices{Index: index, Thorough: thorough, Salt: salt})
		ways = max(ways, r.chosen.Ways)
		if index >= r.chosen.Ways { // the handler has ignored the highest digits, so a lower index gave the same run
			continue
		}
		x.add(r)
		x.hasLarge = x.hasLarge || r.chosen.Large > 0
		x.drawsRaw = x.drawsRaw || r.chosen.Raw > 0 && !r.hasBlindSpot
		for number := 1; number <= r.chosen.Large; number++ {
			if !x.onlySetsTimer(r, number) {
				x.choosesLarge = true
			}
		}
	}
}

// onlySetsTimer reports whether a large choice of a run changes the length of a timer, and nothing else. It tries a low and
// a high value.
func (x *trial) onlySetsTimer(r *run, number int) bool {
	changesTimer := false
	changesMore := false
	for _, probe := range []int{number, -number} {
		choices := r.choices
		choices.Probe = probe
		other := x.table.run(x.from, x.input, choices)
		x.add(other)
		changesTimer = changesTimer || !slices.Equal(other.timers, r.timers)
		changesMore = changesMore || other.key() != r.key() || other.chosen != r.chosen
	}
	return changesTimer && !changesMore
}

func (x *trial) add(r *run) {
	if len(x.runs) == 0 { // most handlers have one run, and need no map
		x.runs = append(x.runs, r)
		return
	}
	if r.key() == x.runs[0].key() || x.keys[r.key()] {
		return
	}
	if x.keys == nil {
		x.keys = map[uint64]bool{}
	}
	x.keys[r.key()] = true
	x.runs = append(x.runs, r)
}
