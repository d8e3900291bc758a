package timeline

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// user makes the notes of a client that misses a key, writes it, and finds it.
type user struct{ pinger }

func (*user) Init(env *sim.Env) {
	if env.ID() != 2 {
		return
	}
	env.Note(kv.Invoked{ID: 1, Op: kv.Op{Kind: kv.Get, Key: "k"}})
	env.Note(kv.Returned{ID: 1, Outcome: check.OK})
	env.Note(kv.Invoked{ID: 2, Op: kv.Op{Kind: kv.Put, Key: "k", Value: "v"}})
	env.Note(kv.Returned{ID: 2, Outcome: check.OK})
	env.Note(kv.Invoked{ID: 3, Op: kv.Op{Kind: kv.Get, Key: "k"}})
	env.Note(kv.Returned{ID: 3, Outcome: check.OK, Result: kv.Result{Value: "v", Found: true}})
}

func TestReadOfAMissingKeySaysSo(t *testing.T) {
	text := told(t, sim.Config{New: func(sim.NodeID) sim.Process { return &user{} }}, nil)
	require.Regexp(t, `(?m)get k, begun at 0s, is ok, not found;`, text)
	require.Regexp(t, `(?m)put k v, begun at 0s, is ok;`, text)
	require.Regexp(t, `(?m)get k, begun at 0s, is ok, v$`, text)
}

func TestKeyOfARequestMayHaveSpaces(t *testing.T) {
	note, ok := clientNoteOf(kv.Invoked{ID: 7, Op: kv.Op{Kind: kv.Put, Key: "two words", Value: "v"}})
	require.True(t, ok)
	require.Equal(t, clientNote{number: 7, key: "two words"}, note)
	_, ok = clientNoteOf("asks #7 put k v")
	require.False(t, ok)
}
