package command

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// huntOwn declares a protocol "own" with the usual assumptions, and returns a function that runs a command line with it.
func huntOwn(t *testing.T, nodes string, process func() sim.Process, p sim.Property) func(line string) (int, string) {
	build := func(struct{}, int) (declare.Instance, error) {
		newProcess := func(sim.NodeID) sim.Process { return process() }
		return declare.Instance{New: newProcess, Properties: []sim.Property{p}, Assumes: declare.Benign()}, nil
	}
	own := declare.Protocol{Name: "own", About: "own", Starter: declare.Starter{Set: []string{"nodes=" + nodes}}}
	catalog, err := experiments.With(declare.Of(struct{}{}, build, own))
	require.NoError(t, err)
	return func(line string) (int, string) {
		var out bytes.Buffer
		code := Run(catalog, strings.Fields(line), &out, &out)
		return code, out.String()
	}
}

const briefHunt = "hunt own --runs 400 --shrink 100 --reruns 0 --why=false -o found"

// formatter has two effects in the Init of one incarnation.
type formatter struct {
	incarnation int
}

func (f *formatter) Init(env *sim.Env) {
	if env.ID() == 0 && env.Incarnation() == f.incarnation {
		env.Note("begun")
		env.Note("done")
	}
	env.After(time.Second, nil)
}
func (f *formatter) Timeout(env *sim.Env, _ any)             { env.Broadcast("tick"); env.After(time.Second, nil) }
func (*formatter) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestCommandCrashesANodeInsideInit(t *testing.T) {
	long.Only(t, "hunts, minimizes and replays twice")
	for _, incarnation := range []int{0, 1} {
		inEmptyDir(t)
		// Only a crash inside Init leaves a node down in an incarnation whose process no check has seen.
		property := sim.Property{Name: "Init is atomic", Fresh: func() func(sim.View) error {
			wasSeen := false
			return func(v sim.View) error {
				wasSeen = wasSeen || v.Up(0) && v.Incarnation(0) == incarnation
				if v.Incarnation(0) > incarnation && !wasSeen {
					return errors.New("it was cut")
				}
				return nil
			}
		}}
		run := huntOwn(t, "2", func() sim.Process { return &formatter{incarnation: incarnation} }, property)
		code, out := run(briefHunt)
		require.Equal(t, exitFailed, code, out)
		code, out = run("replay found/repro.json")
		require.Equal(t, exitFailed, code, out)
		require.Contains(t, out, "it was cut")
	}
}

// pinger pings its neighbor. If it gives up after some unanswered pings in a row, it never hears from that neighbor again.
type pinger struct {
	patience, unanswered int
}

func (p *pinger) Init(env *sim.Env) { p.Timeout(env, nil) }

func (p *pinger) Timeout(env *sim.Env, _ any) {
	if env.ID() == 0 && p.unanswered < p.patience {
		p.unanswered++
		env.Send(1, "ping")
	}
	env.After(50*time.Millisecond, nil)
}

func (p *pinger) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m == "ping" {
		env.Send(from, "pong")
		return
	}
	p.unanswered = 0
}

// The property holds early in every run, so only a check after the faults can see that the pinger has given up.
func TestCommandChecksLivenessAfterTheFaults(t *testing.T) {
	long.Only(t, "hunts twice")
	inEmptyDir(t)
	answered := sim.Property{Name: "a ping is answered", Mode: sim.Eventually, Check: func(v sim.View) error {
		if p, up := v.Process(0).(*pinger); !up || p.unanswered > 0 {
			return errors.New("none is")
		}
		return nil
	}}
	run := huntOwn(t, "2", func() sim.Process { return &pinger{patience: 10} }, answered)
	code, out := run(briefHunt)
	require.Equal(t, exitFailed, code, out)
	require.Contains(t, out, "liveness")
	code, out = run("replay found/repro.json")
	require.Equal(t, exitFailed, code, out)

	run = huntOwn(t, "2", func() sim.Process { return &pinger{patience: 1 << 30} }, answered)
	code, out = run(briefHunt)
	require.Equal(t, exitPass, code, out)
}

func TestInAHuntAProtocolsNameMeansItsStarter(t *testing.T) {
	inEmptyDir(t)
	const line = "hunt two-phase-commit --runs 100 --shrink 0 --reruns 0 --why=false --set params.bug=asks-once"
	code, out, errs := lightcone(t, strings.Fields(line)...)
	require.Equal(t, exitFailed, code, out+errs)

	// The example has no faults and no randomness, so it cannot show that bug.
	require.NoError(t, os.WriteFile("example.yaml", []byte(passes(t, "show two-phase-commit")), 0o644))
	code, out, errs = lightcone(t, slices.Replace(strings.Fields(line), 1, 2, "example.yaml")...)
	require.Equal(t, exitUndecided, code, out+errs)
}
