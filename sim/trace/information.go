package trace

import (
	"slices"

	"lightcone/sim"
)

// Informed returns the information cone of event i, in order: i and the events whose effects can have reached it
// through the state of processes. The cone is a subset of the causal past. Process order continues across a crash but
// volatile state does not, so a restarted process knows about its earlier incarnations only through writes that were
// durable or torn when it started.
//
// A restarted process can also learn that the crash happened (Env.Incarnation), which the cone ignores. A trace below
// level Full records no writes, so no information crosses a crash.
func (o *Order) Informed(i int) []int {
	if o.index[i] < 0 {
		return nil
	}
	in := map[int]bool{i: true}
	cone, memory := []int{i}, o.memories()
	reach := func(e int) {
		if e >= 0 && !in[e] {
			in[e] = true
			cone = append(cone, e)
		}
	}
	for n := 0; n < len(cone); n++ {
		e := cone[n]
		reach(int(o.sent[e]))
		if o.trace.Events[e].Kind == sim.Recovered {
			for _, p := range memory.at(e) {
				reach(p)
			}
			continue
		}
		if at := o.index[e]; at > 0 {
			reach(int(o.lane[o.trace.Events[e].Node][at-1]))
		}
	}
	slices.Sort(cone)
	return cone
}

// memory lists the Persist records whose values were durable when a node restarted, or at the end of the trace if it did not.
type memory struct {
	crashed   int // -1 if the crash is not in the trace
	recovered int // the number of events if the node stays down
	writes    []int
}

type memories []memory

func (m memories) at(recovered int) []int {
	i, ok := slices.BinarySearchFunc(m, recovered, func(m memory, e int) int { return m.recovered - e })
	if !ok {
		return nil
	}
	return m[i].writes
}

// memories returns the durable writes at each restart, in restart order.
func (o *Order) memories() memories {
	type storage struct {
		disk, backup []write
		crashed      int
		replacement  *[]write // what a fault puts in place of the disk, after the crash has dealt with the writes in flight
	}
	nodes := make([]storage, o.nodes)
	for id := range nodes {
		nodes[id].crashed = -1
	}
	var all memories
	restart := func(s *storage, at int) {
		if s.replacement != nil {
			s.disk = *s.replacement
		}
		m := memory{crashed: s.crashed, recovered: at}
		for _, w := range s.disk {
			m.writes = append(m.writes, w.persist)
		}
		all = append(all, m)
		s.crashed = -1
		s.replacement = nil
	}
	for i := range o.trace.Events {
		e := &o.trace.Events[i]
		if e.Node == sim.Nobody {
			continue
		}
		switch s := &nodes[e.Node]; {
		case e.Kind == sim.Durable, e.Kind == sim.WriteLost && e.Fate != sim.WriteGone:
			s.disk = store(s.disk, e.Text, o.trace.Cause(i))
		case e.Kind == sim.Crashed:
			s.crashed = i
		case e.Kind == sim.Recovered:
			restart(s, i)
		case e.Kind == sim.Custom:
			switch e.Action().(type) {
			case sim.Backup:
				s.backup = slices.Clone(s.disk)
			case sim.LoseDisk:
				s.replacement = new([]write)
			case sim.OldDisk:
				s.replacement = new(slices.Clone(s.backup))
			}
		}
	}
	for id := range nodes {
		if nodes[id].crashed >= 0 {
			restart(&nodes[id], len(o.trace.Events))
		}
	}
	return all
}

// write is the latest durable write to a key.
type write struct {
	key     string
	persist int // the Persist record, or -1 if it is not in the trace
}

// store replaces the write to a key. A removal counts as a write, because finding nothing is also information.
func store(disk []write, key string, persist int) []write {
	for i := range disk {
		if disk[i].key == key {
			disk[i].persist = persist
			return disk
		}
	}
	return append(disk, write{key, persist})
}
