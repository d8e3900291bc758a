package fault

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Wrong is something wrong with a Spec, at one of its keys.
type Wrong struct {
	Key       string
	Got, Want string // without Got it is what stands there
	Foreign   bool   // the kind does not take the key
}

// check collects what is wrong with a Spec of a form, among so many nodes.
type check struct {
	*Spec
	form   *Form
	nodes  int
	says   func(key string) bool
	wrongs []Wrong
}

func (c *check) bad(key, got, want string) {
	c.wrongs = append(c.wrongs, Wrong{Key: key, Got: got, Want: want})
}

// Check returns all that a Spec says wrongly of itself. says reports whether it was written with a key, which tells "loss: 0" from
// none; nil: by what is not zero. A kind that does not exist has nothing wrong but that.
func (a *Agenda) Check(s *Spec, says func(key string) bool) []Wrong {
	c := check{Spec: s, form: formOf(s.Kind), nodes: a.Nodes, says: says}
	if says == nil {
		c.says = s.has
	}
	if c.form == nil {
		var names []string
		for _, f := range Forms() {
			names = append(names, f.Name)
		}
		return []Wrong{{Key: "kind", Want: "one of " + strings.Join(names, ", ")}}
	}
	c.keys()
	c.when()
	c.whom(a)
	c.degree()
	return c.wrongs
}

// Validate reports all that is wrong with the faults. What is wrong with the laws and the bounds Draw reports.
func (a *Agenda) Validate() error {
	var errs []error
	for i := range a.Faults {
		for _, w := range a.Check(&a.Faults[i], nil) {
			got := ""
			if w.Got != "" {
				got = "got " + w.Got + ", "
			}
			errs = append(errs, fmt.Errorf("fault: Agenda.Faults[%d] (%s): %s: %swant %s", i, a.Faults[i].Kind, w.Key, got, w.Want))
		}
	}
	return errors.Join(errs...)
}

// has reports whether what a key says is not zero.
func (s *Spec) has(key string) bool {
	switch key {
	case "node":
		return len(s.Nodes) == 1
	case "nodes":
		return len(s.Nodes) > 1
	}
	field, ok := fields[key]
	return ok && !reflect.ValueOf(s).Elem().FieldByIndex(field).IsZero()
}

// fields are those of a Spec by their keys, such as one-way.
var fields = func() map[string][]int {
	all := map[string][]int{}
	for i := range forms {
		for _, key := range forms[i].Takes {
			f, ok := reflect.TypeFor[Spec]().FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, strings.ReplaceAll(key, "-", "")) })
			if ok { // "zero" is only in files
				all[key] = f.Index
			}
		}
	}
	return all
}()

// keys reports keys that the kind does not take, and others do.
func (c *check) keys() {
	seen := map[string]bool{}
	for i := range forms {
		for _, key := range forms[i].Takes {
			if !seen[key] && !c.form.takes(key) && c.says(key) {
				c.wrongs = append(c.wrongs, Wrong{key, "the key " + key + " with kind " + c.Kind, "only " + strings.Join(c.form.Takes, ", "), true})
			}
			seen[key] = true
		}
	}
}

// again reports whether the fault comes again and again.
func (c *check) again() bool { return c.says("up") || c.says("every") }

// when reports a fault that has neither a time nor a law nor a trace, or several.
func (c *check) when() {
	drawn, repaired := c.form.takes("up"), c.form.takes("down")
	at, up, down := c.says("at"), c.says("up"), c.says("down")
	switch {
	case c.says("trace") && c.form.takes("trace"):
		c.beside("a trace", "the trace alone: it says when, to whom and for how long", "at", "for", "node", "nodes", "effect", "every", "up", "down", "crews")
	case c.says("every"):
		c.beside("every", "every alone, with for or down: how long it lasts", "at", "up", "crews")
		c.periodic(repaired)
	case at && up:
		c.bad("at", "a time and a law (up)", "one of them")
	case !at && !up && drawn:
		c.bad("at", "nothing", "when it happens, such as 1s (or up and down, laws to draw that by)")
	case !at && !drawn:
		c.bad("at", "nothing", "when it happens, such as 1s")
	case up && !down && repaired:
		c.bad("down", "nothing", "the law of the time until it is repaired")
	case !up && down:
		c.bad("up", "nothing", "the law of the time until it happens")
	case up && c.says("for"):
		c.bad("for", "for beside up", "down, the law of the time until it is repaired")
	}
	if c.Crews > 0 && !up {
		c.bad("crews", "crews without up", "laws that say how often there is something to repair: up and down")
	}
}

// beside reports keys that something leaves no room for.
func (c *check) beside(what, want string, keys ...string) {
	for _, key := range keys {
		if c.says(key) {
			c.bad(key, key+" beside "+what, want)
		}
	}
}

