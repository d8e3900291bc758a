package quorum_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// puts is an open loop that writes each of its keys once.
type puts struct {
	keys  uint64
	every time.Duration
}

func (w puts) Next(n uint64, _ *sim.Rand) (kv.Ask, bool) {
	return kv.Ask{Wait: w.every, Open: true, Kind: kv.Put, Key: fmt.Sprint("k", n)}, n < w.keys
}

// doubling is a network that delivers two copies of every request, each within 50 ms.
type doubling struct{}

func (doubling) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if _, ok := p.Message.(kv.Request); !ok {
		return append(dst, sim.Copy{Delay: ms})
	}
	return append(dst, sim.Copy{Delay: r.Duration(ms, 50*ms)}, sim.Copy{Delay: r.Duration(ms, 50*ms)})
}

// All writes are in flight at once, and reach their coordinator twice and in any order.
func TestEveryWriteInFlightIsExecutedOnce(t *testing.T) {
	const writes = 200
	store, _ := dynamo(quorum.Config{Servers: 3, Quorums: quorum.Majority(3)})
	register, _ := abd(quorum.ABDConfig{Servers: 3, WriteBack: true})
	for name, newServer := range map[string]func() sim.Process{"dynamo": store, "abd": register} {
		t.Run(name, func(t *testing.T) {
			client := kv.ClientConfig{Contacts: []sim.NodeID{0}, Timeout: time.Second, Workload: puts{keys: writes}}
			cfg := world(3, 1, newServer, nil, client)
			cfg.Network = doubling{}
			w, err := sim.New(cfg)
			require.NoError(t, err)
			require.NoError(t, w.Run().Err)
			require.Equal(t, writes, w.View().Process(3).(*kv.Client).Counts.OK)
			require.Equal(t, writes, quorum.CountsOf(w.View()).Puts)
		})
	}
}
