package detector

import (
	"fmt"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Properties returns the properties that hold for any network, clocks and faults: a node is suspected only after a
// silence. Whether the silence means a crash depends on the timing model; see StrongAccuracy, StrongCompleteness and
// EventualAccuracy.
func (c Config) Properties() []sim.Property {
	return []sim.Property{
		{Name: "nobody is suspected before the deadline", Mode: sim.Always, Check: c.follows},
		{Name: "a heartbeat arrives", Mode: sim.Eventually, Check: c.heard},
	}
}

// follows checks that no node is suspected before its deadline. It skips NFDS, whose wall clock can be set back between
// steps.
func (c Config) follows(v sim.View) error {
	id := v.Touched()
	if id == sim.Nobody || c.algorithm() == NFDS {
		return nil
	}
	p, ok := v.Process(id).(*Process)
	if !ok {
		return nil
	}
	now := v.Local(id)
	for i := range p.watched {
		w := &p.watched[i]
		if deadline := w.monitor.Deadline(); w.suspected && now <= deadline {
			return fmt.Errorf("%v suspects %v at %v, before the deadline at %v", id, w.id, now, deadline)
		}
	}
	return nil
}

// heard holds once some node has received a heartbeat, or if there is no other node to send one.
func (c Config) heard(v sim.View) error {
	for id := range sim.NodeID(v.Nodes()) {
		if p, ok := v.Process(id).(*Process); ok && p.counts.Received > 0 {
			return nil
		}
	}
	if v.Nodes() < 2 {
		return nil
	}
	return silence(v, "never received a heartbeat")
}

// silence returns the error for a run in which no node has heard from another. That is not a failure while fewer than
// two nodes are up.
func silence(v sim.View, unmet string) error {
	var up []sim.NodeID
	for id := range sim.NodeID(v.Nodes()) {
		if v.Up(id) && !v.Excused(id) {
			up = append(up, id)
		}
	}
	if len(up) < 2 {
		return sim.ErrHoldsForNow
	}
	return fmt.Errorf("%s %s", declare.NodeList(up), unmet)
}

// StrongAccuracy returns the invariant that no running node is suspected from time from on. With from 0, this is the
// perpetual strong accuracy of Chandra and Toueg 1996, section 2.2. Suspicions are allowed before that time, of nodes
// that have since crashed, and of nodes that recovered no more than grace ago.
func StrongAccuracy(from sim.Time, grace time.Duration) sim.Property {
	return sim.Property{Name: "strong accuracy", Mode: sim.Always, Fresh: func() func(sim.View) error {
		l := &incarnations{}
		return func(v sim.View) error {
			l.look(v)
			if v.Now() < from {
				return nil
			}
			return l.touched(v, func(by sim.NodeID, p *Process) error {
				for _, q := range p.Suspected() {
					if l.up(v, q, grace) {
						return fmt.Errorf("%v suspects %v, which is up", by, q)
					}
				}
				return nil
			})
		}
	}}
}

// StrongCompleteness returns the invariant that a node that has been down for longer than bound, in true time, is
// suspected by every node that monitors it (Chandra and Toueg 1996, section 2.2, whose definition has no bound).
// Monitoring nodes that are paused, or have been up for less than bound, are exempt.
func StrongCompleteness(bound time.Duration) sim.Property {
	return sim.Property{Name: "strong completeness", Mode: sim.Always, Liveness: true, Fresh: func() func(sim.View) error {
		l := &incarnations{}
		return func(v sim.View) error {
			l.look(v)
			return l.touched(v, func(by sim.NodeID, p *Process) error {
				if !l.up(v, by, bound) || v.Paused(by) {
					return nil
				}
				for i := range p.watched {
					if w := &p.watched[i]; l.down(v, w.id, bound) && !w.suspected {
						return fmt.Errorf("%v has been down since %v and %v does not suspect it", w.id, l.since[w.id], by)
					}
				}
				return nil
			})
		}
	}}
}

// EventualAccuracy returns the invariant that after time from, each incarnation of a node makes at most the given
// number of mistakes about each incarnation of another node: a monitor learns of a mistake only from a later heartbeat. It is a quantitative form of the eventual strong accuracy of Chandra and
// Toueg 1996, section 2.2. Suspecting a node that recovered no more than grace ago is not a mistake.
func EventualAccuracy(from sim.Time, mistakes int, grace time.Duration) sim.Property {
	type opinion struct {
		pair
		incarnation int
	}
	return sim.Property{Name: "eventual strong accuracy", Mode: sim.Always, Liveness: true, Fresh: func() func(sim.View) error {
		l := &incarnations{}
		type mistake struct {
			opinion
			about int // the incarnation of the suspect
		}
		made := map[mistake]int{}
		was := map[opinion]bool{}
		return func(v sim.View) error {
			l.look(v)
			return l.touched(v, func(by sim.NodeID, p *Process) error {
				for i := range p.watched {
					w := &p.watched[i]
					k := opinion{pair{by, w.id}, v.Incarnation(by)}
					if w.suspected && !was[k] && v.Now() >= from && l.up(v, w.id, grace) {
						m := mistake{k, v.Incarnation(w.id)}
						made[m]++
						if made[m] > mistakes {
							return fmt.Errorf("%v makes mistake %d about %v after %v, want at most %d", by, made[m], w.id, from, mistakes)
						}
					}
					was[k] = w.suspected
				}
				return nil
			})
		}
	}}
}

// incarnations tracks when each node last came up or went down.
type incarnations struct {
	since []sim.Time
	alive []bool
	round []int // incarnations
}

// look records any changes.
func (l *incarnations) look(v sim.View) {
	if l.since == nil {
		n := v.Nodes()
		l.since, l.alive, l.round = make([]sim.Time, n), make([]bool, n), make([]int, n)
		for id := range sim.NodeID(n) {
			l.since[id], l.alive[id], l.round[id] = v.Now(), v.Up(id), v.Incarnation(id)
		}
		return
	}
	if id := v.Touched(); id != sim.Nobody {
		l.see(v, id)
		return
	}
	for id := range sim.NodeID(v.Nodes()) {
		l.see(v, id)
	}
}

func (l *incarnations) see(v sim.View, id sim.NodeID) {
	if up, round := v.Up(id), v.Incarnation(id); up != l.alive[id] || round != l.round[id] {
		l.since[id], l.alive[id], l.round[id] = v.Now(), up, round
	}
}

// touched calls f for the process that the last step changed, or for all after a fault.
func (l *incarnations) touched(v sim.View, f func(by sim.NodeID, p *Process) error) error {
	first, last := sim.NodeID(0), sim.NodeID(v.Nodes()-1)
	if id := v.Touched(); id != sim.Nobody {
		first, last = id, id
	}
	for id := first; id <= last; id++ {
		if p, ok := v.Process(id).(*Process); ok {
			if err := f(id, p); err != nil {
				return err
			}
		}
	}
	return nil
}

// up reports whether a node has been up for longer than d, or from the start.
func (l *incarnations) up(v sim.View, id sim.NodeID, d time.Duration) bool {
	return l.alive[id] && (l.round[id] == 0 || v.Now().Sub(l.since[id]) > d)
}

// down reports whether a node has been down for longer than d.
func (l *incarnations) down(v sim.View, id sim.NodeID, d time.Duration) bool {
	return !l.alive[id] && v.Now().Sub(l.since[id]) > d
}
