package simtest

import (
	"fmt"

	"lightcone/sim"
)

// clones forks a run at several points. Each clone must equal its original, behave the same and not affect the
// original. If some processes do not implement sim.Cloner, the world cannot be forked, and the clones of the other
// processes are only compared with their originals.
func (c *contract) clones() string {
	cloners := 0
	for id := range sim.NodeID(c.cfg.Nodes) {
		if _, ok := c.cfg.New(id).(sim.Cloner); ok {
			cloners++
		}
	}
	if cloners == 0 {
		return ""
	}
	whole := c.run()
	if whole.result.Err != nil {
		return "" // other rules report this
	}
	step := max(1, whole.result.Events/forkPoints)
	for n := uint64(0); n < whole.result.Events; n += step {
		if broken := c.cloneAfter(n, whole, cloners == c.cfg.Nodes); broken != "" {
			return fmt.Sprintf("%s (forked after %d events)", broken, n)
		}
	}
	return ""
}

// cloneAfter clones the processes of a run after n events. If the world can be forked, it also compares both the fork
// and the original with an uninterrupted run.
func (c *contract) cloneAfter(n uint64, whole *stream, forks bool) string {
	original, fork := &stream{}, &stream{}
	w := c.world(original)
	defer w.Close()
	w.Steps(n)
	before := states(w)
	if broken := incomplete(w, before); broken != "" || !forks {
		return broken
	}
	f, err := w.Fork(fork)
	if err != nil {
		return err.Error()
	}
	past := len(original.events)
	c.finish(f)
	for id, s := range states(w) {
		if d := differs(before[id], s); d != "" {
			return fmt.Sprintf("shared clone state: running the clone changed its original on %v: %s", sim.NodeID(id), d)
		}
	}
	if i := firstDifference(whole.events[past:], fork.events); i >= 0 {
		return "incomplete clone: the clone behaves differently from its original: " + showBoth(whole.events[past:], fork.events, i)
	}
	c.finish(w)
	if i := firstDifference(whole.events, original.events); i >= 0 {
		return "shared clone state: the original behaves differently after its clone has run: " + showBoth(whole.events, original.events, i)
	}
	return ""
}

// states returns the contents of all processes of a world.
func states(w *sim.World) [][]leaf {
	v := w.View()
	s := make([][]leaf, v.Nodes())
	for id := range s {
		s[id] = leaves(v.Process(sim.NodeID(id)))
	}
	return s
}

// incomplete reports a process whose clone differs from it, or that was changed by being cloned.
func incomplete(w *sim.World, before [][]leaf) string {
	v := w.View()
	for id := range sim.NodeID(v.Nodes()) {
		p, ok := v.Process(id).(sim.Cloner)
		if !ok {
			continue
		}
		if d := differs(before[id], leaves(p.Clone())); d != "" {
			return fmt.Sprintf("incomplete clone: the clone of %v differs from its original: %s", id, d)
		}
		if d := differs(before[id], leaves(v.Process(id))); d != "" {
			return fmt.Sprintf("shared clone state: making a clone changed its original on %v: %s", id, d)
		}
	}
	return ""
}
