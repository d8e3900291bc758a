package clustertest

import (
	"cmp"
	"fmt"
	"strings"

	"lightcone/internal/host/kernel"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// timeline observes the moments of a run, for the search for its critical event.
type timeline struct {
	s     *simulation
	times []sim.Time

	// What happened at job.Critical.
	faults          []string
	first, response string // the first event, and the first message that was sent
	marked          bool
}

func (t *timeline) Observe(e *sim.Event) {
	j := &t.s.job
	if n := len(t.times); j.ListTimes && (n == 0 || e.Time > t.times[n-1]) {
		t.times = append(t.times, e.Time)
	}
	if j.Critical == nil || e.Time != *j.Critical {
		return
	}
	if e = kernel.Presented(e); e == nil || e.Kind == sim.WriteLost {
		return
	}
	switch sentence := t.s.sentence(e); {
	case e.Kind.Fault() && e.Kind != sim.Drop:
		t.faults = append(t.faults, sentence)
	case t.first == "":
		t.first = sentence
	case t.response == "" && e.Kind == sim.Send:
		t.response = sentence
	}
	if !t.marked && (e.Kind == sim.Send || e.Kind == sim.Deliver) { // a fault has a caption already
		t.marked = true
		t.s.mark(e.ID, "critical event")
	}
}

// critical describes what happened at job.Critical: the faults or, if there are none, the first event and its response.
func (t *timeline) critical() string {
	event := cmp.Or(t.first, "a node's goroutines run")
	if t.response != "" {
		event += "; " + t.response
	}
	return cmp.Or(strings.Join(t.faults, "; "), event)
}

// sentence describes an event, with the names of the nodes.
func (s *simulation) sentence(e *sim.Event) string {
	if e.Kind == sim.Timeout { // its tag says nothing, since it stands for all of a node's sleeps and deadlines
		return fmt.Sprintf("a timer fires on %s", s.names[e.Node])
	}
	var r trace.Recorder
	r.Observe(e)
	return s.named(strings.Replace(r.Trace().Sentence(0), e.Node.String()+" notes:", e.Node.String()+":", 1))
}
