package hunt

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// culprit returns the index of the node event at which a recorded run's failure shows, or -1 if there is none.
func culprit(o *scenario.Outcome) int {
	if len(o.Picture.Marks) == 0 || len(o.Picture.Marks[0].Events) == 0 {
		return -1
	}
	i, ok := o.Trace.Index(slices.Max(o.Picture.Marks[0].Events))
	if !ok {
		return -1
	}
	for i >= 0 && o.Trace.Events[i].Node == sim.Nobody {
		i--
	}
	return i
}

// causalPast is the set of events that can have influenced a failure.
type causalPast struct {
	trace *trace.Trace
	order *trace.Order
	last  int     // the event at which the failure shows
	known []int32 // for each node, how many events of its lane are in the set; nil if all are
}

// pastOfFailure returns the causal past of the failure of a recorded run. If no event marks the failure, it is the whole run.
func pastOfFailure(o *scenario.Outcome) *causalPast {
	p := &causalPast{trace: o.Trace, order: trace.NewOrder(o.Trace), last: len(o.Trace.Events) - 1}
	if event := culprit(o); event >= 0 {
		p.last, p.known = event, p.order.Past(event)
	}
	return p
}

// has reports whether an event on a node's lane is in the set.
func (p *causalPast) has(i int) bool {
	return p.known == nil || p.order.Index(i) < int(p.known[p.trace.Events[i].Node])
}

// Limits on how much of a causal past is shown. The latest events are kept.
const (
	maxCauses = 12
	maxListed = 500
	maxDrawn  = 60 // handlers and faults
)

// pastFiles renders the causal past of a failure as a list and as a space-time diagram. The failure must be tied to an
// event on some node, so culprit(o) must not be -1.
func pastFiles(o *scenario.Outcome) []result.File {
	causes := pastOfFailure(o)
	t, order, event := o.Trace, causes.order, causes.last
	names := pictureOf(o).Names
	var past []int
	all := 0
	for i := range event + 1 {
		e := &t.Events[i]
		if e.Node == sim.Nobody || !e.Kind.Handler() && !e.Kind.Fault() && e.Kind != sim.Note && e.Kind != sim.BadgeSet && i != event {
			continue
		}
		all++
		if causes.has(i) {
			past = append(past, i)
		}
	}
	var text strings.Builder
	list := func(heading string, events []int, most int) {
		fmt.Fprintf(&text, "\n%s\n", heading)
		if more := len(events) - most; more > 0 {
			fmt.Fprintf(&text, "  (%d earlier ones)\n", more)
			events = events[more:]
		}
		for _, i := range events {
			fmt.Fprintf(&text, "  %14v  %s\n", t.Events[i].Time, t.NamedSentence(i, names))
		}
	}
	fmt.Fprintln(&text, o.Picture.Marks[0].Caption)
	list("Causal chain (each event triggered the next):", order.Causes(event), maxCauses)
	list(fmt.Sprintf("Causal past (%d of the %d events up to the failure):", len(past), all), past, maxListed)

	last := &t.Events[event]
	viewer := last.Node.String()
	if int(last.Node) < len(names) && names[last.Node] != "" {
		viewer = names[last.Node]
	}
	options := trace.Options{
		Title: fmt.Sprintf("The causal past of the failure: what %v can know", viewer), View: trace.AsNode, As: last.Node, Mapping: trace.Compressed,
		From: t.Events[past[max(0, len(past)-maxDrawn)]].Time, To: max(last.Time, 1), Marks: o.Picture.Marks[:1],
		Names: names, Logs: o.Picture.Logs, Roles: o.Picture.Roles, Sites: o.Picture.Sites,
	}
	diagram := fallback.Or("past", func() ([]result.File, error) {
		var svg bytes.Buffer
		err := trace.Write(&svg, t, "svg", options)
		return []result.File{{Name: "past.svg", Data: svg.Bytes()}}, err
	})
	return append([]result.File{{Name: "past.txt", Data: []byte(text.String())}}, diagram...)
}
