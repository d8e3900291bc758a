package fault

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// ByRole is an action that targets whichever node has a role at the time, such as "crash leader for 10s". Each role
// refers to a node that reports it (see sim.StatusReporter). If several nodes do, the role refers to the one that took
// it most recently, and a second mention of the role refers to the next one. A node that is down does not count, nor
// does a paused one for a pause. If too few nodes have the roles, the action waits until enough take them. The fault is
// undone on the nodes that it hit, whatever their roles are by then.
//
// Recover and resume target the node that most recently had the role when it crashed or was paused. They do not wait.
type ByRole struct {
	Text  string        // an action in ParsePlan syntax, with roles in place of nodes: "crash leader"
	For   time.Duration // how long the fault lasts once it hits; 0 means forever
	Until sim.Time      // the deadline: the fault ends by then and cannot start afterward; 0 means none

	// Reboots makes a crash reset the monotonic clock of its node at once, and again shortly before the crash ends.
	Reboots bool `json:",omitzero"`
}

// RoleNode returns a placeholder NodeID for the i-th role in a list. See [Named] and [Cast].
func RoleNode(i int) sim.NodeID { return actions.FirstRole + sim.NodeID(i) }

// IsRole reports whether a NodeID is a placeholder for a role.
func IsRole(id sim.NodeID) bool { return id >= actions.FirstRole }

// Named converts an action that contains [RoleNode] placeholders to a [ByRole] with no end time. It returns other
// actions unchanged.
func Named(a sim.Action, roles []string) sim.Action {
	if len(roles) == 0 {
		return a
	}
	// A fault's generated name contains its node, as in slow-1.n2. Put the role there too, as in slow-1.leader.
	named := actions.Renamed(a, func(name string) string {
		for i, role := range roles {
			name = strings.ReplaceAll(name, RoleNode(i).String(), role)
		}
		return name
	})
	// Print the action with role names in place of the placeholders. If it has none, it needs no ByRole.
	hasRole := false
	nameOf := func(id sim.NodeID) string {
		if i := int(id - actions.FirstRole); i >= 0 && i < len(roles) {
			hasRole = true
			return roles[i]
		}
		return id.String()
	}
	text := sim.ActionFormat{Names: nameOf}.Text(named)
	if !hasRole {
		return a
	}
	return ByRole{Text: text}
}

// String returns the action in the syntax of [ParsePlan].
func (a ByRole) String() string {
	text := a.Text
	if a.For > 0 {
		text += " for " + a.For.String()
	}
	if a.Until > 0 {
		text += " until " + a.Until.String()
	}
	if a.Reboots {
		text += " rebooting"
	}
	return text
}

// SeeksRoles returns true, so that the world tracks roles.
func (a ByRole) SeeksRoles() bool { return true }

// Apply applies the action to the current holders of the roles, or waits for them. If the text is invalid, it ends the
// run with an error that says so.
func (a ByRole) Apply(c *sim.Control) { a.start(c, actions.Uncounted) }

// start parses the text, and applies the action. It panics if the text is invalid.
func (a ByRole) start(c *sim.Control, source actions.Source) {
	s, ok := a.parse()
	if !ok {
		panic(fmt.Errorf("fault: ByRole."+badText, a.Text)) // the world turns this into the run's error
	}
	s.source = source
	s.Apply(c)
}

// badText is the format of the error for an invalid ByRole.Text.
const badText = `Text is %q, want an action in ParsePlan syntax with a role, such as "crash leader"`

// parse parses the text, and reports whether it is one action with at least one role.
func (a ByRole) parse() (*seeking, bool) {
	template, roles := actions.Parse(a.Text)
	return &seeking{ByRole: a, template: template, roles: roles}, len(roles) > 0
}

// seeking is a ByRole action with its text parsed. If no node has a role yet, it is retried at every role change.
type seeking struct {
	ByRole
	template sim.Action // RoleNode(i) stands for roles[i]
	roles    []string
	source   actions.Source
}

// Apply injects the fault on the current holders of the roles, and schedules its repair on the same nodes. If a role
// has no holder, the action is retried at the next role change, unless it is a recover or a resume.
func (a *seeking) Apply(c *sim.Control) {
	// The fault may have waited for its role. It must not start after its deadline (TestByRoleHits).
	if a.Until > 0 && c.Now() >= a.Until {
		return
	}
	holders, ok := a.holders(c.View)
	if !ok {
		if a.waits() {
			c.Await(a)
		}
		return
	}
	strike(c, a.ByRole, a.source, holders[0], a.withHolders(holders))
}

// end returns when the fault ends, given the time at which it was injected.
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

// Waits reports whether the action waits for a node to take the role. Recover and resume do not.
func (a ByRole) Waits() bool {
	s, _ := a.parse()
	return s.waits()
}

// waits reports whether the action waits for a node to take the role. Recover and resume do not.
func (a *seeking) waits() bool {
	switch a.template.(type) {
	case sim.Recover, sim.Resume:
		return false
	}
	return true
}

// Roles returns the roles in the order in which the text names them.
func (a ByRole) Roles() []string {
	_, roles := actions.Parse(a.Text)
	return roles
}

