package txn

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"lightcone/internal/text/spell"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

// The names of the anomalies, other than those that nameOf gives to cycles.
const (
	garbageRead        = "garbage-read"
	duplicateElements  = "duplicate-elements"
	abortedRead        = "G1a"
	dirtyUpdate        = "dirty-update"
	intermediateRead   = "G1b"
	futureRead         = "future-read"
	internal           = "internal"
	incompatibleOrder  = "incompatible-order"
	lostUpdate         = "lost-update"
	fracturedRead      = "fractured-read"
	causalityViolation = "causality-violation"
	cursorCycle        = "G-cursor"
	concurrentUpdate   = "concurrent-update"
	noVersionOrder     = "no-version-order"
)

// anomaly is one example of a kind of anomaly.
type anomaly struct {
	name     string
	summary  string
	txns     []int32
	cycle    []step // nil if the anomaly is not a cycle
	shortest bool   // there is no shorter cycle of its kind
	argument string // for noVersionOrder, the lines that prove it
}

// title returns the anomaly's name, with its meaning if the name is one of Adya's.
func (x *anomaly) title() string {
	meaning := map[string]string{
		abortedRead: "aborted read", intermediateRead: "intermediate read", "G0": "write cycle",
		"G1c": "circular information flow", "G-single": "one anti-dependency", "G2-item": "anti-dependency cycle",
		cursorCycle: "write based on an overwritten read",
	}[x.name]
	if meaning == "" {
		return x.name
	}
	return x.name + " (" + meaning + ")"
}

func (r rules) forbids(name string) bool {
	switch name {
	case garbageRead, duplicateElements:
		return true
	case internal:
		return r.internal
	}
	return r.forbidsG1()
}

// found records an anomaly, if it is forbidden and the first of its kind.
func (a *analysis) found(name string, summary func() string, txns ...int32) {
	if a.rules.forbids(name) && !slices.ContainsFunc(a.anomalies, func(x anomaly) bool { return x.name == name }) {
		a.anomalies = append(a.anomalies, anomaly{name: name, summary: summary(), txns: slices.Compact(slices.Clone(txns))})
	}
}

// foundCycle records a cycle, unless one of its kind is known that is at least as short.
func (a *analysis) foundCycle(name string, cycle []step, shortest bool) {
	const longest = 6 // steps in a summary
	x := anomaly{name: name, cycle: cycle, shortest: shortest}
	var reasons []string
	for i, s := range cycle {
		if x.txns = append(x.txns, s.from); i < longest {
			reasons = append(reasons, a.reason(s))
		}
	}
	x.summary = strings.Join(reasons, "; ")
	if len(cycle) > longest {
		x.summary += fmt.Sprintf("; and so on, in a cycle of %d transactions", len(cycle))
	}
	if i := slices.IndexFunc(a.anomalies, func(x anomaly) bool { return x.name == name }); i < 0 {
		a.anomalies = append(a.anomalies, x)
	} else if len(cycle) < len(a.anomalies[i].cycle) {
		a.anomalies[i] = x
	}
}

func (a *analysis) report(name string) jepsen.Report {
	r := jepsen.Report{Name: name}
	if len(a.anomalies) == 0 {
		r.Verdict, r.Detail = a.withoutAnomalies()
		r.Detail = a.withNotes(r.Detail)
		r.InitialUnknown = a.doubtsInitial
		return r
	}
	// Anomalies that need no cycle are the easiest to understand, and come first. The shortest cycle follows.
	all := a.anomalies
	sort.SliceStable(all, func(i, j int) bool { return len(all[i].cycle) < len(all[j].cycle) })
	r.Verdict, r.Detail = check.Violated, all[0].title()+": "+all[0].summary
	var others, paragraphs []string
	for i := range all {
		others, paragraphs = append(others, all[i].name), append(paragraphs, a.explain(&all[i]))
	}
	if len(others) > 1 {
		r.Detail += " (also found: " + strings.Join(others[1:], ", ") + ")"
	}
	r.Detail = a.withNotes(r.Detail)
	r.Explanation = strings.Join(paragraphs, "\n")
	r.SVG = a.draw(&all[max(0, slices.IndexFunc(all, func(x anomaly) bool { return x.cycle != nil }))])
	for _, t := range all[0].txns {
		if x := a.txns[t]; x.Outcome == check.Unknown {
			r.At = max(r.At, x.Invoke)
		} else {
			r.At = max(r.At, x.Return)
		}
	}
	return r
}

func (a *analysis) withNotes(detail string) string {
	return strings.Join(append([]string{detail}, a.notes...), "; ")
}

// incomplete starts the detail of an undecided report.
const incomplete = "no anomalies found, but the check is incomplete: "

func (a *analysis) withoutAnomalies() (check.Verdict, string) {
	committed := 0
	for _, t := range a.txns {
		if t.Outcome == check.OK {
			committed++
		}
	}
	switch {
	case a.doubt != "":
		return check.Undecided, incomplete + a.doubt
	case committed == 0:
		return check.Undecided, "no transaction committed"
	case committed == 1:
		return check.Holds, "no anomalies in 1 committed transaction"
	}
	return check.Holds, fmt.Sprintf("no anomalies in %d committed transactions", committed)
}

