package scenario

import (
	"fmt"
	"maps"
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/models/network"
	"lightcone/sim"
)

// damageWatch is an observer that finds out whether a run has the messages and stored values that its scenario wants to damage.
type damageWatch struct {
	unsent        []sim.MessageName // the entries of network.drop that no message has matched
	altersMessage bool              // some message could be altered
	altersValue   map[string]bool   // for each key that was written: some value under it could be altered
}

// watchDamage adds a damageWatch to a configuration. It returns nil if the scenario has no use for one.
func (p *Plan) watchDamage(cfg *sim.Config) *damageWatch {
	s := p.Scenario
	rots := slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Kind == "rot" })
	if s.IsExternal() || !rots && s.Network.Drop == nil && !s.gives("network.corrupt.undetected") {
		return nil
	}
	w := &damageWatch{altersValue: map[string]bool{}}
	for _, text := range s.Network.dropped() {
		m, _ := sim.ParseMessageName(text) // validated when the scenario was read
		w.unsent = append(w.unsent, m)
	}
	cfg.Observers = append(slices.Clip(cfg.Observers), w)
	return w
}

func (w *damageWatch) Wants(k sim.Kind) bool { return k == sim.Send || k == sim.Persist }

func (w *damageWatch) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Send:
		sent := sim.MessageName{From: e.From, To: e.To, K: e.K}
		w.unsent = slices.DeleteFunc(w.unsent, func(m sim.MessageName) bool { return m == sent })
		switch e.Value.(type) {
		case network.Corruptible, sim.Words: // see network.Corrupt
			w.altersMessage = true
		}
	case sim.Persist:
		isAlterable := w.altersValue[e.Text]
		switch e.Value.(type) {
		case network.Corruptible, string, []byte, int, int64, uint64, sim.Time: // see sim.Rot
			isAlterable = true
		}
		w.altersValue[e.Text] = isAlterable
	}
}

// misses returns a warning for each damage that found no target. A run without any message or write has its own warning.
func (w *damageWatch) misses(s *Scenario, stats *sim.Stats) (list []caveats.Note) {
	if len(w.unsent) > 0 {
		list = append(list, noEffect("an entry of network.drop", fmt.Sprintf("no message %v was sent", w.unsent[0])))
	}
	if stats.Sent > 0 && s.gives("network.corrupt.undetected") && !w.altersMessage {
		why := "the messages of " + s.Protocol + " cannot be altered, so the damage is always detected"
		list = append(list, noEffect("network.corrupt.undetected", why))
	}
	for i, f := range s.Faults {
		if f.Kind != "rot" || stats.Writes == 0 {
			continue
		}
		isAlterable, isWritten := w.altersValue[f.Key]
		if f.Key == "" { // the fault picks a key at random
			isWritten = true
			isAlterable = slices.Contains(slices.Collect(maps.Values(w.altersValue)), true)
		}
		switch {
		case !isWritten:
			list = append(list, noEffect(fmt.Sprintf("faults[%d] (rot)", i), fmt.Sprintf("no node wrote the key %q", f.Key)))
		case f.Undetected && !isAlterable:
			why := "these stored values of " + s.Protocol + " cannot be altered, so the damage is always detected"
			list = append(list, noEffect(fmt.Sprintf("faults[%d].undetected", i), why))
		}
	}
	return list
}
