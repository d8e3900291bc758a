package mutant

import (
	"fmt"
	"runtime/metrics"
	"slices"
	"time"
)

// TryEvents is the work that a hunt spends on each mutant. Of the mutants of five protocols that a whole hunt caught, 96 %
// needed less.
const TryEvents = 500_000

// Try runs the job's mutant, and reports what has caught it or else what it changes.
func (c *Call) Try(h Hunt, budget uint64) error {
	rec, err := readRecord(c.record)
	must(err)
	go c.guardMemory()
	t := &trial{Call: c, hunt: h, original: rec, budget: budget, isRun: map[int]bool{}}
	c.With(c.Mutant, func() { err = t.search() })
	if err != nil {
		return err
	}
	if t.report.Effect == nil {
		if t.report.Effect, err = t.compare(); err != nil {
			return err
		}
	}
	if rec.PassesHarsher && t.report.Runs > 0 {
		if err := t.tryHarsher(); err != nil {
			return err
		}
	}
	c.send(t.report)
	return nil
}

// trial is the stage Try of one hunt.
type trial struct {
	*Call
	hunt     Hunt
	original *record
	budget   uint64 // of the whole hunt
	report   Report
	work     uint64
	isRun    map[int]bool // by the position of a seed

	// The short runs, by whether their events are the original's. Equal events may still carry other values.
	changed, unchanged []uint64
}

// search ends the job if the hunt catches the mutant.
func (t *trial) search() error {
	if acting := t.original.seedsOf(t.Mutant); acting != nil {
		if err := t.runSeeds(acting); err != nil {
			return err
		}
	}
	if by := t.hunt.CheckKept(); by != (Catcher{}) {
		t.End(Report{CaughtBy: by})
	}
	return nil
}

func (t *trial) runSeeds(acting []int) error {
	for _, position := range acting {
		if t.work >= TryEvents {
			break
		}
		if err := t.run(position); err != nil {
			return err
		}
	}
	// The seeds that were left out may be the ones that reach a goal.
	const margin = 20
	for position := 0; t.hunt.IsUndecided(); position++ {
		if position == len(t.original.Digests) || position >= margin*t.original.Decided && t.work >= 2*TryEvents {
			t.End(Report{CaughtBy: Undecided})
		}
		if err := t.run(position); err != nil {
			return err
		}
	}
	if t.hunt.HasDoubts != nil && t.hunt.HasDoubts() {
		t.End(Report{CaughtBy: Undecided})
	}
	return nil
}

// A failure within this share of a hunt is too frequent for the original's whole hunt to have missed it by chance.
const frequentShare = 200

func (t *trial) run(position int) error {
	if t.isRun[position] {
		return nil
	}
	t.isRun[position] = true
	seed := t.hunt.FirstSeed + uint64(position)
	p := t.newProbe()
	run, err := p.run(t.hunt, seed)
	if err != nil {
		return err
	}
	if run.failed() {
		if t.hunt.Examine != nil && (run.CaughtBy.Property != "" || run.CaughtBy == panicked) {
			t.hunt.Examine(seed, t.work > t.budget/frequentShare)
		}
		t.End(Report{CaughtBy: run.CaughtBy})
	}
	t.work += run.Work
	t.report.Runs++
	if t.report.Effect == nil {
		t.report.Effect = t.original.Endings.conflict(p.processes, seed)
	}
	switch {
	case run.IsLong:
	case run.Digest != t.original.Digests[position]:
		t.changed = append(t.changed, seed)
	default:
		t.unchanged = append(t.unchanged, seed)
	}
	return nil
}

func (t *trial) newProbe() *probe { return &probe{control: t.control, fuel: t.original.fuel()} }

// comparedSeeds is the number of seeds whose two runs are compared.
const comparedSeeds = 40

// compare returns the effect of the mutant, or nil if it has none.
func (t *trial) compare() (*Effect, error) {
	c := newComparison(t.hunt.Servers)
	seeds := slices.Concat(t.changed, t.unchanged)
	for _, seed := range seeds[:min(len(seeds), comparedSeeds)] {
		var pair [2]*probe
		for side, mutant := range []int{None, t.Mutant} {
			pair[side] = t.newProbe()
			pair[side].keepsActs = true
			var err error
			t.With(mutant, func() { _, err = pair[side].run(t.hunt, seed) })
			if err != nil {
				return nil, err
			}
		}
		c.add(seed, pair[0], pair[1])
	}
	return c.effect(), nil
}

// tryHarsher replaces the effect if harsher faults catch the mutant.
func (t *trial) tryHarsher() (err error) {
	p := t.newProbe()
	defer p.endHandler()
	var by Catcher
	t.With(t.Mutant, func() { by, err = t.hunt.RunHarsher(p) })
	if by.Property != "" {
		text := fmt.Sprintf("%q can be violated, but only under faults that the hunt leaves out", by.Property)
		t.report.Effect = &Effect{Rank: MissedFailure, Kind: by.Property, Text: text, Faults: t.hunt.Harsher}
	}
	return err
}

// guardMemory ends the job once the heap has grown by far more than a run needs. Fuel does not stop a value that doubles.
func (c *Call) guardMemory() {
	const most = 1 << 30
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(heap)
	limit := heap[0].Value.Uint64() + most
	for range time.Tick(50 * time.Millisecond) {
		if metrics.Read(heap); heap[0].Value.Uint64() > limit {
			c.End(Report{CaughtBy: Catcher{Other: "endless growth"}})
		}
	}
}
