package simtest

import (
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// ledger is a list of entries that does not tolerate duplicates. In every true state, count is the length of the list.
type ledger struct {
	entries []int
	count   int

	onCorruption func() `explore:"-"`
}

func (l *ledger) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(time.Millisecond, "send")
	}
}

func (l *ledger) Timeout(env *sim.Env, tag any) {
	l.add(0)
	env.Send(1, l.count)
	if l.count < 5 {
		env.After(time.Millisecond, tag)
	}
}

func (l *ledger) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { l.add(m.(int)) }

func (l *ledger) add(entry int) {
	if l.count != len(l.entries) {
		l.onCorruption()
	}
	l.entries = append(l.entries, entry)
	l.count++
}

func ledgers(onCorruption func()) sim.Config {
	return sim.Config{
		Nodes: 2,
		New:   func(sim.NodeID) sim.Process { return &ledger{onCorruption: onCorruption} },
		Properties: []sim.Property{{Name: "once", Check: func(v sim.View) error {
			l, isUp := v.Process(1).(*ledger)
			if !isUp {
				return nil
			}
			distinct := slices.Compact(slices.Sorted(slices.Values(l.entries)))
			if len(distinct) < len(l.entries) {
				return errors.New("an entry is there twice")
			}
			return nil
		}}},
	}
}

func TestToleratesRunsHandlersOnlyInTrueStates(t *testing.T) {
	var corruptions atomic.Int64
	table := tableOf(t, ledgers(func() { corruptions.Add(1) }), false)
	require.True(t, slices.ContainsFunc(table.Rows, func(r ToleranceRow) bool { return r.Safety.Verdict == cellFails }))
	require.Zero(t, corruptions.Load())
}
