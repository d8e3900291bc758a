package hardware

import (
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/stats"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/brief"
)

const (
	// windowSlices is the length of the windows in which saturation is looked for. In a single slice, a processor with
	// spare capacity is often busy throughout by chance.
	windowSlices = 5
	// mostlySaturated is the share of the measured time for which the windows must be saturated to deserve a note.
	mostlySaturated = 1.0 / 3
	// longQueue is how many messages must wait at a server, beyond one from each server, to show that the clients and not
	// the election have filled its queue.
	longQueue = 16
)

// Caveats reports a swamped election, a saturated processor, and the exceptions that matched no message.
func (w *Watch) Caveats(notes.Run) []caveats.Note {
	return slices.Concat(w.swampedElection(), w.saturation(), w.idleExceptions())
}

// swampedNow reports whether requests have piled up at a server that has no leader yet.
func (w *Watch) swampedNow() bool {
	if w.log.HasStop() { // after a fault, the lack of a leader is the cause of the queue and not its effect
		return false
	}
	isLong := func(u sim.Usage) bool { return u.Queued >= longQueue+w.servers || u.Dropped > 0 }
	return slices.ContainsFunc(w.snapshot().usage, isLong)
}

// swampedElection returns a caveat if requests piled up before the first leader was elected, and a processor was still
// saturated when the measurement began.
func (w *Watch) swampedElection() []caveats.Note {
	if w.log == nil {
		return nil
	}
	swamped := w.swamped || w.log.LastElected(sim.Never) == sim.Nobody && w.swampedNow()
	windows := w.windows()
	hasClients := w.view.Nodes() > w.servers
	if !swamped || !hasClients || len(windows) == 0 || !windows[0].isSaturated() {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Overload, "the clients' load swamped the first election").More("; set clients.start to delay it")}
}

// saturation returns a caveat if one processor was saturated on average, or if some processor was for much of the time.
func (w *Watch) saturation() []caveats.Note {
	if l := busiest(w.loads()); l.isSaturated() {
		return saturated(l.describe(w.view))
	}
	var nodes []string
	var full, all time.Duration
	for _, l := range w.windows() {
		all += l.period
		if l.isSaturated() {
			full += l.period
			nodes = including(nodes, l.node.String())
		}
	}
	share := float64(full) / float64(max(all, 1))
	if share < mostlySaturated {
		return nil
	}
	how := fmt.Sprintf("processor was saturated for %.0f%% of the time", float64(100*share))
	if len(nodes) > 1 {
		return saturated("the bottleneck moves between "+prose.Few(nodes, 3), "a "+how)
	}
	return saturated(nodes[0]+" is the bottleneck", "its "+how)
}

func saturated(where, how string) []caveats.Note {
	note := caveats.New(caveats.Overload, where).Detail(": %s", how)
	return []caveats.Note{note.CountedAs("a processor is saturated").About(caveats.Saturated).Unless("lower the load, or bound the throughput")}
}

// windows returns the load of the busiest processor in each window of the measured time.
func (w *Watch) windows() (list []load) {
	samples := w.measuredSamples()
	for i := 0; i < len(samples)-1; i += windowSlices {
		from := samples[i]
		to := samples[min(i+windowSlices, len(samples)-1)]
		list = append(list, busiest(loadsOf(from, to)))
	}
	return list
}

func (l load) isSaturated() bool { return l.share() >= stats.Saturated }

// share returns the utilization, or 0 for an empty period.
func (l load) share() float64 { return float64(l.Busy) / float64(max(l.period, 1)) }

// describe names a bottleneck, and says how busy it was.
func (l load) describe(end sim.View) (where, how string) {
	name := l.node.String()
	if p, ok := end.Process(l.node).(sim.StatusReporter); ok {
		if role, _ := p.Badge(); role != "" {
			name += " (" + role + ")"
		}
	}
	how = fmt.Sprintf("its processor was busy %.0f%% of the time", float64(100*l.share()))
	if l.Handled > 0 {
		how += fmt.Sprintf(", and events waited %v on average", brief.Time(time.Duration(l.Waited/float64(l.Handled))))
	}
	return name + " is the bottleneck", how
}

// idleExceptions returns a caveat for each exception that matched no message.
func (w *Watch) idleExceptions() (list []caveats.Note) {
	for i, x := range w.section.Exceptions {
		noEffect := fmt.Sprintf("processor.exceptions[%d] had no effect, since ", i)
		switch {
		case x.Operation != "" && !slices.Contains(w.operations, x.Operation):
			list = append(list, caveats.New(caveats.Untested, noEffect+"no client sent a "+x.Operation).Unless("remove the exception"))
		case x.Message != "" && !slices.Contains(w.types, x.Message):
			caveat := caveats.New(caveats.Untested, noEffect+"no message has the type "+x.Message).Unless("remove the exception")
			if len(w.types) > 0 {
				caveat = caveat.Detail("; the nodes sent %s", prose.Few(w.types, 20))
			}
			list = append(list, caveat)
		}
	}
	return list
}
