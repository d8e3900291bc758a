package libraries

import (
	"context"
	"math/rand"
	"os"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

func TestHazards(t *testing.T) {
	simtest.Run(t, twoNodes(func(env *sim.Env) {
		result := make(chan int)
		go func() { result <- rand.Int() }() // starts a goroutine
		env.Note(<-result)

		_, cancel := context.WithTimeout(context.Background(), time.Hour) // sets a timer
		cancel()

		pointers := map[*int]bool{}
		for range 9 {
			pointers[new(int)] = true
		}
		for range pointers { // ranges over a map
		}
	}), simtest.Options{})
}

func TestProcessID(t *testing.T) {
	simtest.Hunt(t, sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process {
		return sim.Script(func(l *sim.Line) {
			l.Sleep(time.Duration(os.Getpid()))
			panic("bug")
		})
	}}, simtest.HuntOptions{Events: 10_000})
}

func TestLaterCalls(t *testing.T) {
	t.Run("a (sub)test", func(t *testing.T) {
		t.Chdir(t.TempDir())
		for _, h := range []handler{func(*sim.Env) {}, func(*sim.Env) { panic("bug") }} {
			simtest.Run(t, twoNodes(h), simtest.Options{})
			simtest.Hunt(t, twoNodes(h), simtest.HuntOptions{Events: 10_000})
		}
	})
}
