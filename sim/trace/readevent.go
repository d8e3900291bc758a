package trace

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"lightcone/sim"
)

// event reads an event's line and, if the event is valid, appends it to the trace.
func (d *reader) event() *mismatch {
	before := len(d.errs)
	if len(d.trace.Events) >= d.limits.Events {
		return d.scanner.failAt(0, fmt.Sprintf("at most %d events", d.limits.Events))
	}
	d.columns = [fieldCount]int{}
	s := &d.scanner
	e := Event{Node: sim.Nobody, From: sim.Nobody, To: sim.Nobody}
	var lasting impairmentKeys
	bad := s.object(func(key []byte, column int) *mismatch {
		f := fieldOf(key)
		if f == fieldCount {
			return s.failAt(column-1, "a key of an event: "+strings.Join(fieldNames[:], ", "))
		}
		if d.columns[f] != 0 {
			return s.failAt(column-1, fmt.Sprintf("%q only once", key))
		}
		s.space()
		d.columns[f] = s.pos + 1
		return d.field(f, &e, &lasting)
	})
	if bad == nil {
		bad = s.end()
	}
	if bad != nil {
		return bad
	}
	for _, f := range []field{fID, fTime, fKind} {
		if d.columns[f] == 0 {
			d.reportField(f, "missing", "it in every event")
		}
	}
	if len(d.errs) > before {
		return nil
	}
	d.fill(&e)
	d.fillImpairment(&e, lasting)
	d.inspector.inspect(&e)
	if len(d.errs) == before {
		d.trace.Events = append(d.trace.Events, e)
	}
	return nil
}

// fill sets the default values of omitted fields.
func (d *reader) fill(e *Event) {
	if d.columns[fLocal] == 0 {
		e.Local = usualLocal(e)
	}
	if d.columns[fWall] == 0 {
		e.Wall = e.Local
	}
	if d.columns[fAt] == 0 {
		e.At = e.Time
	}
}

// impairmentKeys holds the values of the keys that make up an event's Impairment.
type impairmentKeys struct{ phase, fault, name string }

// fillImpairment sets the Impairment of a Custom event. Traces written before version 0.3.0 have no phase, only the text.
func (d *reader) fillImpairment(e *Event, k impairmentKeys) {
	switch {
	case e.Kind != sim.Custom && k.phase != "":
		d.reportField(fPhase, k.phase, "it only in a custom event")
	case k.phase == phaseStart || k.phase == phaseEnd:
		e.Impairment = &sim.Impairment{Type: sim.ImpairmentType(k.fault), Name: k.name, Healed: k.phase == phaseEnd}
	case k.fault != "" || k.name != "":
		d.reportField(fPhase, cmp.Or(k.phase, "missing"), "start or end in an event with a fault or a name")
	case e.Kind == sim.Custom && k.phase == "":
		e.Impairment = impairmentFromText(e.Text)
	}
}

// field reads the value of a field.
func (d *reader) field(f field, e *Event, lasting *impairmentKeys) (bad *mismatch) {
	s := &d.scanner
	switch f {
	case fID:
		e.ID, bad = s.natural(1, math.MaxUint64)
	case fTime:
		e.Time, bad = wholeAs[sim.Time](s, 0)
	case fAt:
		e.At, bad = wholeAs[sim.Time](s, 0)
	case fLocal:
		e.Local, bad = wholeAs[sim.Local](s, math.MinInt64)
	case fWall:
		e.Wall, bad = wholeAs[sim.Local](s, math.MinInt64)
	case fStep:
		e.Step, bad = wholeAs[sim.Local](s, math.MinInt64)
	case fWaited:
		e.Waited, bad = wholeAs[time.Duration](s, 0)
	case fWorked:
		e.Worked, bad = wholeAs[time.Duration](s, 0)
	case fNode:
		e.Node, bad = d.nodeID()
	case fFrom:
		e.From, bad = d.nodeID()
	case fTo:
		e.To, bad = d.nodeID()
	case fK:
		e.K, bad = s.natural(1, math.MaxUint64)
	case fLink:
		e.Link, bad = s.natural(1, math.MaxUint64)
	case fCopy:
		var n uint64
		n, bad = s.natural(1, math.MaxUint8)
		e.Copy = uint8(n)
	case fType:
		e.Value.Type, bad = d.text()
	case fValue:
		e.Value.Text, bad = d.text()
	case fText:
		e.Text, bad = d.text()
	case fRole:
		e.Role, bad = d.text()
	case fJSON:
		var b []byte
		b, bad = s.raw()
		e.Value.JSON = d.texts.bytes(b)
	case fCut:
		e.Cut, bad = d.cut()
	case fKind:
		e.Kind, bad = oneOf(s, sim.ParseKind, "the name of a kind of event")
	case fCause:
		e.Cause, bad = oneOf(s, sim.ParseCause, "the name of a cause of loss")
	case fFate:
		e.Fate, bad = oneOf(s, parseFate, "lost, kept or torn")
	case fPhase:
		lasting.phase, bad = oneOf(s, parsePhase, "instant, start or end")
	case fFault:
		lasting.fault, bad = d.text()
	case fName:
		lasting.name, bad = d.text()
	}
	return bad
}

