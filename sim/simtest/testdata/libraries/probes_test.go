package libraries

import (
	crand "crypto/rand"
	"fmt"
	"math/rand"
	rand2 "math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/explore"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

// handler is a process that runs once, after a second.
type handler func(*sim.Env)

func (handler) Init(env *sim.Env)                         { env.After(time.Second, "go") }
func (handler) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (h handler) Timeout(env *sim.Env, _ any)             { h(env) }

var noPanics = []sim.Property{property.NoPanics()}

func twoNodes(h handler) sim.Config {
	return sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return h }, Properties: noPanics}
}

func run(cfg sim.Config, seed uint64) {
	cfg.Seed = seed
	w, err := sim.New(cfg)
	if err == nil {
		err = w.Run().Err
	}
	if err != nil {
		panic(err)
	}
}

func fill(m map[string]bool, n int) map[string]bool {
	for i := range n {
		m[fmt.Sprint(i)] = true
	}
	return m
}

func newMap(n int) map[string]bool { return fill(map[string]bool{}, n) }

func bytesFrom(read func([]byte) (int, error)) []byte {
	b := make([]byte, 3)
	read(b)
	return b
}

var (
	packageMap = newMap(50)
	onceMap    = sync.OnceValue(func() map[string]bool { return newMap(50) })
	pool       = sync.Pool{New: func() any { return map[string]bool{} }}
	source     = rand.NewSource(time.Now().UnixNano())
	generator  = rand.New(source)
	pcg        = rand2.NewPCG(1, 2)
	chacha     = rand2.NewChaCha8([32]byte{})
	initDraw   = rand.Int()
	once       sync.Once
	onceRand   *rand.Rand
	onceDraw   int
)

// probes return values that must vary with the seed and the node, and with nothing else.
var probes = map[string]func() any{
	"small map":     func() any { return order(newMap(3)) },
	"large map":     func() any { return order(newMap(3000))[:20] },
	"package map":   func() any { return order(packageMap) },
	"map of a Once": func() any { return order(onceMap()) },
	"two ranges":    func() any { m := newMap(4); return slices.Equal(order(m), order(m)) },
	"pooled map": func() any {
		m := pool.Get().(map[string]bool)
		defer pool.Put(m)
		clear(m)
		return order(fill(m, rand.Intn(100)))
	},
	"math/rand":         func() any { return fmt.Sprint(rand.Intn(1000), bytesFrom(rand.Read)) },
	"math/rand/v2":      func() any { return rand2.Int() - rand2.Int() },
	"crypto/rand":       func() any { return crand.Text() },
	"package source":    func() any { return source.Int63() },
	"package generator": func() any { return fmt.Sprint(generator.Int(), bytesFrom(generator.Read)) },
	"generators of v2":  func() any { return fmt.Sprint(pcg.Uint64(), chacha.Uint64(), bytesFrom(chacha.Read)) },
	"seed from clock":   func() any { return rand.New(rand.NewSource(time.Now().UnixNano())).Int() },
	"draw in init":      func() any { return initDraw ^ rand.Int() },
	"node's own Once":   func() any { return sync.OnceValue(rand.Int)() },
	"package Once": func() any {
		once.Do(func() {
			onceDraw = rand.Int()
			onceRand = rand.New(rand.NewSource(1))
		})
		return onceDraw ^ onceRand.Int()
	},
	"select": func() any {
		ready := make(chan int)
		close(ready)
		select {
		case <-ready:
			return 0
		case <-ready:
			return 1
		}
	},
}

// sample returns a probe's values in New, in a handler and in a script of two nodes, and in a property.
func sample(probe func() any, seed uint64, observed bool) (values [3]string) {
	add := func(i sim.NodeID) { values[i] += fmt.Sprintln(probe()) }
	cfg := sim.Config{Nodes: 2, Strict: observed}
	cfg.New = func(id sim.NodeID) sim.Process {
		add(id)
		if seed%2 == 0 {
			return sim.Script(func(l *sim.Line) { l.Sleep(time.Second); add(id) })
		}
		return handler(func(env *sim.Env) { env.Send(1-id, newMap(3)); add(id) })
	}
	cfg.Properties = []sim.Property{{Name: "probe", Check: func(sim.View) error { add(2); return nil }}}
	if observed {
		cfg.Observers = []sim.Observer{sim.ObserverFunc(func(*sim.Event) { order(newMap(rand.Intn(5))) })}
	}
	run(cfg, seed)
	return values
}

