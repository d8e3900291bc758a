package fault

import (
	"slices"
	"strings"
	"time"

	"lightcone/sim"
)

// Degree is the severity of a fault. Each [Kind] uses the fields that its [Form] lists as keys, and the others must be
// zero.
type Degree struct {
	P      float64       // the probability per message, write or request, in (0, 1]
	Max    int           // the maximum number of messages or writes affected; 0 means no limit
	Peers  []sim.NodeID  // affect only messages to or from these nodes; nil means all
	Factor float64       // the slowdown factor, 1 to 1e9
	Work   time.Duration // the normal time per handler; if 0, only the disk is slowed
	PPM    int           // the clock's rate error, in parts per million; negative means slow
	How    string        // the name of a liar in sim.Config.Liars

	Grace   time.Duration // the time from SIGTERM to SIGKILL; in a Spec, 0 means 10 s
	Version string        // the name of the version that an upgrade starts
	Action  string        // what happens at a failpoint; one of sim.FailpointEffects
}

// defaultGrace is how long a program has to exit after SIGTERM, as in Docker.
const defaultGrace = 10 * time.Second

// degree validates the severity settings d for a kind of fault. Fields that the kind does not use must be zero. The
// others are checked by building a sample action from them, and validating that.
func (p *problems) degree(k Kind, d Degree, nodes int) {
	form := k.form()
	takes := func(field string) bool { return form != nil && form.takesKey(strings.ToLower(field)) }
	for _, f := range []struct {
		name string
		set  bool
	}{
		{"P", d.P != 0},
		{"Max", d.Max != 0},
		{"Peers", d.Peers != nil},
		{"Factor", d.Factor != 0},
		{"Work", d.Work != 0},
		{"PPM", d.PPM != 0},
		{"How", d.How != ""},
		{"Grace", d.Grace != 0},
		{"Version", d.Version != ""},
		{"Action", d.Action != ""},
	} {
		if f.set && !takes(f.name) {
			p.add("Degree.%s is set, want zero for kind %v", f.name, k)
		}
	}
	switch {
	case form == nil || k.isCut(): // a cut has no severity
	case k == Failpoint: // checked here, because sim.Failpoints calls the field How, and an error must say Action
		if !slices.Contains(sim.FailpointEffects(), d.Action) {
			p.add("Degree.Action is %q, want one of %q", d.Action, sim.FailpointEffects())
		}
	default:
		const anyNode, noName = 0, ""
		sample := k.On(anyNode, nodes, noName, d)
		p.action("Degree", sample, max(nodes, 1)) // at least one node, so that anyNode exists
	}
}