func wholeAs[T ~int64](s *scanner, lo int64) (T, *mismatch) {
	n, bad := s.whole(lo, math.MaxInt64)
	return T(n), bad
}

// oneOf reads a string and converts it with parse.
func oneOf[T any](s *scanner, parse func(string) (T, bool), want string) (T, *mismatch) {
	start := s.pos
	name, bad := s.text()
	if bad != nil {
		var none T
		return none, bad
	}
	v, ok := parse(string(name))
	if !ok {
		return v, s.failAt(start, want)
	}
	return v, nil
}

func (d *reader) nodeID() (sim.NodeID, *mismatch) {
	n, bad := d.scanner.natural(0, maxNodes-1)
	return sim.NodeID(n), bad
}

func (d *reader) text() (string, *mismatch) {
	b, bad := d.scanner.text()
	if bad != nil {
		return "", bad
	}
	return d.texts.bytes(b), nil
}

var cutNames = []string{"name", "from", "to", "oneWay"}

func (d *reader) cut() (*sim.Cut, *mismatch) {
	c := new(sim.Cut)
	_, bad := d.scanner.named("a cut", cutNames, func(name string) (bad *mismatch) {
		switch name {
		case "name":
			c.Name, bad = d.text()
		case "from":
			c.From, bad = d.nodes()
		case "to":
			c.To, bad = d.nodes()
		case "oneWay":
			c.OneWay, bad = d.scanner.boolean()
		}
		return bad
	})
	return c, bad
}

func (d *reader) nodes() (ids []sim.NodeID, bad *mismatch) {
	bad = d.scanner.list(func() *mismatch {
		id, bad := d.nodeID()
		ids = append(ids, id)
		return bad
	})
	return ids, bad
}

// impairmentFromText reconstructs the Impairment of a sim.Custom event from its text, which is all that version 0.2.0 and
// earlier recorded. It returns nil if the event neither starts nor ends an impairment. For a healed impairment, the
// Type is unknown and left empty.
func impairmentFromText(text string) *sim.Impairment {
	if name, ok := strings.CutPrefix(text, "heal "); ok {
		return &sim.Impairment{Name: name, Healed: true}
	}
	for _, old := range [...]struct {
		prefix string
		is     sim.ImpairmentType
	}{
		{"omit ", sim.Omitting}, {"slow disk ", sim.DiskFault}, {"slow ", sim.Slowed}, {"drift ", sim.Drifting}, {"fill ", sim.DiskFault},
		{"lose writes ", sim.DiskFault}, {"tear writes ", sim.DiskFault}, {"disturb ", sim.Disturbed}, {"lie ", sim.Lying},
		{"fail requests ", sim.Failing}, {"arm ", sim.Armed},
	} {
		// "slow leader by 2: slow n1 by 2" only says which node had the role. The fault itself has its own event.
		if strings.HasPrefix(text, old.prefix) && !strings.Contains(text, ": "+old.prefix) {
			_, name, _ := strings.Cut(text, " as ")
			return &sim.Impairment{Type: old.is, Name: name}
		}
	}
	return nil
}