// periodic reports how long a fault must not last that comes once in every period.
func (c *check) periodic(repaired bool) {
	switch {
	case *c.Every == 0:
		c.bad("every", "", "more than 0s")
	case !repaired:
	case !c.says("for") && !c.says("down"):
		c.bad("for", "nothing", "how long it lasts each time, such as 2s (or down, a law of that)")
	case c.says("for") && c.says("down"):
		c.bad("down", "for and down", "one of them")
	case c.says("for") && (*c.For == 0 || *c.For >= *c.Every):
		c.bad("for", "", fmt.Sprintf("more than 0s, less than every, %v", *c.Every))
	}
}

// whom reports a fault that befalls nobody.
func (c *check) whom(a *Agenda) {
	some := len(c.Nodes) > 0
	if c.says("node") && c.says("nodes") {
		c.bad("nodes", "node and nodes", "one of them")
	}
	switch {
	case c.form.takes("to") && c.form.takes("nodes"):
		c.sides(a, some)
	case c.form.takes("nodes") && !some && !c.again() && !c.says("trace"):
		c.bad("node", "nothing", "whom it happens to, such as 0 (or nodes, a list)")
	}
	if c.nodes == 1 && c.form.kind.cuts() && (!some || len(c.Nodes) == 1 && c.Nodes[0] == 0) {
		c.bad("kind", c.Kind+" with one node", "others to cut it off from; from its clients a partition cuts it off: {kind: partition, from: [0], to: [1]}")
	}
}

// sides reports what is wrong with the two sides of a partition.
func (c *check) sides(a *Agenda, some bool) {
	from, to := len(c.From) > 0, len(c.To) > 0
	switch {
	case c.again() && !some && !from && !to: // drawn, whoever it divides
	case c.says("shapes"):
		c.bad("shapes", "shapes of a partition that is not wholly drawn by the seed", "up and down without nodes, or no shapes")
	case some && (from || to):
		c.bad("nodes", "nodes beside from or to", "nodes, the rest being the other side, or from and to")
	case !some && !from:
		c.bad("nodes", "nothing", "one side of the partition (or from and to)")
	case from && !to:
		c.bad("to", "nothing", "the other side of the partition")
	}
	both := make(map[sim.NodeID]bool, len(c.From))
	for _, id := range c.From {
		both[id] = true
	}
	for i, id := range c.To {
		if both[id] {
			c.bad(element("to", i), "a node of both sides", "a node of one")
		}
	}
	if n := len(c.Nodes); c.says("nodes") && !c.says("node") && a.Nodes > 0 && (n == a.Nodes && !c.names(a.Nodes) || n == a.Nodes+a.Clients) {
		c.bad("nodes", "all nodes", "some of them: the rest is the other side")
	}
}

// lacks says what a key would have been that must be there.
var lacks = map[string]string{
	"p":         "how likely it is for each message or write, such as 0.1",
	"factor":    "how many times slower, such as 10",
	"ppm":       "how wrong the clock runs, in parts per million, such as -200",
	"by":        "by how much the clock steps, such as -2s",
	"operation": "what the node is asked for, such as transfer",
	"how":       "what it says instead, such as corrupt",
}

// degree reports a fault that does not say how bad it is.
func (c *check) degree() {
	for _, key := range c.form.needs {
		if !c.says(key) {
			c.bad(key, "nothing", lacks[key])
		}
	}
	by, constant := c.By.(dist.Constant)
	switch {
	case c.Kind == "clock-step" && constant && by.Value <= 0:
		c.bad("by", "", "more than 0s: a monotonic clock does not step back")
	case c.says("by") && !c.again() && !constant:
		c.bad("by", "", "a duration, such as -2s (a law only with up)")
	case c.says("p") && c.P == 0:
		c.bad("p", "", "more than 0")
	case c.says("ppm") && c.PPM == 0:
		c.bad("ppm", "", "more or less than 0")
	}
	if c.Kind == "disturb" && c.Loss == 0 && c.Delay == 0 && c.Jitter == 0 {
		c.bad("loss", "neither loss nor delay nor jitter", "what happens to messages, such as loss: 0.3")
	}
	if c.Kind == "disturb" && c.OneWay && c.From == nil && c.To == nil {
		c.bad("one-way", "", "it only with from or to")
	}
}

// names reports whether the fault names a node from first on.
func (s *Spec) names(first int) bool {
	beyond := func(id sim.NodeID) bool { return int(id) >= first && !IsRole(id) }
	return slices.ContainsFunc(slices.Concat(s.Nodes, s.From, s.To, s.Peers), beyond) ||
		slices.ContainsFunc(s.Trace, func(v Interval) bool { return beyond(v.Node) })
}
