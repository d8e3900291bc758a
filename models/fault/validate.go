package fault

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"lightcone/internal/input/actions"
	"lightcone/internal/input/withunit"
	"lightcone/models/dist"
	"lightcone/sim"
)

// problems collects the validation errors of a generator.
type problems struct {
	subject string
	errs    []error
}

// add records an error. format must start with the name of a field, which is appended to the subject's name.
func (p *problems) add(format string, args ...any) {
	p.errs = append(p.errs, fmt.Errorf("fault: "+p.subject+"."+format, args...))
}

func (p *problems) err() error { return errors.Join(p.errs...) }

// probability checks that x is in [0, 1]. The negated test also rejects NaN.
func (p *problems) probability(field string, x float64) {
	if !(x >= 0 && x <= 1) {
		p.add("%s is %v, want 0 to 1", field, x)
	}
}

// element returns the name of a list's i-th element.
func element(list string, i int) string { return fmt.Sprintf("%s[%d]", list, i) }

// dist checks that a distribution is set and valid.
func (p *problems) dist(field string, d dist.Dist) {
	if d == nil {
		p.add("%s is nil, want a distribution", field)
	} else if err := d.Validate(); err != nil {
		p.errs = append(p.errs, fmt.Errorf("fault: %s.%s: %w", p.subject, field, err))
	}
}

// time checks a distribution of times.
func (p *problems) time(field string, d dist.Dist) {
	before := len(p.errs)
	p.dist(field, d)
	if len(p.errs) == before && withunit.IsMissing(d) {
		mean := dist.Mean(d)
		p.add("%s has a mean of %gns, want at least 1µs; write a time with its unit, as in %g * sim.Second", field, mean, mean)
	}
}

// nodes checks that a list has only existing nodes, each at most once.
func (p *problems) nodes(field string, ids []sim.NodeID, nodes int) {
	seen := make(map[sim.NodeID]bool, len(ids))
	for i, id := range ids {
		switch {
		case id < 0 || int(id) >= nodes:
			p.add("%s[%d] is %v, want n0 to n%d", field, i, id, nodes-1)
		case seen[id]:
			p.add("%s[%d] is %v, which is already in the list", field, i, id)
		}
		seen[id] = true
	}
}

// name checks a generator's name, which becomes part of the names of its faults in a plan. ~ is reserved for numbering
// generators with the same name.
func (p *problems) name(name string) {
	if !actions.IsPlainName(name) || strings.Contains(name, "~") {
		p.add("Name is %q, want a name without spaces, braces, # or ~", name)
	}
}

// sides checks that both sides of a cut are nonempty and name existing nodes.
func (p *problems) sides(c sim.Cut, nodes int) {
	if len(c.From) == 0 || len(c.To) == 0 {
		p.add("From has %d nodes and To %d, want at least 1 each", len(c.From), len(c.To))
	}
	p.nodes("From", c.From, nodes)
	p.nodes("To", c.To, nodes)
}

// action checks that an action is valid for the number of nodes, and that it round-trips through text.
func (p *problems) action(field string, a sim.Action, nodes int) {
	switch a := a.(type) {
	case nil:
		p.add("%s is nil, want an action", field)
	case sim.CrashDuring:
		if a.After < 0 {
			p.add("%s.After is %d, want 0 or more", field, a.After)
		}
		if a.Skip < 0 {
			p.add("%s.Skip is %d, want 0 or more", field, a.Skip)
		}
	case sim.Lie:
		p.faultName(field, a.Name)
		p.plainWord(field+".How", a.How, "a liar's")
	case sim.Ask:
		p.plainWord(field+".Operation", a.Operation, "an operation's")
		p.nodes(field+".With", a.With, nodes)
	case sim.Terminate:
		p.grace(field+".Grace", a.Grace)
	case sim.Upgrade:
		p.grace(field+".Grace", a.Grace)
		p.plainWord(field+".Version", a.Version, "a version's")
	case sim.StepClock:
		if a.By <= 0 {
			p.add("%s.By is %v, want more than 0: a monotonic clock does not step back", field, a.By)
		}
	case ByRole:
		p.byRole(field, a, nodes)
	case AimedCrash:
		p.aimedCrash(field, a, nodes)
	case sim.Condition:
		p.condition(field, a, nodes)
		return // its own Validate has checked the node
	case sim.Heal:
		p.faultName(field, a.Name)
	case sim.Cut:
		p.faultName(field, a.Name)
		q := problems{subject: p.subject + "." + field}
		q.sides(a, nodes)
		p.errs = append(p.errs, q.errs...)
	}
	if node, ok := sim.Subject(a); ok && (node < 0 || int(node) >= nodes) {
		p.add("%s.Node is %v, want n0 to n%d", field, node, nodes-1)
	}
}

// condition calls the Validate method of a lasting fault (sim.Condition), and checks that its name can be written in a
// plan.
func (p *problems) condition(field string, a sim.Condition, nodes int) {
	p.faultName(field, a.Label())
	if err := a.Validate(nodes); err != nil {
		for line := range strings.SplitSeq(err.Error(), "\n") { // such as "sim: Slow.Factor is 0, want ..."
			line = strings.TrimPrefix(line, "sim: ")
			typeEnd := max(strings.IndexAny(line, ". "), 0) // field takes the place of the type name
			p.add("%s%s", field, line[typeEnd:])
		}
	}
}

// plainWord checks a name that a plan must be able to write as one word. whose completes the error message, as in "a
// liar's".
func (p *problems) plainWord(field, name, whose string) {
	if name == "" || !actions.IsPlainName(name) {
		p.add("%s is %q, want %s name without spaces, braces or #", field, name, whose)
	}
}

// grace checks the time between SIGTERM and SIGKILL.
func (p *problems) grace(field string, d time.Duration) {
	if d < 0 {
		p.add("%s is %v, want 0 or more", field, d)
	}
}

// faultName checks that the name of a fault can be written in a plan.
func (p *problems) faultName(field, name string) {
	if !actions.IsPlainName(name) {
		p.add("%s.Name is %q, want a name without spaces, braces or #", field, name)
	}
}

// kind checks that k is a kind of fault from which a node can recover, and that the severity d is valid for it.
func (p *problems) kind(k Kind, d Degree, nodes int) {
	p.degree(k, d, nodes)
	switch {
	case k == Stop || k.form() == nil:
		p.add("Kind is %v, want a kind that ends: %s", k, kindsText(Stop))
	case k.isCut() && nodes < 2:
		p.add("Kind is %v with %d node, want at least 2", k, nodes)
	}
}
