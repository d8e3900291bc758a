package simtest

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"lightcone/sim"
)

// TestProcess checks that the processes created by cfg.New follow the rules for a sim.Process. It fails the test with
// the name and location of each broken rule. The rules are:
//
//   - The factory keeps no state: a process created after a run equals one created before it.
//   - Neither sender nor receiver modifies a message after Send, and no value is modified after Persist.
//   - No process keeps an Env.
//   - The same seed always gives the same events, contents and digest.
//   - The clone of a sim.Cloner is complete and shares no state with its original.
//   - A crash after any effect of a handler, followed by a restart, does not make a process panic.
//   - A message of an unknown type makes the process panic.
//
// The run that cfg describes should exercise the process with every type of message, some timeouts and some losses.
// Only the first 400 events are examined, so the run need not end. TestProcess ignores cfg.Properties; use [Run] to
// check them.
func TestProcess(t testing.TB, cfg sim.Config) {
	t.Helper()
	cfg.Properties, cfg.Strict = nil, false
	if _, err := sim.New(cfg); err != nil {
		t.Fatal(err)
	}
	c := &contract{cfg: cfg}
	// Each rule assumes that the earlier rules hold. For example, if a process iterated over a map, its clone would not
	// behave the same.
	determinism := firstBroken(c.factory, c.values, c.strict, c.repeats, c.clones)
	for _, broken := range []string{determinism, c.crashes(), c.unknown()} {
		if broken != "" {
			t.Errorf("%s breaks the Process contract: %s", c.types(), broken)
		}
	}
}

// firstBroken checks rules in order and returns the first failure.
func firstBroken(rules ...func() string) string {
	for _, rule := range rules {
		if broken := rule(); broken != "" {
			return broken
		}
	}
	return ""
}

const (
	contractEvents = 400 // the number of events examined in a run
	repeats        = 8   // number of reruns that must match; one is too few, since two iterations over a two-entry map often agree by chance
	forkPoints     = 12
)

// contract checks that the processes of one configuration follow the simulator's rules. Each method checks one rule,
// and returns a description of the violation or "".
type contract struct{ cfg sim.Config }

// world creates a world from the configuration.
func (c *contract) world(observers ...sim.Observer) *sim.World {
	cfg := c.cfg
	cfg.Observers = append(slices.Clone(cfg.Observers), observers...)
	w, err := sim.New(cfg)
	if err != nil {
		panic(err) // TestProcess has already validated this configuration
	}
	return w
}

// types lists the types of the processes.
func (c *contract) types() string {
	var types []string
	for id := range sim.NodeID(c.cfg.Nodes) {
		if t := fmt.Sprintf("%T", c.cfg.New(id)); !slices.Contains(types, t) {
			types = append(types, t)
		}
	}
	return strings.Join(types, ", or ")
}

// finish runs a world up to the contract's event limit and closes it.
func (c *contract) finish(w *sim.World) {
	defer w.Close()
	until := c.cfg.Until
	if until == 0 {
		until = sim.Never - 1
	}
	for w.Result().Events < contractEvents && w.NextTime() <= until && w.Step() {
	}
}

// run runs the configuration once.
func (c *contract) run() *stream {
	s := &stream{}
	w := c.world(s)
	c.finish(w)
	s.result = w.Result()
	return s
}

// factory checks that New keeps no state.
func (c *contract) factory() string {
	var before [][]leaf
	for id := range sim.NodeID(c.cfg.Nodes) {
		before = append(before, leaves(c.cfg.New(id)))
	}
	c.finish(c.world())
	for id := range sim.NodeID(c.cfg.Nodes) {
		if d := differs(before[id], leaves(c.cfg.New(id))); d != "" {
			return fmt.Sprintf("state kept in the factory: New(%v) returns a different process after a run than before it: %s", id, d)
		}
	}
	return ""
}

// strict runs in strict mode, which invalidates the Env after each handler.
func (c *contract) strict() string {
	strict := *c
	strict.cfg.Strict = true
	w := strict.world()
	c.finish(w)
	if e, ok := w.Err().(*sim.Error); ok && e.Verdict == sim.Panicked {
		return strings.TrimSpace(fmt.Sprintf("in strict mode, %v\n%s", e, e.Stack))
	}
	return ""
}

// repeats checks that runs of one seed are identical.
func (c *contract) repeats() string {
	a := c.run()
	for range repeats {
		b := c.run()
		if i := firstDifference(a.events, b.events); i >= 0 {
			return fmt.Sprintf("runs of seed %d differ: %s%s", c.cfg.Seed, likelyCause(a.events, b.events, i), showBoth(a.events, b.events, i))
		}
		if d := divergence(a, b); d != "" {
			return fmt.Sprintf("runs of seed %d differ: %s", c.cfg.Seed, d)
		}
	}
	return ""
}

// likelyCause guesses why two runs diverge at event i. A handler that produces the same effects, or the same contents,
// in a different order has probably iterated over a map.
func likelyCause(a, b []keptEvent, i int) string {
	x, y := effectsAround(a, i), effectsAround(b, i)
	if sorted(x) == sorted(y) {
		return "map order: a handler had the same effects in a different order"
	}
	if sortedLetters(x) == sortedLetters(y) {
		return "map order: a handler's effect has the same contents in a different order"
	}
	return "a handler behaved differently; likely causes are map order, global randomness, real time, or state outside the process"
}

// effectsAround returns the texts of the effects of the handler that event i belongs to.
func effectsAround(hs []keptEvent, i int) []string {
	if i >= len(hs) {
		return nil
	}
	from := i
	for from > 0 && !hs[from].kind.Handler() {
		from--
	}
	var texts []string
	for _, h := range hs[from+1:] {
		if h.kind.Handler() {
			break
		}
		texts = append(texts, h.text)
	}
	return texts
}

func sorted(texts []string) string {
	texts = slices.Clone(texts)
	slices.Sort(texts)
	return strings.Join(texts, "\n")
}

func sortedLetters(texts []string) string {
	letters := []rune(strings.Join(texts, ""))
	slices.Sort(letters)
	return string(letters)
}

// unknownMessage is a message type that no process handles.
type unknownMessage struct{}

// unknown checks that a message of an unknown type is not silently ignored. It tests one node for each process type.
func (c *contract) unknown() string {
	seen := map[reflect.Type]bool{}
	for id := range sim.NodeID(c.cfg.Nodes) {
		p := c.cfg.New(id)
		t := reflect.TypeOf(p)
		if seen[t] {
			continue
		}
		seen[t] = true
		if broken := c.takesUnknown(id, p); broken != "" {
			return broken
		}
	}
	return ""
}

func (c *contract) takesUnknown(id sim.NodeID, p sim.Process) string {
	r, err := newRecorder(p, id, c.cfg)
	if err != nil {
		return err.Error()
	}
	if err := r.do(input{kind: sim.Init}); err != nil {
		return fmt.Sprintf("Init of %v (%T): %v", id, p, err)
	}
	from := (id + 1) % sim.NodeID(c.cfg.Nodes)
	if r.do(input{kind: sim.Deliver, from: from, value: unknownMessage{}}) == nil {
		return fmt.Sprintf("unknown message: Receive of %v (%T) accepts a %T without panicking", id, p, unknownMessage{})
	}
	return ""
}
