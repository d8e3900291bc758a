package verdict

// fixes holds the texts that differ between a test in Go and a scenario.
type fixes struct {
	noRuns, outside, stopped, randomFaults, preempted, unchecked, sameRun, notReached string
}

func (f *Facts) fix() fixes {
	if f.IsScenario {
		return fixes{
			noRuns:       "no seed has finished; allow more time",
			outside:      "declare the assumption, or give the scenario faults that keep to it",
			stopped:      "if the protocol is that busy, set a higher limits.events; otherwise its messages multiply or go in circles",
			randomFaults: "no fault was injected in any run; raise duration, or inject faults more often",
			preempted:    "until stopped every run first; remove that key",
			unchecked:    "no property or check could fail a run; declare an invariant or a liveness property, or property.NoPanics() to look only for panics",
			sameRun:      "make something random, such as network.latency or the times of faults",
			notReached:   "add faults that reach it, or leave it out with the key checks or with Instance.Unreachable",
		}
	}
	return fixes{
		noRuns:       "the time ended before the first run; raise -sim.hunt",
		outside:      "state the assumption in HuntOptions, or choose the faults yourself with simtest.Run",
		stopped:      "if the protocol is that busy, set a higher Config.Limits.Events; otherwise its messages multiply or go in circles",
		randomFaults: "a random fault in Config.Faults acted in no run; inject it more often, or make the runs longer",
		preempted:    "a property with Ends stopped every run first; remove Ends",
		unchecked:    "no property or observer could fail a run; add an invariant or a liveness property, or property.NoPanics() to look only for panics",
		sameRun:      "allow some faults, or leave out Config.Network",
		notReached:   "if no run can reach it, leave it out of Config.Properties",
	}
}
