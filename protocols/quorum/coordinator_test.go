package quorum_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

func TestEachOutcomeIsCountedOnce(t *testing.T) {
	inEachStore(t, func(t *testing.T, c cluster) {
		requests := uint64(0)
		askTimes := func(n int, op kv.Op, want kv.Status) {
			for range n {
				requests++
				require.Equal(t, want, c.ask(0, kv.Request{ID: requests, Op: op}).Status)
			}
		}
		read := kv.Op{Kind: kv.Get, Key: "x"}
		write := kv.Op{Kind: kv.Put, Key: "x", Value: "a"}
		askTimes(1, write, kv.OK)
		askTimes(2, read, kv.OK)
		askTimes(1, kv.Op{Kind: kv.Append, Key: "x"}, kv.Unavailable)
		c.isolate(0)
		askTimes(3, write, kv.Uncertain)
		askTimes(4, read, kv.Unavailable)
		require.Equal(t, quorum.Counts{Puts: 1, Gets: 2, Uncertain: 3, Unavailable: 1 + 4}, c.counts())
	})
}

func TestLateResponsesToAnEndedCallHaveNoEffect(t *testing.T) {
	server := quorum.NewDynamo(with(three, func(c *quorum.Config) { c.Repair = true }))
	r := simtest.Record(t, server, 0, 10)
	r.Init()
	r.Timeout(r.Receive(client, get(1, "x")).Timers[0].Tag)
	r.Timeout(r.Receive(client, put(2, "x", "a")).Timers[0].Tag)
	for id := range sim.NodeID(3) {
		differing := []quorum.Version{version("b", 1, id)}
		require.Empty(t, r.Receive(id, quorum.ReadReply{Call: 1, Versions: differing, For: id}))
		require.Empty(t, r.Receive(id, quorum.WriteReply{Call: 2, For: id}))
	}
}

// The disk never finishes, so neither a replica nor a stand-in may get the version, however often the client retries.
func TestRetryWaitsUntilItsStampIsDurable(t *testing.T) {
	for _, versions := range []quorum.Versions{quorum.Hybrid, quorum.Vector} {
		config := quorum.Config{Servers: 5, Quorums: quorum.Majority(3), Versions: versions, Sloppy: true, HandOff: 30 * ms}
		r := simtest.Record(t, quorum.NewDynamo(config), 0, 10)
		r.Init()
		first := r.Receive(client, put(1, "x", "a"))
		require.Len(t, first.Writes, 1, "the sends of this handler wait for the write")
		r.Timeout(first.Timers[0].Tag) // the coordinator gives up
		retry := r.Receive(client, put(1, "x", "a"))
		require.Empty(t, retry.Sends, versions)
		require.Empty(t, r.Timeout(retry.Timers[1].Tag).Sends, "%s, at the hand-off", versions)
	}
}

func TestNarrowRequestContactsOneQuorumInEachPhase(t *testing.T) {
	config := quorum.Config{Servers: 5, Quorums: quorum.Threshold{N: 5, R: 2, W: 4}, Narrow: true}
	for _, want := range []struct {
		request       kv.Request
		reads, writes int
	}{{get(1, "x"), 2, 0}, {put(1, "x", "a"), 0, 4}, {del(1, "x"), 2, 4}} {
		var reads, writes int
		count := sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind != sim.Send {
				return
			}
			switch e.Value.(type) {
			case quorum.Read:
				reads++
			case quorum.Write:
				writes++
			}
		})
		c := dynamoCluster(t, config, func(cfg *sim.Config) { cfg.Observers = []sim.Observer{count} })
		require.Equal(t, kv.OK, c.ask(0, want.request).Status)
		require.Equal(t, want.reads, reads, want.request)
		require.Equal(t, want.writes, writes, want.request)
	}
}

func TestReadCountsAndNotesItsSiblings(t *testing.T) {
	var noted [][]string
	collect := sim.ObserverFunc(func(e *sim.Event) {
		if s, ok := e.Value.(quorum.Siblings); ok {
			key, values := s.Values()
			require.Equal(t, "x", key)
			noted = append(noted, values)
		}
	})
	config := with(three, func(c *quorum.Config) { c.Versions = quorum.Vector })
	c := dynamoCluster(t, config, func(cfg *sim.Config) { cfg.Observers = []sim.Observer{collect} })
	c.ask(0, del(1, "x"))
	c.ask(1, put(2, "x", "a")) // it has not read the tombstone
	c.ask(2, get(3, "x"))
	c.ask(2, put(4, "x", "b")) // it replaces both
	c.ask(2, get(5, "x"))
	require.Equal(t, [][]string{{"(deleted)", `"a"`}}, noted)
	require.Equal(t, 1, c.counts().Siblings)
}
