package command

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/hunttest"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// careless performs one action when node 0 starts. Node 1 remembers the first message.
type careless struct {
	start func(*sim.Env)
	first sim.Message
}

func (p *careless) Init(env *sim.Env) {
	if env.ID() == 0 {
		p.start(env)
	}
}

func (p *careless) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	if p.first == nil {
		p.first = m
	}
}

func (p *careless) Timeout(*sim.Env, any) {}

// nondeterminisms holds one constructor for each planted kind of nondeterminism. Each kind has a single chance to
// show up whenever n0 starts.
var nondeterminisms = map[string]func() func(*sim.Env){
	"map order": func() func(*sim.Env) {
		return func(env *sim.Env) {
			for to := range map[sim.NodeID]bool{1: true, 2: true} {
				env.Send(to, "hello")
			}
		}
	},
	"global randomness": func() func(*sim.Env) {
		return func(env *sim.Env) { env.After(time.Duration(rand.IntN(1e9)), nil) }
	},
	"the wall clock, only in the content of a message": func() func(*sim.Env) {
		return func(env *sim.Env) { env.Send(1, time.Now().UnixNano()) }
	},
	"goroutines": func() func(*sim.Env) {
		return func(env *sim.Env) {
			a, b := make(chan string, 1), make(chan string, 1)
			var wg sync.WaitGroup
			wg.Go(func() { a <- "a" })
			wg.Go(func() { b <- "b" })
			wg.Wait()
			select {
			case m := <-a:
				env.Send(1, m)
			case m := <-b:
				env.Send(1, m)
			}
		}
	},
	"a counter that outlives the run": func() func(*sim.Env) {
		var ids atomic.Int64
		return func(env *sim.Env) { env.Send(1, ids.Add(1)) }
	},
	"a failure that happens by chance": func() func(*sim.Env) {
		return func(env *sim.Env) { env.Send(1, [...]string{"good", "bad"}[rand.IntN(2)]) }
	},
}

func carelessInstance(start func(*sim.Env)) declare.Instance {
	return declare.Instance{
		New: func(sim.NodeID) sim.Process { return &careless{start: start} },
		Properties: []sim.Property{{Name: "no bad news", Check: func(v sim.View) error {
			if p, ok := v.Process(1).(*careless); ok && p.first == "bad" {
				return errors.New("bad news")
			}
			return nil
		}}},
	}
}

func carelessProtocol(start func(*sim.Env)) declare.Protocol {
	return declare.Of(struct{}{}, func(struct{}, int) (declare.Instance, error) { return carelessInstance(start), nil }, declare.Protocol{Name: "careless"})
}

// errorLog is a fake test that records errors instead of failing.
type errorLog struct {
	testing.TB
	text string
}

func (l *errorLog) Errorf(format string, args ...any) { l.text += fmt.Sprintf(format, args...) }

// harnesses run a protocol, and return what they print.
var harnesses = map[string]func(*testing.T, func(*sim.Env)) string{
	"simtest.Run": func(t *testing.T, start func(*sim.Env)) string {
		log, in := &errorLog{TB: t}, carelessInstance(start)
		simtest.Run(log, sim.Config{Nodes: 3, New: in.New, Properties: in.Properties}, simtest.Options{})
		return log.text
	},
	"simtest.Hunt": func(t *testing.T, start func(*sim.Env)) string {
		log, in := &errorLog{TB: t}, carelessInstance(start)
		// Under -short, a tenth of the budget must still cover the 20 runs that are repeated.
		simtest.Hunt(log, sim.Config{Nodes: 3, New: in.New, Properties: in.Properties}, simtest.HuntOptions{Events: 20_000, Serial: true})
		return log.text
	},
	"hunttest.Run": func(t *testing.T, start func(*sim.Env)) string {
		log := &errorLog{TB: t}
		hunttest.Run(log, "careless.yaml", carelessProtocol(start))
		return log.text
	},
	"hunttest.Swarm": func(t *testing.T, start func(*sim.Env)) string {
		log := &errorLog{TB: t}
		hunttest.Swarm(log, "careless.yaml", 20, carelessProtocol(start))
		return log.text
	},
	"hunt": func(t *testing.T, start func(*sim.Env)) string {
		c, err := scenario.NewCatalog([]declare.Protocol{carelessProtocol(start)}, nil)
		require.NoError(t, err)
		var out strings.Builder
		code := Run(c, []string{"hunt", "careless.yaml"}, &out, &out)
		require.Equal(t, strings.Contains(out.String(), "nondeterminism"), code == exitNondeterminism, out.String())
		saved, _ := os.ReadDir("out") // it may not exist
		require.Empty(t, saved, "a repro would not replay")
		return out.String()
	},
}

func TestNondeterminismIsReported(t *testing.T) {
	inEmptyDir(t)
	t.Setenv("TMPDIR", t.TempDir()) // hunttest keeps a directory for each failure
	require.NoError(t, os.WriteFile("careless.yaml", []byte("{protocol: careless, nodes: 3, duration: 1s, network: {latency: 'uniform(1ms, 2ms)'}}"), 0o644))
	for harness, run := range harnesses {
		require.NotContains(t, run(t, func(env *sim.Env) { env.Send(1, env.Rand().Uint64()) }), "nondeterminism")
		// A hunt restarts n0. Two of its runs can agree by chance at the first start, and differ at a later one.
		difference := `first at event \d+\n    one run:   at \S+, n0 se.*\n    the other: at \S+, n0 se`
		if harness == "simtest.Run" || harness == "hunttest.Run" {
			difference = `first at event 2\n    one run:   at 0s, n0 se.*\n    the other: at 0s, n0 se`
		}
		for kind, plant := range nondeterminisms {
			for range long.Size(2, 20) {
				printed := run(t, plant())
				require.Contains(t, printed, "nondeterminism", "%s, %s", harness, kind)
				require.Regexp(t, `two runs of seed \d+ differ, `+difference, printed, "%s, %s", harness, kind)
				require.Contains(t, printed, "map order")
			}
		}
	}
}
