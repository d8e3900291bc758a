package mutant

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

type answer struct{ Value int }

// server answers its client once, and has a mistake if one is named.
type server struct {
	mistake string
	Result  string
}

func (s *server) Init(env *sim.Env) {
	if env.ID() == 1 {
		env.Send(0, "request")
	}
}

func (s *server) Timeout(*sim.Env, any) {}

func (s *server) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if env.ID() == 1 {
		return
	}
	if s.mistake == "early answer" {
		env.Send(from, answer{1})
	}
	if s.mistake != "no write" {
		env.Persist("key", 1)
	}
	s.Result = "done"
	switch s.mistake {
	case "silent", "early answer":
	case "other value":
		env.Send(from, answer{2})
	case "other result":
		s.Result = "undone"
		fallthrough
	default:
		env.Send(from, answer{1})
	}
}

type slowDisk struct{}

func (slowDisk) Latency(sim.Time, sim.NodeID, string, any, *sim.Rand) time.Duration {
	return time.Millisecond
}

func (slowDisk) Fate(sim.NodeID, string, any, *sim.Rand) (fate sim.WriteFate) { return fate }

func probed(t *testing.T, mistake string) *probe {
	p := &probe{control: &control{}, keepsActs: true}
	w, err := sim.New(sim.Config{
		Nodes:     2,
		Servers:   1,
		New:       func(sim.NodeID) sim.Process { return &server{mistake: mistake} },
		Disk:      slowDisk{},
		Observers: []sim.Observer{p},
	})
	require.NoError(t, err)
	w.RunUntil(sim.Time(time.Second))
	return p
}

func TestEffectsAreDescribed(t *testing.T) {
	for mistake, want := range map[string]string{
		"other value":  "a client gets answer{Value:2} instead of answer{Value:1}",
		"other result": "n0 ends with undone in server.Result instead of done",
		"no write":     `n0 does not write "key"`,
		"early answer": "n0 sends answer{Value:1} to n1 before its write is durable",
		"silent":       "clients never get answer: 0 times in 20 runs, instead of 20",
	} {
		c := newComparison(1)
		for range 20 {
			c.add(1, probed(t, ""), probed(t, mistake))
		}
		require.NotNil(t, c.effect(), mistake)
		require.Equal(t, want, c.effect().Text, mistake)
	}
	c := newComparison(1)
	c.add(1, probed(t, ""), probed(t, "private"))
	require.Nil(t, c.effect())
}

func TestOnlyANewCombinationIsADisagreement(t *testing.T) {
	ending := func(a, b string) []sim.Process { return []sim.Process{&server{Result: a}, &server{Result: b}} }
	original := endings{}
	for range 10 {
		original.add(ending("commit", "commit"))
		original.add(ending("abort", "unsure"))
	}
	require.Nil(t, original.conflict(ending("unsure", "abort"), 1))
	require.Nil(t, original.conflict(ending("commit", ""), 1))
	require.Equal(t, "nodes disagree on server.Result: n0 ends with commit, and n1 with abort", original.conflict(ending("commit", "abort"), 1).Text)
}

func TestCostOfAnswers(t *testing.T) {
	// Each of 200 requests takes a wait, and some messages between the two servers.
	costOf := func(wait sim.Time, messages int) (total cost) {
		run := &probe{}
		send := func(at sim.Time, from, to sim.NodeID) {
			run.acts = append(run.acts, act{deed: deed{kind: sim.Send, node: from, to: to}, time: at})
		}
		for i := range sim.Time(200) {
			send(1000*i, 2, 0)
			for range messages {
				send(1000*i+1, 0, 1)
			}
			send(1000*i+wait, 0, 2)
		}
		newComparison(2).measure(run, &total)
		return total
	}
	original := costOf(10, 2)
	require.Nil(t, costOf(11, 2).beyond(original))
	require.Equal(t, "clients wait 2.0 times as long for an answer", costOf(20, 4).beyond(original).Text)
	require.Equal(t, "an answer to a client takes 3.0 messages between servers instead of 2.0", costOf(10, 3).beyond(original).Text)
}
