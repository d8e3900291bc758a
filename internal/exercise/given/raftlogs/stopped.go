package raftlogs

import (
	"slices"

	"lightcone/sim"
)

// applyFaults finds the servers that crash before any election, and never restart. The effect of any other fault depends
// on timing, which the question leaves open.
func (q *Question) applyFaults(faults []sim.At) {
	for i, fault := range faults {
		crash, isCrash := fault.Action.(sim.Crash)
		restarts := func(later sim.At) bool { return later.Action == sim.Recover(crash) }
		if isCrash && fault.Time < q.FirstTimeout && !slices.ContainsFunc(faults[i:], restarts) {
			q.stopped = append(q.stopped, crash.Node)
		} else {
			q.ignoresFaults = true
		}
	}
}

func (q *Question) isStopped(server sim.NodeID) bool { return slices.Contains(q.stopped, server) }

// running returns the servers that meet a condition and are not stopped.
func (q *Question) running(is func(sim.NodeID) bool) []sim.NodeID {
	return slices.DeleteFunc(q.where(is), q.isStopped)
}

// faultSentences says how the answer treats the faults.
func (q *Question) faultSentences() (sentences []string) {
	if stopped := q.where(q.isStopped); len(stopped) > 0 {
		sentences = append(sentences, "The answer assumes that "+names(stopped)+" will stay down. A stopped server does not vote.")
	}
	if q.ignoresFaults {
		sentences = append(sentences, "The answer ignores faults, except for servers that stop for good before the first election timeout.")
	}
	return sentences
}
