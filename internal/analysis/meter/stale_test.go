package meter_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/sim"
	"lightcone/sim/check"
)

func TestStaleReadsAfterEachKindOfWrite(t *testing.T) {
	putA := check.Op{Kind: check.Put, Value: "a"}
	putB := check.Op{Kind: check.Put, Value: "b"}
	appendC := check.Op{Kind: check.Append, Value: "c"}
	remove := check.Op{Kind: check.Delete}
	for _, c := range []struct {
		writes []check.Op
		read   string // "": the key was not found
		stale  float64
	}{
		{[]check.Op{putA, remove}, "", 0},
		{[]check.Op{putA, remove}, "a", 1},
		{[]check.Op{remove, putA}, "", 1},
		{[]check.Op{putA, putB, putA}, "a", 0},
		{[]check.Op{putA, putB, putA}, "b", 1},
		{[]check.Op{putA, appendC}, "ac", 0},
		{[]check.Op{putA, appendC}, "a", 1},
	} {
		var h check.History
		for i, op := range append(c.writes, check.Op{Kind: check.Get}) {
			h = append(h, check.Operation{Op: op, Outcome: check.OK, Invoke: sim.Time(2 * i), Return: sim.Time(2*i + 1)})
		}
		h[len(h)-1].Result = check.Result{Value: c.read, Found: c.read != ""}
		require.Equal(t, c.stale, meter.StaleReads(h, 0).Value, "%+v", c)
	}
}

// Package check measures histories of unique puts with another algorithm.
func TestStaleReadsAgreeWithMeasureStaleness(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		h := make(check.History, 40)
		for i := range h {
			op := &h[i]
			op.Client = i // MeasureStaleness does not order a client's request after a response at the same instant
			op.Invoke = sim.Time(i)
			op.Return = sim.Time(i + r.IntN(10))
			op.Outcome = check.OK
			if i%2 == 1 {
				source := h[r.IntN(i)].Op
				op.Op.Kind = check.Get
				op.Result = check.Result{Value: source.Value, Found: source.Kind == check.Put}
				continue
			}
			op.Op = check.Op{Kind: check.Put, Value: fmt.Sprint(i)}
			if r.IntN(5) == 0 {
				op.Outcome = check.Unknown
				op.Return = sim.Never
			}
		}
		want := check.MeasureStaleness(h, nil)
		require.Equal(t, want.Share(), meter.StaleReads(h, 0).Value, "seed %d", seed)
	}
}

func TestMissedOwnWritesIgnoreOtherClients(t *testing.T) {
	put := func(client int, value string, at sim.Time) check.Operation {
		return check.Operation{Client: client, Op: check.Op{Kind: check.Put, Value: value}, Outcome: check.OK, Invoke: at, Return: at + 1}
	}
	for _, c := range []struct {
		reader int
		value  string
		missed float64
	}{{1, "a", 0}, {2, "a", 1}, {2, "b", 0}, {3, "b", 1}, {3, "c", 0}, {4, "a", 0}} {
		read := check.Operation{Client: c.reader, Op: check.Op{Kind: check.Get}, Outcome: check.OK, Invoke: 6, Return: 7}
		read.Result = check.Result{Value: c.value, Found: true}
		h := check.History{put(1, "a", 0), put(2, "b", 2), put(3, "c", 4), read}
		require.Equal(t, c.missed, meter.ReadsOf(h).MissedOwnWrites(0).Value, "%+v", c)
	}
}
