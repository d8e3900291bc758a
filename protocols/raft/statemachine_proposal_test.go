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
	s := playProposers(t, brisk(3), sim.LatentDisk{Min: write, Max: write})
	due := sim.Local(s.w.Now().Add(write + 2*hop))
	s.say(0, 0, commandBatch{"a", "b", "c"})
	s.run(time.Second)
	require.Equal(t, map[any]sim.Local{"a": due, "b": due, "c": due}, s.w.View().Process(0).(*proposer).applied)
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
