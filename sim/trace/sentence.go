package trace

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// Sentence describes event i without its time, for example "n2 receives ping 4 from n1, sent 10.1ms earlier".
func (t *Trace) Sentence(i int) string { return narrator{Trace: t}.sentence(i) }

// NamedSentence is like Sentence, with the names of Options.Names.
func (t *Trace) NamedSentence(i int, names []string) string { return narrator{t, names}.sentence(i) }

// narrator describes the events of a trace, and calls the nodes by their names.
type narrator struct {
	*Trace
	names nodeNames
}

func (t narrator) sentence(i int) string { return t.event(i) + jobText(&t.Events[i]) }

// jobText continues the sentence of an event that ends a processor's job.
func jobText(e *Event) string {
	switch {
	case e.Waited > 0:
		return fmt.Sprintf(", after waiting %v and %v of work", e.Waited, e.Worked)
	case e.Worked > 0:
		return fmt.Sprintf(", after %v of work", e.Worked)
	}
	return ""
}

// event describes event i without the job that it ends.
func (t narrator) event(i int) string {
	e := &t.Events[i]
	switch e.Kind {
	case sim.Init:
		if i > 0 && t.Events[i-1].Kind == sim.Recovered && t.Events[i-1].Node == e.Node {
			return fmt.Sprintf("%v restarts from its durable state", t.names.of(e.Node))
		}
		return fmt.Sprintf("%v starts", t.names.of(e.Node))
	case sim.Deliver:
		return t.delivery(i)
	case sim.Timeout:
		return fmt.Sprintf("%v's timer%s fires%s", t.names.of(e.Node), tagText(e.Value), t.since(i, ", set"))
	case sim.Send:
		return fmt.Sprintf("%v sends %s to %v", t.names.of(e.Node), messageText(e), t.names.of(e.To))
	case sim.Drop:
		return t.loss(i)
	case sim.Held, sim.Released:
		return t.holding(i)
	case sim.TimerSet:
		return fmt.Sprintf("%v sets a timer%s for %v", t.names.of(e.Node), tagText(e.Value), e.At.Sub(e.Time))
	case sim.TimerStopped:
		return fmt.Sprintf("%v cancels its timer%s", t.names.of(e.Node), tagText(e.Value))
	case sim.Persist:
		if e.Value.Type == "" {
			return fmt.Sprintf("%v removes %s from its disk", t.names.of(e.Node), e.Text)
		}
		return fmt.Sprintf("%v writes %s = %s", t.names.of(e.Node), e.Text, brief(e.Value.Text))
	case sim.Durable:
		return fmt.Sprintf("%v's write of %s is durable%s", t.names.of(e.Node), e.Text, t.since(i, ", issued"))
	case sim.WriteLost:
		return t.lostWrite(e)
	case sim.Note:
		if e.Value.Type == logType {
			return fmt.Sprintf("%v logs: %s", t.names.of(e.Node), brief(e.Value.Text))
		}
		return fmt.Sprintf("%v notes: %s", t.names.of(e.Node), brief(e.Value.Text))
	case sim.BadgeSet:
		return t.becomes(e)
	}
	return t.fault(e)
}

// fault describes an injected fault.
func (t narrator) fault(e *Event) string {
	switch e.Kind {
	case sim.Crashed:
		return fmt.Sprintf("%v crashes", t.names.of(e.Node))
	case sim.Recovered:
		return fmt.Sprintf("%v recovers", t.names.of(e.Node))
	case sim.Paused:
		return fmt.Sprintf("%v pauses", t.names.of(e.Node))
	case sim.Resumed:
		return fmt.Sprintf("%v resumes", t.names.of(e.Node))
	case sim.CutMade:
		return fmt.Sprintf("%s begins: %s", partition(e.Text), t.names.sides(e.Cut))
	case sim.CutHealed:
		return partition(e.Text) + " heals"
	case sim.WallStepped:
		return fmt.Sprintf("%v's wall clock steps by %s", t.names.of(e.Node), signed(e.Step))
	case sim.Custom:
		text := brief(t.names.inFault(e))
		if e.Node != sim.Nobody {
			return fmt.Sprintf("%v: %s", t.names.of(e.Node), text)
		}
		return text
	}
	return e.Kind.String()
}

func (t narrator) delivery(i int) string {
	e := &t.Events[i]
	var b strings.Builder
	fmt.Fprintf(&b, "%v receives %s from %v", t.names.of(e.Node), messageText(e), t.names.of(e.From))
	b.WriteString(t.since(i, ", sent"))
	if e.Copy > 0 {
		fmt.Fprintf(&b, ", duplicate %d", e.Copy)
	}
	if was, ok := t.altered(i); ok {
		fmt.Fprintf(&b, ", altered in transit: it was sent as %s", brief(was.Text))
	}
	return b.String()
}