// holders returns a distinct node for each role, or false if there are too few. Among the nodes that the action can
// affect, it prefers the one that took the role most recently.
func (a *seeking) holders(v sim.View) ([]sim.NodeID, bool) {
	var holders []sim.NodeID
	for _, role := range a.roles {
		isUnusable := func(id sim.NodeID) bool { return !a.canAffect(v, id) || slices.Contains(holders, id) }
		free := slices.DeleteFunc(v.Holders(role), isUnusable) // the most recent holder comes first
		if len(free) == 0 {
			return nil, false
		}
		holders = append(holders, free[0])
	}
	return holders, true
}

// canAffect reports whether the action would have an effect on a node in its current state.
func (a *seeking) canAffect(v sim.View, id sim.NodeID) bool {
	switch a.template.(type) {
	case sim.Recover:
		return !v.Up(id)
	case sim.Resume:
		return v.Paused(id)
	case sim.Pause:
		return v.Works(id) // up, and not paused already
	}
	return v.Up(id)
}

// withHolders returns the action with nodes substituted for the roles. If a node would end up on both sides of a cut, it stays
// on the side that names its role, or on the first side if neither does.
func (a *seeking) withHolders(holders []sim.NodeID) sim.Action {
	holder := func(id sim.NodeID) sim.NodeID {
		if i := int(id - actions.FirstRole); i >= 0 && i < len(holders) {
			return holders[i]
		}
		return id
	}
	act := actions.Renumbered(a.template, holder)
	cut, ok := act.(sim.Cut)
	if !ok {
		return act
	}
	for _, named := range a.template.(sim.Cut).To {
		if IsRole(named) {
			cut.From = slices.DeleteFunc(cut.From, func(id sim.NodeID) bool { return id == holder(named) })
		}
	}
	cut.To = slices.DeleteFunc(cut.To, func(id sim.NodeID) bool { return slices.Contains(cut.From, id) })
	return cut
}

// Sample returns the action as it would be applied to some nodes, so that its type can be inspected. It returns nil if
// the text is invalid.
func (a ByRole) Sample() sim.Action {
	const firstDummy = 0
	act, _ := a.sample(firstDummy)
	return act
}

// Classify implements sim.Classifier. It returns the name and the class of the underlying action, such as the crash in
// "crash leader".
func (a ByRole) Classify() (string, sim.FaultClass) {
	if act := a.Sample(); act != nil {
		return sim.Classify(act)
	}
	return a.Text, sim.ClassOther
}

// sample returns the action with dummy nodes in place of the roles, or nil if the text is invalid. The dummies are
// numbered from nodes upward, so that they differ from all real nodes. population is the number of nodes including
// them.
func (a ByRole) sample(nodes int) (act sim.Action, population int) {
	s, ok := a.parse()
	if !ok {
		return nil, nodes
	}
	var holders []sim.NodeID
	for range s.roles {
		holders = append(holders, sim.NodeID(nodes+len(holders)))
	}
	return s.withHolders(holders), nodes + len(holders)
}

// affected returns how many nodes the action makes faulty, counting only faults of the given class.
func (a ByRole) affected(of Trouble) int {
	const firstDummy = int(actions.FirstRole) // above every real node, so that no dummy is a node that the text names
	act, _ := a.sample(firstDummy)
	if Undo(act) == nil {
		return 0 // an instantaneous action makes no node faulty
	}
	return len(of.affected(act))
}

// byRole validates a ByRole: its text, its times, and the action itself, with dummy nodes in place of the roles.
func (p *problems) byRole(field string, a ByRole, nodes int) {
	act, population := a.sample(nodes)
	if act == nil {
		p.add("%s."+badText, field, a.Text)
		return
	}
	if a.For < 0 || a.Until < 0 {
		p.add("%s lasts for %v until %v, want times of 0 or more", field, a.For, a.Until)
	}
	if _, restarts := Undo(act).(sim.Recover); a.Reboots && !restarts {
		p.add("%s.Reboots is set for %q, want it only for a crash", field, a.Text)
	}
	p.action(field, act, population)
}

// IsRoleName reports whether a word is a valid role name in a plan: 2 to 40 lowercase letters and hyphens that do not
// start with a hyphen or form a keyword.
func IsRoleName(word string) bool { return actions.IsRoleName(word) }

// parseByRole parses the optional "for", "until" and "rebooting" clauses after an action that names a role, such as "crash leader". text
// is that action.
func parseByRole(p *actions.Parser, text string) sim.Action {
	// Normalize the spacing, unless the text has a quoted string, whose spaces matter.
	a := ByRole{Text: strings.Join(strings.Fields(text), " ")}
	if strings.Contains(text, `"`) {
		a.Text = strings.Trim(text, actions.Blanks)
	}
	if p.Clause("for") {
		const minDuration = 0
		a.For = p.Span(actions.WantSpan, minDuration)
		if a.For == 0 { // a For of 0 would mean forever
			p.Fail("a duration, such as 10s")
		}
	}
	if p.Clause("until") {
		a.Until = parseTime(p)
	}
	a.Reboots = p.Clause("rebooting")
	return a
}
