package libraries

import (
	"fmt"
	"io"
	"log"
	"os"
	"runtime/debug"
	"sync"
	"testing"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

func fatal() { log.New(io.Discard, "", 0).Fatalf("cannot %s", "happen") }

func recovering(f func()) {
	defer func() { recover() }()
	f()
}

func inSeed7(act func()) sim.Config {
	cfg := twoNodes(func(*sim.Env) {})
	cfg.Properties = []sim.Property{{Name: "acts", Check: func(v sim.View) error {
		if v.Seed() == 7 {
			act()
		}
		return nil
	}}}
	return cfg
}

func TestExit(t *testing.T) {
	script := func(sim.NodeID) sim.Process { return sim.Script(func(*sim.Line) { recovering(fatal) }) }
	for name, cfg := range map[string]sim.Config{
		"handler":   twoNodes(func(*sim.Env) { fatal() }),
		"recovered": twoNodes(func(*sim.Env) { recovering(fatal) }),
		"repanic":   twoNodes(func(*sim.Env) { recovering(sync.OnceFunc(fatal)) }),
		"property":  inSeed7(func() { recovering(fatal) }),
		"script":    {Nodes: 1, New: script},
		"print": twoNodes(func(*sim.Env) {
			log.New(simtest.Log, "", log.LstdFlags).Print("cannot happen")
			os.Exit(1)
		}),
		"writer": twoNodes(func(*sim.Env) {
			fmt.Fprintln(simtest.Log, "cannot happen")
			os.Exit(1)
		}),
		"silent": twoNodes(func(env *sim.Env) {
			if env.ID() == 1 {
				os.Exit(0)
			}
			fmt.Fprintln(simtest.Log, "unrelated")
		}),
	} {
		t.Run(name, func(t *testing.T) { simtest.Hunt(t, cfg, simtest.HuntOptions{Events: 10_000}) })
	}
}

func TestExitAfterRuns(t *testing.T) {
	simtest.Run(t, twoNodes(func(*sim.Env) {}), simtest.Options{})
	os.Exit(3)
}

func recurse() { recurse() }

func TestSeed7(outer *testing.T) {
	debug.SetMaxStack(1 << 20)
	for name, act := range map[string]func(){
		"unlock":   new(sync.Mutex).Unlock,
		"overflow": recurse,
		"outer":    func() { outer.Error("cannot happen") },
	} {
		outer.Run(name, func(t *testing.T) {
			t.Parallel()
			simtest.Run(t, inSeed7(act), simtest.Options{Parallel: true})
		})
	}
}

func TestProbeLibraryRecoversItsPanics(t *testing.T) {
	simtest.Run(t, twoNodes(func(*sim.Env) { recovering(func() { panic("handled") }) }), simtest.Options{})
}
