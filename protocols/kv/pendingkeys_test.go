package kv

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
	"lightcone/sim/check"
)

func TestPostponedCheckCoversEveryKey(t *testing.T) {
	const nodes = 2
	model, _ := check.Find(linearizable)
	h := newHistoryCheck(model, 1, 1)
	h.run = &hunted.Run{Phase: hunted.Faulty}
	get := func(key string, result check.Result) error {
		id := len(h.history)
		at := sim.Time(2 * id)
		op := Op{Kind: Get, Key: key}
		if h.keys[key] == nil {
			h.keys[key] = &watchedKey{}
		}
		h.keys[key].operations = append(h.keys[key].operations, id)
		h.history = append(h.history, check.Operation{ID: id, Op: op, Outcome: check.OK, Result: result, Invoke: at, Return: at + 1})
		return h.checkWhenDue(key, nodes)
	}
	for range shortHistory + 10 {
		require.NoError(t, get("sound", check.Result{}))
	}
	require.NoError(t, get("broken", check.Result{Found: true, Value: "never written"}), "the check is not due yet")
	require.True(t, h.run.WantsLastCheck)
	require.ErrorContains(t, h.checkPending(nodes), "broken")
}