// altered returns the original value of a delivered message, and whether it was altered in transit.
func (t *Trace) altered(i int) (Value, bool) {
	e := &t.Events[i]
	if e.Kind != sim.Deliver {
		return Value{}, false
	}
	s := t.Cause(i)
	if s < 0 || t.Events[s].Value == e.Value {
		return Value{}, false
	}
	return t.Events[s].Value, true
}

// causeTexts describes each cause of loss.
var causeTexts = [...]string{
	sim.Loss:      "the network drops it",
	sim.Partition: "a partition blocks it",
	sim.Dead:      "the receiver is down",
	sim.Corrupt:   "it is corrupted and discarded",
	sim.Overflow:  "a queue is full",
	sim.Omission:  "an omission fault drops it",
	sim.Edited:    "the repro or the scenario drops it",
}

func causeText(c sim.Cause) string {
	if int(c) < len(causeTexts) {
		return causeTexts[c]
	}
	return c.String()
}

func (t narrator) loss(i int) string {
	e := &t.Events[i]
	copied := ""
	if e.Copy > 0 {
		copied = fmt.Sprintf("duplicate %d of ", e.Copy)
	}
	when := ""
	if s := t.Cause(i); s >= 0 && e.At > t.Events[s].Time {
		when = fmt.Sprintf(", %v after it was sent", e.At.Sub(t.Events[s].Time))
	}
	link := fmt.Sprintf("from %s to %s", t.names.of(e.From), t.names.of(e.To))
	return fmt.Sprintf("%s%s %s is lost%s: %s", copied, messageText(e), link, when, causeText(e.Cause))
}

// holding describes a Held or Released event.
func (t narrator) holding(i int) string {
	e := &t.Events[i]
	message := fmt.Sprintf("%s from %s to %s", messageText(e), t.names.of(e.From), t.names.of(e.To))
	if e.Kind == sim.Released {
		return message + " is released" + t.since(i, ", sent")
	}
	if e.Text == "" {
		return message + " is held"
	}
	return message + " is held by " + brief(e.Text)
}

func (t narrator) lostWrite(e *Event) string {
	switch e.Fate {
	case sim.WriteTorn:
		return fmt.Sprintf("the crash tears %v's write of %s", t.names.of(e.Node), e.Text)
	case sim.WriteKept:
		return fmt.Sprintf("the crash keeps %v's write of %s", t.names.of(e.Node), e.Text)
	}
	return fmt.Sprintf("the crash loses %v's write of %s", t.names.of(e.Node), e.Text)
}

func (t narrator) becomes(e *Event) string {
	switch {
	case e.Role == "" && e.Text == "":
		return fmt.Sprintf("%v no longer has a role", t.names.of(e.Node))
	case e.Role == "":
		return fmt.Sprintf("%v shows %s", t.names.of(e.Node), brief(e.Text))
	case e.Text == "":
		return fmt.Sprintf("%v is %s", t.names.of(e.Node), brief(e.Role))
	}
	return fmt.Sprintf("%v is %s (%s)", t.names.of(e.Node), brief(e.Role), brief(e.Text))
}

// since describes the time between event i and the event that it links to.
func (t *Trace) since(i int, what string) string {
	c := t.Cause(i)
	if c < 0 {
		return ""
	}
	d := t.Events[i].Time.Sub(t.Events[c].Time)
	if d == 0 {
		return " immediately"
	}
	return fmt.Sprintf("%s %v earlier", what, d)
}

// messageText returns a message's text, or its name if the text is empty.
func messageText(e *Event) string {
	if e.Value.Text == "" {
		return e.Name().String()
	}
	return brief(e.Value.Text)
}

// tagText formats a timer's tag in quotation marks. It returns "" if there is no tag.
func tagText(v Value) string {
	if v.Text == "" {
		return ""
	}
	return " " + strconv.Quote(brief(v.Text))
}

const briefLength = 80

// brief shortens a text to one line of at most briefLength characters.
func brief(s string) string {
	if len(s) <= briefLength && !strings.ContainsAny(s, "\n\r\t") {
		return s
	}
	return spell.Shorten(strings.Join(strings.Fields(s), " "), briefLength, ellipsis)
}

func partition(name string) string {
	if name == "" {
		return "a partition"
	}
	return "partition " + brief(name)
}

func (names nodeNames) sides(c *sim.Cut) string {
	if c == nil {
		return ""
	}
	between := " | "
	if c.OneWay {
		between = " cannot reach "
	}
	return names.set(c.From) + between + names.set(c.To)
}

// set formats a list of nodes, truncating a long one.
func (names nodeNames) set(ids []sim.NodeID) string {
	const limit = 8
	return "{" + strings.Join(prose.Truncated(prose.Strings(ids, names.of), limit), " ") + "}"
}

func signed(d sim.Local) string {
	if d >= 0 {
		return "+" + time.Duration(d).String()
	}
	return time.Duration(d).String()
}
