package fault

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/sim"
)

// ByRole is an action on whoever has a role when it happens: "crash leader for 10s". Each role stands for a node that shows
// it (sim.Badger); of several the one that took it last, and the same role named again for the next of them. If too few have
// the roles at that time, the action waits until enough have. What it does is undone at the nodes that it hit, whatever they
// are by then.
//
// Recover and resume are for whoever had the role when it went down, or was paused, last. They do not wait.
type ByRole struct {
	Text  string        // an action as ParsePlan reads it, with roles in the place of nodes: "crash leader"
	For   time.Duration // how long it lasts from when it hits; 0: for good
	Until sim.Time      // when it is over at the latest, and does not begin any more; 0: no such time
}

// RoleNode stands for the i-th of a list of roles where a node is wanted: see Named and Cast.
func RoleNode(i int) sim.NodeID { return firstRole + sim.NodeID(i) }

// IsRole reports whether a node stands for a role.
func IsRole(id sim.NodeID) bool { return id >= firstRole }

// firstRole is beyond all nodes that there can be, and all numbers from there on have as many digits.
const firstRole sim.NodeID = 2_000_000_000

// Named returns an action in which RoleNodes stand for roles as a ByRole, without an end. An action without any is returned
// as it is.
func Named(a sim.Action, roles []string) sim.Action {
	was := a.String()
	text := was
	for i, role := range roles {
		text = strings.ReplaceAll(text, RoleNode(i).String(), role)
	}
	if text == was {
		return a
	}
	return ByRole{Text: text}
}

// String is the action as ParsePlan reads it.
func (a ByRole) String() string {
	text := a.Text
	if a.For > 0 {
		text += " for " + a.For.String()
	}
	if a.Until > 0 {
		text += " until " + a.Until.String()
	}
	return text
}

// SeeksRoles says that the world must note who takes which role.
func (a ByRole) SeeksRoles() bool { return true }

// Apply does it to whoever has the roles now, or lets it wait.
func (a ByRole) Apply(c *sim.Control) { (&seeking{a, a.Roles()}).Apply(c) }

// seeking is a ByRole whose text is read: one that waits looks again at every change of a role.
type seeking struct {
	ByRole
	roles []string
}

func (a *seeking) Apply(c *sim.Control) {
	if a.Until > 0 && c.Now() >= a.Until {
		return
	}
	whom, ok := a.holders(c.View)
	if !ok {
		if a.Waits() {
			c.Await(a)
		}
		return
	}
	act := a.on(whom)
	c.Record(whom[0], a.String()+hits+act.String())
	act.Apply(c)
	if undo, end := Undo(act), a.end(c.Now()); undo != nil && end < sim.Never {
		c.Later(end, undo)
	}
}

// hits stands in the record between what was planned and what was done.
const hits = ": "

// end is when it is over if it hits at a time.
func (a ByRole) end(hit sim.Time) sim.Time {
	end := sim.Never
	if a.For > 0 {
		end = hit.Add(a.For)
	}
	if a.Until > 0 {
		end = min(end, a.Until)
	}
	return end
}

// Waits reports whether it waits until somebody has the role. What ends something does not.
func (a ByRole) Waits() bool { return a.verb() != "recover" && a.verb() != "resume" }

func (a ByRole) verb() string {
	verb, _, _ := strings.Cut(a.Text, " ")
	return verb
}

// Roles returns the roles in the order in which the text names them.
func (a ByRole) Roles() []string {
	p := parser{rest: a.Text, line: 1}
	p.action()
	return p.roles
}

// holders returns a node for each role, false if there are too few.
func (a *seeking) holders(v sim.View) ([]sim.NodeID, bool) {
	var whom []sim.NodeID
	for _, role := range a.roles {
		free := slices.DeleteFunc(v.Holders(role), func(id sim.NodeID) bool { return !a.fits(v, id) || slices.Contains(whom, id) })
		if len(free) == 0 {
			return nil, false
		}
		whom = append(whom, free[0])
	}
	return whom, true
}

