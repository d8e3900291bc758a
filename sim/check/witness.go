package check

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
)

// Witness is a counterexample: the smallest subset of a history that was found to show a violation.
type Witness struct {
	Ops   History  // in invocation order, with their original times
	Story []string // a description of the violation, in sentences
	// Labels describes each of Ops for objects other than keys, such as "enqueue 1". If it is set, Op and Result are
	// unused.
	Labels []string
	Names  map[int]string // client names, if the history file has them; for example, c0 may be alice
	Hosts  []string       // by client: the names that the timelines show in place of c0, c1 and so on; may be nil

	missed  string // names the write that a stale read has missed; "" if Story[0] does, or if there is none
	byName  bool   // the sentences call the clients by their Names
	literal bool   // keys and values are EDN literals, and are shown without further quotes
}

// who returns the client of operation i, with its name if it has one.
func (w *Witness) who(i int) string {
	c := w.client(w.Ops[i].Client)
	if name := w.Names[w.Ops[i].Client]; name != "" {
		if w.byName {
			return word(name)
		}
		return c + " " + word(name)
	}
	return c
}

// clientOrQuote matches a client such as c1, or a quoted value, which may look like one.
var clientOrQuote = regexp.MustCompile(`"(\\.|[^"])*"|\bc\d+\b`)

// callClientsByName puts the names from the history file into the sentences of a report with a witness. If a key or an unquoted
// value looks like a client, the sentences keep the numbers, and the timeline shows both.
func (r *Report) callClientsByName() {
	w := r.Witness
	renamed := func(sentence string) string {
		return clientOrQuote.ReplaceAllStringFunc(sentence, func(text string) string {
			if number, err := strconv.Atoi(text[1:]); err == nil && w.Names[number] != "" {
				return word(w.Names[number])
			}
			return text
		})
	}
	for i := range w.Ops {
		if renamed(w.Label(i)) != w.Label(i) {
			return
		}
	}
	w.byName = true
	r.Detail = renamed(r.Detail)
	w.Story = slices.Clone(w.Story)
	for i, sentence := range w.Story {
		w.Story[i] = renamed(sentence)
	}
}

// client returns the name of a client.
func (w *Witness) client(c int) string {
	if c >= 0 && c < len(w.Hosts) {
		return w.Hosts[c]
	}
	return clientName(c)
}

func (w *Witness) String() string { return strings.Join(w.Story, "\n") }

// WriteText writes the description, followed by a timeline with one line per operation:
//
//	c1  put x = "a"     |---|
//	c2  get x: none             |----|
func (w *Witness) WriteText(out io.Writer) error {
	var b strings.Builder
	for _, s := range w.Story {
		b.WriteString(s + "\n")
	}
	b.WriteString("\n")
	who, what := 0, 0
	for i := range w.Ops {
		who = max(who, len(w.who(i)))
		what = max(what, len(w.Label(i)))
	}
	times := moments(w.Ops)
	const step = 6
	for i := range w.Ops {
		o := &w.Ops[i]
		from, to := times.rank(o.Invoke)*step, times.rank(o.Return)*step
		line := fmt.Sprintf("%-*s  %-*s  %*s|", who, w.who(i), what, w.Label(i), from, "")
		switch {
		case o.Return == sim.Never:
			line += strings.Repeat("-", max(len(times)*step-from, 3)) + "> ?"
		case to > from:
			line += strings.Repeat("-", to-from-1) + "|"
		}
		b.WriteString(line + "  " + span(o) + "\n")
	}
	_, err := io.WriteString(out, b.String())
	return err
}

func clientName(c int) string {
	if c == initialClient {
		return "start"
	}
	return "c" + strconv.Itoa(c)
}

// Label returns a short form of the request and result of operation i.
func (w *Witness) Label(i int) string {
	label := w.Ops[i].Label()
	if w.Labels != nil {
		label = w.Labels[i]
	}
	if w.literal {
		return unquoted(label)
	}
	return label
}

// Label returns a short form of the request and its result: put x = "a", get x: "a", cas x "a" -> "b": no.
func (o *Operation) Label() string {
	s := o.Op.Kind.String() + " " + word(o.Op.Key)
	switch o.Op.Kind {
	case Put:
		s += " = " + strconv.Quote(o.Op.Value)
	case Append:
		s += " + " + strconv.Quote(o.Op.Value)
	case CompareAndSwap:
		s += fmt.Sprintf(" %q -> %q", o.Op.Expect, o.Op.Value)
	}
	switch {
	case o.Outcome == Unknown:
		return s + ": ?"
	case o.Outcome == Failed:
		return s + ": failed"
	case o.Op.Kind == Get:
		return s + ": " + o.Result.read()
	case o.Op.Kind == CompareAndSwap && !o.Result.Swapped:
		return s + ": no"
	case o.Op.Kind == Delete && !o.Result.Found:
		return s + ": none"
	}
	return s
}

// word returns s unchanged if it reads as a single word, and quoted otherwise.
func word(s string) string {
	if s == "" || strings.ContainsFunc(s, func(r rune) bool { return !strconv.IsPrint(r) || strings.ContainsRune(" \"=:", r) }) {
		return strconv.Quote(s)
	}
	return s
}

// read formats the result of a Get.
func (r Result) read() string {
	if !r.Found {
		return "none"
	}
	return strconv.Quote(r.Value)
}

// span formats an operation's interval for the timeline.
func span(o *Operation) string {
	if o.Return == sim.Never {
		return fmt.Sprintf("from %v, no reply", o.Invoke)
	}
	return fmt.Sprintf("%v to %v", o.Invoke, o.Return)
}
