package kv_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// preregistering configures a client that starts after one second.
func preregistering(asks ...kv.Ask) kv.ClientConfig {
	cfg := plainClient(asks...)
	cfg.Tokens = true
	cfg.Preregister = true
	cfg.NoDuplicates = true
	cfg.Start = time.Second
	return cfg
}

// openFirstSession answers the first registration of a client that has just started. It returns the timer tag of the first
// operation.
func (h *hand) openFirstSession(session uint64) (arrival any) {
	h.Helper()
	arrival = h.did.Timers[0].Tag
	h.fire()
	h.grant(session)
	return arrival
}

// grant answers the registration that the last step sent.
func (h *hand) grant(session uint64) {
	h.Helper()
	_, q := h.sent()
	require.True(h, q.Register)
	h.reply(0, kv.Reply{ID: q.ID, Session: session})
}

// issue fires the timer of an operation at the start of the workload, and returns the request.
func (h *hand) issue(arrival any) kv.Request {
	h.Helper()
	h.r.Sleep(500 * ms)
	h.did = h.r.Timeout(arrival)
	_, q := h.sent()
	return q
}

func TestPreregisteredOperationIsSentAtOnce(t *testing.T) {
	h := start(t, preregistering(putK))
	require.Equal(t, 500*ms, h.did.Timers[1].After)
	arrival := h.openFirstSession(7)
	require.Empty(t, h.did.Sends, "a closed loop needs one session")
	require.Empty(t, h.did.Notes, "a registration is not an operation")
	require.Equal(t, kv.Token{Session: 7, Serial: 1}, h.issue(arrival).Token)
}

func TestExpiredSpareSessionIsReplaced(t *testing.T) {
	h := start(t, preregistering(putK))
	q := h.issue(h.openFirstSession(7))
	h.reply(0, kv.Reply{ID: q.ID, Status: kv.Expired})
	h.grant(9)
	_, again := h.sent()
	require.Equal(t, q.Op, again.Op)
	require.Equal(t, kv.Token{Session: 9, Serial: 1}, again.Token)

	h.reply(0, kv.Reply{ID: q.ID, Status: kv.Expired})
	require.Equal(t, check.Failed, h.returned().Outcome, "the operation has opened this session itself")
}

func TestOperationThatMayHaveRunStaysInItsSession(t *testing.T) {
	t.Run("an attempt timed out", func(t *testing.T) {
		h := start(t, preregistering(putK))
		q := h.issue(h.openFirstSession(7))
		h.fire() // the timeout
		h.fire() // the backoff
		h.reply(0, kv.Reply{ID: q.ID, Status: kv.Expired})
		require.Equal(t, check.Unknown, h.returned().Outcome)
	})
	t.Run("the network may duplicate", func(t *testing.T) {
		cfg := preregistering(putK)
		cfg.NoDuplicates = false
		h := start(t, cfg)
		q := h.issue(h.openFirstSession(7))
		h.reply(0, kv.Reply{ID: q.ID, Status: kv.Expired})
		require.Equal(t, check.Unknown, h.returned().Outcome)
	})
}

// A failover loses sessions 1 and 2, and the new primary gives out both numbers again. Two lanes in one session would take each
// other's results.
func TestLanesNeverShareASession(t *testing.T) {
	open := kv.Ask{Kind: kv.Put, Key: "k", Open: true}
	cfg := preregistering(slices.Repeat([]kv.Ask{open}, 9)...)
	cfg.Lanes = 3
	h := start(t, cfg)
	h.openFirstSession(1)
	require.Len(t, h.did.Sends, 2)
	second := h.did.Sends[0].Message.(kv.Request)
	third := h.did.Sends[1].Message.(kv.Request)
	h.reply(0, kv.Reply{ID: second.ID, Session: 2})

	h.reply(0, kv.Reply{ID: third.ID, Session: 1})
	h.grant(2)
	h.grant(3)
	require.Empty(t, h.did.Sends)
}

func TestStickyClientStartsAtFirst(t *testing.T) {
	for first := range sim.NodeID(3) {
		cfg := plainClient(putK)
		cfg.Servers = 3
		cfg.Sticky = true
		cfg.First = &first
		h := start(t, cfg)
		h.fire()
		to, _ := h.sent()
		require.Equal(t, first, to)
	}
}
