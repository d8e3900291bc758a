package fault

import (
	"fmt"
	"slices"
	"time"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// Ineffective returns the reason why the agenda's i-th fault cannot have affected a finished run, or "" if it can have.
// latent says whether the run's disks take time to write. A fault that the nodes merely tolerate is not ineffective.
func (a *Agenda) Ineffective(i int, latent bool, r *sim.Result) string {
	s := &a.Faults[i]
	switch s.Kind {
	case "isolate", "mute", "deafen", "partition":
		if a.Clients > 0 && s.lastsLong(r.Now) && r.Stats.Dropped[sim.Partition] == 0 {
			return "it blocked no message, since clients still reach both sides; use omit-receive, or a partition whose from or to names the clients"
		}
		return ""
	}
	hasOtherGenerators := len(a.Laws) > 0 // any of them might crash a node
	usage := actions.Usage{
		Stats:          r.Stats,
		WritesTakeTime: latent,
		MayCrash:       hasOtherGenerators || slices.ContainsFunc(a.Faults, func(other Spec) bool { return other.Kind == "crash" }),
	}
	return usage.Lacks(s.form().action(&arguments{Spec: *s}))
}

// lastsLong reports whether a fault has a fixed time and covers at least a tenth of a run that ends at end. A shorter
// partition may block no message just by chance.
func (s *Spec) lastsLong(end sim.Time) bool {
	if s.At == nil {
		return false
	}
	lasts := end.Sub(*s.At)
	if s.For != nil {
		lasts = min(lasts, *s.For)
	}
	return sim.Time(lasts) >= end/10
}

// Endings is an observer that detects an [Agenda]'s scripted faults that had no effect: a heal, recover or resume with
// nothing to end, or an operator request that did not reach its process or was refused. Use a new one for each run.
type Endings struct {
	scripted []scriptedAction
	asked    requestWatch
}

// scriptedAction is a scripted fault that may turn out to have no effect.
type scriptedAction struct {
	at         sim.Time
	node       sim.NodeID // Nobody means any node
	form       *Form
	planLine   string
	tookEffect bool
}

// Endings returns an observer that checks whether the agenda's scripted heals, recovers, resumes and operator requests
// take effect. Each may miss: a recover, for example, does nothing to a node that is up.
func (a *Agenda) Endings() *Endings {
	x := &Endings{}
	for i := range a.Faults {
		s := &a.Faults[i]
		f := s.form()
		isRequest := f.Name == "ask"
		isScheduled := s.At != nil && (a.Until <= 0 || *s.At < a.Until)
		if !f.canMiss() && !isRequest || !isScheduled {
			continue
		}
		for k, act := range a.actions(i) {
			node, _ := sim.Subject(act)
			if IsRole(node) {
				node = sim.Nobody // any node may have the role
			}
			at := s.At.Add(time.Duration(k) * s.Stagger)
			line := Line(sim.At{Time: at, Action: Named(act, s.Roles)})
			if isRequest {
				x.asked.requests = append(x.asked.requests, scriptedRequest{at: at, node: node, operation: s.Operation, planLine: line})
			} else {
				x.scripted = append(x.scripted, scriptedAction{at: at, node: node, form: f, planLine: line})
			}
		}
	}
	return x
}

// Any reports whether there are any faults to observe.
func (x *Endings) Any() bool { return len(x.scripted) > 0 || len(x.asked.requests) > 0 }

// Wants reports whether the observer needs events of kind k: those that show that a recover, a resume or a heal took
// effect. An operator request and its refusal show as messages. Those are frequent, so it asks for them only if
// such a request is scripted.
func (x *Endings) Wants(k sim.Kind) bool {
	if k == sim.Send || k == sim.Deliver {
		return len(x.asked.requests) > 0
	}
	return k == sim.Recovered || k == sim.Resumed || k == sim.CutHealed || k == sim.Custom // Custom: a heal of a fault other than a cut
}

// Observe follows the operator requests, and marks the scripted heals, recovers and resumes that an event shows to have taken
// effect: those with the event's time and node that cause this kind of event.
func (x *Endings) Observe(e *sim.Event) {
	if len(x.asked.requests) > 0 {
		x.asked.observe(e)
	}
	kind := e.Kind
	if e.Impairment.Ends() {
		kind = sim.CutHealed // a heal also takes effect if it ends a fault other than a cut
	}
	for i := range x.scripted {
		s := &x.scripted[i]
		isOnNode := s.node == sim.Nobody || s.node == e.Node
		if s.at == e.Time && s.form.effectEvent == kind && isOnNode {
			s.tookEffect = true
		}
	}
}

// Notes returns a warning for each fault before end that had no effect.
func (x *Endings) Notes(end sim.Time) []string {
	var notes []string
	for _, s := range x.scripted {
		if !s.tookEffect && s.at < end {
			notes = append(notes, fmt.Sprintf("%q had no effect: %s", s.planLine, s.form.noEffect))
		}
	}
	return append(notes, x.asked.notes(end)...)
}
