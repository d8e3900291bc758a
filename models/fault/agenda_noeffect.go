package fault

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// Ineffective returns the reason why the agenda's i-th fault cannot have affected a finished run, or "" if it can have.
// latent says whether the run's disks take time to write. A fault that the nodes merely tolerate is not ineffective.
func (a *Agenda) Ineffective(i int, latent bool, r *sim.Result) string {
	const noWrites = "no node wrote to its disk"
	s := &a.Faults[i]
	wrote := r.Stats.Writes > 0
	switch s.Kind {
	case "disk-full", "rot":
		if !wrote {
			return noWrites
		}
	case "disk-slow":
		if !wrote {
			return noWrites
		}
		if !latent {
			return "writes take no time; set disk.latency"
		}
	case "lose-writes", "tear-writes":
		if !wrote {
			return noWrites
		}
		hasOtherGenerators := len(a.Laws) > 0 // any of them might crash a node
		mayCrash := hasOtherGenerators || slices.ContainsFunc(a.Faults, func(other Spec) bool { return other.Kind == "crash" })
		if r.Stats.Crashes == 0 && !mayCrash {
			return "the damage shows only after a crash; add one"
		}
	case "slow":
		handlersTakeTime := s.Degree.Work != 0
		ranTasks := r.Stats.Tasks != 0
		waitedForDisk := wrote && latent
		if !handlersTakeTime && !ranTasks && !waitedForDisk {
			return "nothing that the nodes do takes time; set the fault's work"
		}
	case "isolate", "mute", "deafen", "partition":
		if a.Clients > 0 && s.lastsLong(r.Now) && r.Stats.Dropped[sim.Partition] == 0 {
			return "it blocked no message, since clients still reach both sides; use omit-receive, or a partition whose from or to names the clients"
		}
	}
	return ""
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
// nothing to end, or an operator request that did not reach its process. Use a new one for each run.
type Endings struct{ scripted []scriptedAction }

// refusable is the Form used to check whether an operator request (sim.Ask) took effect, since a node may refuse one.
// An accepted request appears as a message from the node to itself.
var refusable = Form{effectEvent: sim.Send, noEffect: "the node was down, or its process refused the request"}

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
		// An operator request ("ask") may be refused. One that is addressed to a role is not checked: it waits until some
		// node has the role, so it need not happen at its scripted time.
		if f.Name == "ask" && len(s.Roles) == 0 {
			f = &refusable
		}
		isScheduled := s.At != nil && (a.Until <= 0 || *s.At < a.Until)
		if !f.canMiss() || !isScheduled {
			continue
		}
		for _, act := range a.actions(i) {
			node, _ := sim.Subject(act)
			if IsRole(node) {
				node = sim.Nobody // any node may have the role
			}
			line := Line(sim.At{Time: *s.At, Action: Named(act, s.Roles)})
			x.scripted = append(x.scripted, scriptedAction{at: *s.At, node: node, form: f, planLine: line})
		}
	}
	return x
}

// Any reports whether there are any faults to observe.
func (x *Endings) Any() bool { return len(x.scripted) > 0 }

// Wants reports whether the observer needs events of kind k: those that show that a recover, a resume or a heal took
// effect. An accepted operator request shows as a send. Sends are frequent, so it asks for them only if such a request
// is scripted.
func (x *Endings) Wants(k sim.Kind) bool {
	if k == sim.Send {
		return slices.ContainsFunc(x.scripted, func(s scriptedAction) bool { return s.form.effectEvent == k })
	}
	return k == sim.Recovered || k == sim.Resumed || k == sim.CutHealed || k == sim.Custom // Custom: a heal of a fault other than a cut
}

// Observe marks the scripted heals, recovers, resumes and operator requests that an event shows to have taken effect:
// those with the event's time and node that cause this kind of event.
func (x *Endings) Observe(e *sim.Event) {
	kind := e.Kind
	if kind == sim.Send && e.From != e.To {
		return // only a node's message to itself shows an accepted request
	}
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
	return notes
}
