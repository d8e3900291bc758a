package raft_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/raft"
	"lightcone/sim"
)

// proposer proposes the commands of each batch in one handler, and records when it applies them.
type proposer struct {
	*raft.Server
	applied map[any]sim.Local
}

type commandBatch []any

func (p *proposer) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	commands, ok := m.(commandBatch)
	if !ok {
		p.Server.Receive(env, from, m)
	}
	for _, c := range commands {
		p.Propose(env, c)
	}
}

func (p *proposer) Apply(env *sim.Env, c any) { p.applied[c] = env.Now() }
func (p *proposer) Snapshot() []byte          { return nil }
func (p *proposer) Restore([]byte)            {}

// playProposers creates a stage with three proposers, of which n0 leads.
func playProposers(t *testing.T, cfg raft.Config, disk sim.Disk) *stage {
	s := play(t, cfg, func(c *sim.Config) {
		c.Nodes = cfg.Servers
		c.Disk = disk
		c.New = func(sim.NodeID) sim.Process {
			p := &proposer{applied: map[any]sim.Local{}}
			var err error
			p.Server, err = raft.NewServer(cfg, p)
			require.NoError(t, err)
			return p
		}
	})
	s.say(0, 0, raft.TimeoutNow{})
	s.run(time.Second)
	return s
}

// The leader writes in parallel with its followers (§10.2.1), so a commit takes one write and one round trip.
func TestProposalsOfOneHandlerCommitTogether(t *testing.T) {
	const write = 7 * ms
	for _, commands := range []commandBatch{{"a"}, {"a", "b", "c"}} {
		s := playProposers(t, brisk(3), sim.LatentDisk{Min: write, Max: write})
		due := map[any]sim.Local{}
		for _, c := range commands {
			due[c] = sim.Local(s.w.Now().Add(write + 2*hop))
		}
		s.say(0, 0, commands)
		s.run(time.Second)
		require.Equal(t, due, s.w.View().Process(0).(*proposer).applied)
	}
}

func TestProposalsAreRefusedDuringATransfer(t *testing.T) {
	cfg := brisk(3)
	s := playProposers(t, cfg, nil)
	s.together(0, 2)
	s.say(2, 0, raft.TransferRequest{To: 1})
	s.say(0, 0, commandBatch{"during"})
	s.run(cfg.ElectionMin + hop)
	s.say(0, 0, commandBatch{"after"})
	s.run(4 * hop)
	applied := s.w.View().Process(0).(*proposer).applied
	require.NotContains(t, applied, "during")
	require.Contains(t, applied, "after")
}

func TestProposalsThatASnapshotDiscardsAreNoted(t *testing.T) {
	cfg := brisk(3)
	cfg.SnapshotEvery = 3
	s := playProposers(t, cfg, nil)
	var losses []string
	s.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if text := fmt.Sprint(e.Value); e.Kind == sim.Note && strings.HasPrefix(text, "loses") {
			losses = append(losses, text)
		}
	}))
	s.together(1, 2)
	s.say(0, 0, commandBatch{"a", "b"}) // at the indexes 2 and 3
	s.say(1, 1, raft.TimeoutNow{Term: 1})
	s.run(time.Second)
	s.say(1, 1, commandBatch{"c"}) // at index 3, where the snapshot ends
	s.run(time.Second)
	s.together()
	s.run(time.Second)
	require.Equal(t, []string{
		"loses the proposal a, unless the leader's snapshot includes it",
		"loses the proposal b, which a new leader has overwritten",
	}, losses)
}
