package kv

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/check"
)

// correctHistory returns a history of one key in which each operation takes effect at a random moment while it is in flight. Some
// responses are lost.
func correctHistory(seed uint64, kinds []Kind) (history check.History) {
	const length, clients = 30, 3
	r := sim.NewRand(seed, sim.ForStudy)
	store := NewStore(0)
	type client struct {
		isWaiting, isApplied bool
		op                   int
		session              int
	}
	var all [clients]client
	for now := sim.Time(0); len(history) < length; now++ {
		id := r.IntN(clients)
		c := &all[id]
		switch {
		case !c.isWaiting:
			op := Op{Kind: kinds[r.IntN(len(kinds))], Key: "k"}
			if op.Kind != Get && op.Kind != Delete {
				op.Value = fmt.Sprintf("v%d;", len(history))
			}
			if op.Kind == CompareAndSwap {
				op.Expect = store.Get("k").Value
			}
			c.isWaiting = true
			c.op = len(history)
			history = append(history, check.Operation{ID: c.op, Client: id + clients*c.session, Op: op, Invoke: now, Return: sim.Never})
		case !c.isApplied:
			c.isApplied = true
			history[c.op].Result = store.do(&history[c.op].Op)
		case r.Bool(0.1):
			*c = client{session: c.session + 1}
		default:
			history[c.op].Outcome = check.OK
			history[c.op].Return = now
			*c = client{session: c.session}
		}
	}
	return history
}

func TestEveryPartOfACorrectHistoryIsCorrect(t *testing.T) {
	for _, kinds := range [][]Kind{{Get, Put}, {Get, Append}, {Get, Get, Put, Append, CompareAndSwap, Delete}} {
		for seed := range uint64(3) {
			history := correctHistory(seed, kinds)
			for _, name := range []string{linearizable, "sequential", "causal", "read-your-writes"} {
				model, _ := check.Find(name)
				key := &watchedKey{}
				h := &historyCheck{model: model, history: history, keys: map[string]*watchedKey{"k": key}}
				for i := range history {
					key.operations = append(key.operations, i)
				}
				for h.partStart = 0; h.partStart < len(history); h.partStart += 4 {
					report := model.Run(h.partWith("k"), check.Options{Budget: 1000})
					require.NotEqual(t, check.Violated, report.Verdict, "%s, seed %d, from %d: %s", name, seed, h.partStart, report.Detail)
				}
			}
		}
	}
}
