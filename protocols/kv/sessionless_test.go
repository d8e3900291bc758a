package kv_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim/check"
)

// readingWithoutSession configures a client whose writes need a session, and whose gets do not.
func readingWithoutSession(asks ...kv.Ask) kv.ClientConfig {
	cfg := plainClient(asks...)
	cfg.Tokens = true
	cfg.ReadsWithoutSession = true
	return cfg
}

func TestOnlyAWriteOpensASession(t *testing.T) {
	h := start(t, readingWithoutSession(getK, putK))
	h.fire()
	_, get := h.sent()
	require.False(t, get.Register)
	require.Zero(t, get.Token)
	h.reply(0, kv.Reply{ID: get.ID})
	require.Equal(t, check.OK, h.returned().Outcome)

	h.fire()
	h.grant(7)
	_, put := h.sent()
	require.Equal(t, kv.Token{Session: 7, Serial: 1}, put.Token)
}

func TestGetOutlivesItsSession(t *testing.T) {
	h := start(t, readingWithoutSession(putK, getK))
	h.fire()
	h.grant(7)
	_, put := h.sent()
	h.reply(0, kv.Reply{ID: put.ID})

	h.fire()
	_, get := h.sent()
	expired := kv.Reply{ID: get.ID, Status: kv.Expired}
	h.reply(0, expired)
	_, again := h.sent()
	require.Equal(t, get.Op, again.Op)
	require.Zero(t, again.Token)

	h.reply(0, expired)
	require.Empty(t, h.did.Sends, "a copy of the reply changes nothing")
	h.reply(0, kv.Reply{ID: get.ID})
	require.Equal(t, check.OK, h.returned().Outcome)
}

func TestGetDoesNotQueueBehindAPreregistration(t *testing.T) {
	cfg := preregistering(getK)
	cfg.ReadsWithoutSession = true
	cfg.Lanes = 1
	h := start(t, cfg)
	arrival := h.did.Timers[0].Tag
	h.fire()
	_, registration := h.sent()

	get := h.issue(arrival)
	require.False(t, get.Register)
	h.reply(0, kv.Reply{ID: registration.ID, Session: 7})
	require.Empty(t, h.did.Notes, "the reply to the registration does not end the get")
	h.reply(0, kv.Reply{ID: get.ID})
	require.Equal(t, check.OK, h.returned().Outcome)
}