func TestProbesRepeat(t *testing.T) {
	for name, probe := range probes {
		var first, again [40][3]string
		var group sync.WaitGroup
		for seed := range first {
			group.Go(func() { first[seed] = sample(probe, uint64(seed), false) })
			group.Go(func() { again[seed] = sample(probe, uint64(seed), true) })
		}
		group.Wait()
		if first != again {
			t.Errorf("%s: does not repeat", name)
		}
		if !slices.ContainsFunc(first[:], func(v [3]string) bool { return v[0] != first[0][0] }) {
			t.Errorf("%s: all seeds agree", name)
		}
		if !slices.ContainsFunc(first[:], func(v [3]string) bool { return v[0] != v[1] }) {
			t.Errorf("%s: the nodes always agree", name)
		}
		fmt.Printf("probe %s: %x\n", name, sim.Fingerprint(first))
	}
}

// Protocols make a common coin by giving all nodes one seed.
func TestProbeEqualSeedsGiveEqualNumbers(t *testing.T) {
	var coins [3]int
	own := rand.New(rand.NewSource(7)).Int()
	run(sim.Config{Nodes: 3, New: func(id sim.NodeID) sim.Process {
		generator.Seed(int64(id / 2))
		if got := rand.New(rand.NewSource(7)).Int(); got != own {
			t.Errorf("a node's own generator gives %d, want %d", got, own)
		}
		return handler(func(*sim.Env) { coins[id] = generator.Int() })
	}}, 1)
	if coins[0] != coins[1] || coins[1] == coins[2] {
		t.Errorf("the seeds 0, 0 and 1 give %v", coins)
	}
}

func TestProbeClock(t *testing.T) {
	epoch := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	run(sim.Config{Nodes: 2, New: func(id sim.NodeID) sim.Process {
		start := time.Now()
		return handler(func(env *sim.Env) {
			step := time.Duration(id) * time.Hour
			env.StepWall(step)
			if wall := time.Since(epoch); wall.Truncate(time.Microsecond) != time.Second+step || time.Since(start) != time.Second {
				t.Errorf("%v: the wall clock reads %v after %v", id, wall, time.Since(start))
			}
		})
	}}, 1)
	if time.Now().Year() == epoch.Year() {
		t.Error("the clock is still simulated after the run")
	}
}

// prober is a process without a function, so that a search can compare its states.
type prober struct{ name string }

func (prober) Init(env *sim.Env)                         { env.After(time.Second, "go") }
func (prober) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p prober) Timeout(env *sim.Env, _ any) {
	env.Send(1-env.ID(), newMap(3))
	if probe := probes[p.name]; probe != nil {
		env.Send(1-env.ID(), probe())
	}
}

func TestProbeSearchesNameTheirLimits(t *testing.T) {
	for name, want := range map[string]string{"": "", "small map": "ranges over a map", "math/rand": "draws from math/rand", "select": "select"} {
		cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return prober{name} }}
		cfg.Properties = []sim.Property{{Name: "true", Check: func(sim.View) error { return nil }}}
		r, err := explore.Search(cfg, explore.Options{Untimed: true})
		if err != nil {
			t.Fatal(err)
		}
		if (r.Verdict == sim.Pass) != (want == "") || !strings.Contains(fmt.Sprint(r.Untimed.BlindSpots), want) {
			t.Errorf("%q: the untimed search gives %v", name, r.Err())
		}
		if r, err = explore.Search(cfg, explore.Options{}); err != nil {
			t.Fatal(err)
		}
		if (r.Verdict == sim.Pass) != (want == "") || strings.Contains(fmt.Sprint(r.Err()), "random choices") != (want != "") {
			t.Errorf("%q: the timed search gives %v", name, r.Err())
		}
	}
}

func TestProbeHuntPasses(t *testing.T) {
	cfg := twoNodes(func(env *sim.Env) { env.Send(1-env.ID(), []any{order(packageMap), generator.Int(), time.Now()}) })
	simtest.Hunt(t, cfg, simtest.HuntOptions{Events: 50_000})
}
