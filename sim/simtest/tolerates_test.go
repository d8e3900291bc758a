package simtest

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// numberStream sends some numbers from n0 to n1, which notes what the network has done to them.
type numberStream struct {
	got                   []int
	duplicated, reordered bool
}

const streamLength = 6

func (*numberStream) Timeout(*sim.Env, any) {}

func (*numberStream) Init(env *sim.Env) {
	for i := 0; i < streamLength && env.ID() == 0 && env.Incarnation() == 0; i++ {
		env.Send(1, i)
	}
}

func (p *numberStream) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	if slices.Contains(p.got, m.(int)) {
		p.duplicated = true
		return
	}
	p.got = append(p.got, m.(int))
	p.reordered = !slices.IsSorted(p.got)
}

func ofStream(mode sim.Mode, holds func(*numberStream) bool) sim.Property {
	return sim.Property{Name: mode.String(), Mode: mode, Check: func(v sim.View) error {
		if p, up := v.Process(1).(*numberStream); up && !holds(p) {
			return errors.New("it does not hold")
		}
		return nil
	}}
}

func streamConfig(properties ...sim.Property) sim.Config {
	return sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &numberStream{} }, Properties: properties}
}

func tableOf(t *testing.T, cfg sim.Config, serial bool) *Tolerance {
	table, err := Tolerates(cfg, HuntOptions{Events: 5000, Serial: serial, NeverCrash: []sim.NodeID{0, 1}}, nil)
	require.NoError(t, err)
	return table
}

func rowsWith(table *Tolerance, verdict string) (safety, liveness []string) {
	for _, row := range table.Rows {
		if row.Safety.Verdict == verdict {
			safety = append(safety, row.Fault)
		}
		if row.Liveness.Verdict == verdict {
			liveness = append(liveness, row.Fault)
		}
	}
	return safety, liveness
}

func TestToleratesKeepsFaultsAndColumnsApart(t *testing.T) {
	noGap := ofStream(sim.Always, func(p *numberStream) bool { return p.got == nil || slices.Max(p.got) == len(p.got)-1 })
	complete := ofStream(sim.Eventually, func(p *numberStream) bool { return len(p.got) == streamLength })
	table := tableOf(t, streamConfig(noGap, complete), false)
	unsafe, stalled := rowsWith(table, cellFails)
	isPartition := func(name string) bool { return name == "partitions" } // it may come too late to matter
	require.Equal(t, []string{"lost messages", "reordered messages"}, slices.DeleteFunc(unsafe, isPartition))
	require.Equal(t, []string{"lost messages"}, slices.DeleteFunc(stalled, isPartition))
	require.Regexp(t, `lost messages +FAILS: always +FAILS: eventually`, table.String())
	require.True(t, table.Options.ReliableLinks && table.Options.FIFOLinks && !table.Options.NoDuplicates)

	parallel, err := json.Marshal(table.Rows)
	require.NoError(t, err)
	serial, err := json.Marshal(tableOf(t, streamConfig(noGap, complete), true).Rows)
	require.NoError(t, err)
	require.Equal(t, string(parallel), string(serial))
}

func TestToleratesFindsFaultsThatAreHarmlessAlone(t *testing.T) {
	cfg := streamConfig(ofStream(sim.Always, func(p *numberStream) bool { return !p.duplicated || !p.reordered }))
	table := tableOf(t, cfg, false)
	unsafe, _ := rowsWith(table, cellFails)
	require.Equal(t, []string{allThatPassed}, unsafe)
	require.NotEqual(t, table.Options.FIFOLinks, table.Options.NoDuplicates, "exactly one of the two is left out")
	require.Len(t, table.Notes, 1)
	Hunt(t, cfg, *table.Options)
}

func TestToleratesPassesNothingThatItHasNotChecked(t *testing.T) {
	long.Only(t, "makes several tables")
	holds := ofStream(sim.Always, func(*numberStream) bool { return true })
	idle := streamConfig(holds)
	idle.New = func(sim.NodeID) sim.Process { return &silentStream{} }
	for name, cfg := range map[string]sim.Config{
		"no properties": streamConfig(),
		"idle":          idle,
		"always fails":  streamConfig(ofStream(sim.Always, func(p *numberStream) bool { return p.got == nil })),
		"always panics": streamConfig(ofStream(sim.Eventually, func(p *numberStream) bool { return p.got[streamLength] > 0 })),
	} {
		table := tableOf(t, cfg, false)
		safe, live := rowsWith(table, cellOK)
		require.Empty(t, append(safe, live...), name)
		require.Nil(t, table.Options, name)
	}

	outside := declare.Outside("a duplicate", func(v sim.View) bool { return v.Stats().Duplicated > 0 })
	table := tableOf(t, streamConfig(holds, outside), false)
	undecided, _ := rowsWith(table, cellUndecided)
	require.Equal(t, []string{"duplicated messages"}, undecided)
	require.True(t, table.Options.NoDuplicates)
}

type silentStream struct{ numberStream }

func (*silentStream) Init(*sim.Env) {}

func TestToleratesReportsAllInvalidSettings(t *testing.T) {
	_, err := Tolerates(sim.Config{Nodes: 2}, HuntOptions{MaxDown: -1}, nil)
	require.ErrorContains(t, err, "Config.New")
	require.ErrorContains(t, err, "HuntOptions.MaxDown")
}

func TestSourceOfOptions(t *testing.T) {
	o := HuntOptions{Also: Everyday | Lies, NeverCrash: []sim.NodeID{0, 2}, MaxDelay: 1500 * time.Microsecond}
	require.Equal(t, "simtest.HuntOptions{Also: simtest.Everyday | simtest.Lies, NeverCrash: []sim.NodeID{0, 2}, MaxDelay: 1500 * time.Microsecond}", o.source())

	for field, value := range reflect.ValueOf(&o).Elem().Fields() {
		switch {
		case field.Name == "Stabilizes": // no row has it
			continue
		case value.Kind() == reflect.Bool:
			value.SetBool(true)
		case value.CanInt():
			value.SetInt(1)
		case value.CanUint():
			value.SetUint(1)
		default:
			continue
		}
		require.Contains(t, o.source(), field.Name+": ")
	}
}