// fits reports whether the action can do anything to a node in its state.
func (a ByRole) fits(v sim.View, id sim.NodeID) bool {
	switch a.verb() {
	case "recover":
		return !v.Up(id)
	case "resume":
		return v.Paused(id)
	case "pause":
		return v.Works(id)
	}
	return v.Up(id)
}

// on returns the action with nodes in the place of the roles. A node that is then on both sides of a cut is on the one that
// names its role or, if neither does, on the first.
func (a ByRole) on(whom []sim.NodeID) sim.Action {
	p := parser{rest: a.Text, line: 1, cast: whom}
	act := p.action()
	if cut, ok := act.(sim.Cut); ok {
		second := a.second(whom)
		cut.From = slices.DeleteFunc(cut.From, func(id sim.NodeID) bool { return slices.Contains(second, id) })
		cut.To = slices.DeleteFunc(cut.To, func(id sim.NodeID) bool { return slices.Contains(cut.From, id) })
		return cut
	}
	return act
}

// second returns those of the nodes whose roles the second side of a cut names.
func (a ByRole) second(whom []sim.NodeID) []sim.NodeID {
	p := parser{rest: a.Text, line: 1}
	for i := range whom {
		p.cast = append(p.cast, RoleNode(i))
	}
	var ids []sim.NodeID
	if cut, ok := p.action().(sim.Cut); ok {
		for _, id := range cut.To {
			if IsRole(id) {
				ids = append(ids, whom[id-firstRole])
			}
		}
	}
	return ids
}

// sample returns the action on nodes beyond those that there are, to see what kind of thing it is.
func (a ByRole) sample(nodes int) (act sim.Action, population int) {
	var whom []sim.NodeID
	for range a.Roles() {
		whom = append(whom, sim.NodeID(nodes+len(whom)))
	}
	return a.on(whom), nodes + len(whom)
}

// ails returns how many nodes it leaves in trouble of a class.
func (a ByRole) ails(of Trouble) int {
	act, _ := a.sample(int(firstRole))
	if Undo(act) == nil {
		return 0
	}
	return len(of.ails(act))
}

// byRole reports what is wrong with an action by role.
func (p *problems) byRole(field string, a ByRole, nodes int) {
	q := parser{rest: a.Text, line: 1}
	if q.action(); q.err != nil || q.peek() != "" || len(q.roles) == 0 {
		p.add("%s.Text is %s, want an action as ParsePlan reads it, with a role, such as \"crash leader\"", field, strconv.Quote(a.Text))
		return
	}
	if a.For < 0 || a.Until < 0 {
		p.add("%s lasts for %v until %v, want times of 0 or more", field, a.For, a.Until)
	}
	act, population := a.sample(nodes)
	p.action(field, act, population)
}

// grammar are the words of a plan that are no roles.
var grammar = [...]string{"after", "all", "as", "at", "by", "for", "from", "of", "to", "until", "up", "with"}

// IsRoleName reports whether a word can stand for a node by its role: small letters and hyphens, two at least.
func IsRoleName(word string) bool {
	return len(word) > 1 && len(word) <= 40 && strings.Trim(word, "abcdefghijklmnopqrstuvwxyz-") == "" && word[0] != '-' && !slices.Contains(grammar[:], word)
}

// role reads a role in the place of a node: the node that plays it or, before it is cast, any.
func (p *parser) role() sim.NodeID {
	p.roles = append(p.roles, p.next())
	if n := len(p.roles); n <= len(p.cast) {
		return p.cast[n-1]
	}
	return 0
}

// byRole reads how long an action by role lasts, whose text begins at a place in the line.
func (p *parser) byRole(text string) sim.Action {
	a := ByRole{Text: strings.Join(strings.Fields(text), " ")}
	if strings.Contains(text, `"`) {
		a.Text = strings.Trim(text, blanks)
	}
	if p.clause("for") {
		if a.For = p.span(wantSpan, 0); a.For == 0 {
			p.fail("a duration, such as 10s")
		}
	}
	if p.clause("until") {
		a.Until = p.time()
	}
	return a
}