// explain describes an anomaly in several lines.
func (a *analysis) explain(x *anomaly) string {
	var b strings.Builder
	switch {
	case x.cycle == nil:
		fmt.Fprintf(&b, "%s: %s.\n", x.title(), x.summary)
	case x.shortest:
		fmt.Fprintf(&b, "%s: a cycle of %d transactions.\n", x.title(), len(x.cycle))
	default:
		fmt.Fprintf(&b, "%s: a cycle of %d transactions (a shorter one may exist).\n", x.title(), len(x.cycle))
	}
	for _, t := range x.txns {
		fmt.Fprintf(&b, "  %s: %s\n", a.heading(t), strings.Join(a.microTexts(t), ", "))
	}
	for _, s := range x.cycle {
		b.WriteString("  " + a.explainStep(s))
	}
	b.WriteString(x.argument)
	if x.cycle != nil {
		fmt.Fprintf(&b, "  So %s comes before itself, which is impossible.\n", a.name(x.txns[0]))
	}
	return b.String()
}

func (a *analysis) explainStep(s step) string {
	return fmt.Sprintf("%s comes before %s (%s): %s.\n", a.name(s.from), a.name(s.to), s.kind, a.reason(s))
}

// reason gives the evidence for a step.
func (a *analysis) reason(s step) string {
	if s.kind == rw && a.rules.readers == conflictingReads {
		if k := a.sharedWrite(s.from, s.to); k != none {
			return fmt.Sprintf("%s, and both wrote to key %s", a.dependency(s), show(a.keys[k].name))
		}
	}
	return a.dependency(s)
}

func (a *analysis) dependency(s step) string {
	from, to := a.name(s.from), a.name(s.to)
	switch s.kind {
	case process:
		return fmt.Sprintf("process %d ran %s before %s", a.txns[s.from].Process, from, to)
	case realtime:
		return fmt.Sprintf("%s returned before %s began", from, to)
	}
	k, v := a.keyOf(s.version), a.value(s.version)
	switch {
	case s.kind == wr && a.lists():
		return fmt.Sprintf("%s saw %s's append of %s to key %s", to, from, v, k)
	case s.kind == wr:
		return fmt.Sprintf("%s, which %s wrote", a.read(s.to, s.read), from)
	case s.kind == ww && s.assumed:
		return a.precedes(s.earlier, s.version)
	case s.kind == ww && a.lists():
		return fmt.Sprintf("%s appended %s to key %s after %s appended %s, since a read returned %s", to, v, k, from, a.value(s.earlier), a.result(s.read))
	case s.kind == ww && s.read != nil:
		return a.forcedOrder(s)
	case s.kind == ww:
		return fmt.Sprintf("%s read %s's write of %s to key %s and overwrote it with %s", to, from, a.value(s.earlier), k, v)
	case a.lists():
		return fmt.Sprintf("%s, without %s's append of %s", a.read(s.from, s.read), to, v)
	}
	text := fmt.Sprintf("%s, which %s overwrote with %s", a.read(s.from, s.read), to, v)
	switch s.order {
	case processOrder:
		text += fmt.Sprintf(" (process %d had written or read %s before)", a.txns[s.to].Process, a.value(s.read.version))
	case realtimeOrder:
		text += fmt.Sprintf(" (%s had been written or read before %s began)", a.value(s.read.version), to)
	}
	return text
}

func (a *analysis) name(t int32) string { return fmt.Sprint("T", a.txns[t].Index) }

func (a *analysis) value(v int32) string { return show(a.versions[v].value) }

func (a *analysis) keyOf(v int32) string { return show(a.keys[a.versions[v].key].name) }

func (a *analysis) precedes(earlier, later int32) string {
	return fmt.Sprintf("%s to key %s precedes %s", a.writeOf(earlier), a.keyOf(earlier), a.writeOf(later))
}

func (a *analysis) writeOf(v int32) string {
	verb := "write"
	if a.lists() {
		verb = "append"
	}
	return fmt.Sprintf("%s's %s of %s", a.name(a.versions[v].writer), verb, a.value(v))
}

func (a *analysis) heading(t int32) string {
	return fmt.Sprintf("%s (process %d, %s)", a.name(t), a.txns[t].Process, a.txns[t].Outcome)
}

func (a *analysis) read(t int32, m *microOp) string {
	return fmt.Sprintf("%s read key %s = %s", a.name(t), show(a.keys[m.key].name), a.result(m))
}

// result formats the value that a micro-operation read or wrote.
func (a *analysis) result(m *microOp) string {
	if m.version != none && m.list == nil {
		return a.value(m.version)
	}
	return a.state(m.key, m.list)
}

// state formats the value of a key. It omits the middle of a long list.
func (a *analysis) state(k int32, versions []int32) string {
	const ends = 10
	var texts []string
	for i, v := range versions {
		if i < ends || i >= len(versions)-ends {
			texts = append(texts, a.value(v))
		} else if i == ends {
			texts = append(texts, "…")
		}
	}
	switch {
	case a.lists():
		return "[" + strings.Join(texts, " ") + "]"
	case texts == nil:
		return show(a.keys[k].initial)
	}
	return texts[0]
}

func (a *analysis) microTexts(t int32) []string {
	var texts []string
	for _, m := range a.txns[t].micro {
		f := "r"
		if m.write {
			f = a.write
		}
		texts = append(texts, f+" "+show(a.keys[m.key].name)+" "+a.result(&m))
	}
	return texts
}

// show formats a value from the history on one line of limited length.
func show(v any) string {
	if s, ok := v.(string); ok {
		return spell.Shorten(fmt.Sprintf("%q", s), 120, "…")
	}
	return spell.Shorten(jepsen.Text(v), 120, "…")
}
