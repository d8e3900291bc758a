package check

import (
	"fmt"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// quorumRule checks that no read returns a version older than one whose write returned before the read was invoked.
// This is the guarantee of R+W>N. It is weaker than linearizability: of two reads during a write, the first may return
// the new value and the second the old one. See [MeasureStaleness].
func quorumRule(h History, o Options) Report {
	r := Report{Name: "quorum-rule"}
	if err := h.Validate(); err != nil {
		r.Detail = "invalid history: " + oneLine(err)
		return r
	}
	s := MeasureStaleness(h, o.Versions)
	r.Steps = int64(len(h))
	for _, a := range s.Ages {
		if a.Versions > 0 {
			return r.violated(h, describeStale(h, a, &s, o))
		}
	}
	if s.Skipped > 0 {
		r.Detail = fmt.Sprintf("%s returned versions of unknown age", prose.Count(s.Skipped, "read"))
		return r
	}
	if key, value, isOmitted := unlisted(h, o); isOmitted {
		r.Detail = fmt.Sprintf("Options.Versions omits %s = %q, so its age is unknown", word(key), value)
		return r
	}
	r.Verdict = Holds
	r.Detail = fmt.Sprintf("none of %s is stale; %s", prose.Count(len(s.Ages), "read"), prose.Count(len(s.Inversions), "new-old inversion"))
	return r.unlessSkipped(h, o, func(op *Operation) bool { return op.Op.Kind == CompareAndSwap && op.Outcome == OK })
}

// unlisted returns a value that Options.Versions omits from its key's order, although it was read or acknowledged.
func unlisted(h History, o Options) (key, value string, ok bool) {
	if o.Versions == nil {
		return "", "", false
	}
	listed := map[string]map[string]bool{}
	for i := range h {
		op := &h[i]
		key = op.Op.Key
		switch {
		case op.isVersion():
			value = op.Op.Value
		case op.Op.Kind == Get && op.Outcome == OK && op.Result.Found:
			value = op.Result.Value
		default:
			continue
		}
		if listed[key] == nil {
			listed[key] = map[string]bool{}
			for _, value := range o.Versions(key) {
				listed[key][value] = true
			}
		}
		if len(listed[key]) > 0 && !listed[key][value] {
			return key, value, true
		}
	}
	return "", "", false
}

// isVersion reports whether an operation is a client's acknowledged put, which a store's order of versions must have.
func (o *Operation) isVersion() bool {
	return o.Op.Kind == Put && o.Outcome == OK && o.Client != initialClient
}

// describeStale describes a stale read, with the write that it returned and the first acknowledged newer write.
func describeStale(h History, a ReadAge, s *Staleness, o Options) violation {
	r := &h[a.Op]
	first := r.Invoke - sim.Time(a.Behind)
	ops, newer := []int32{int32(a.Op)}, int32(noOp)
	for i := range h {
		w := &h[i]
		switch {
		case w.Op.Key != r.Op.Key || w.Outcome == Failed || !w.sets():
		case r.Result.Found && w.Op.Value == r.Result.Value:
			ops = append(ops, int32(i))
		case w.Outcome == OK && w.Return == first:
			newer = int32(i)
		}
	}
	said := fmt.Sprintf("%s read %s = %s at %s, %v after a newer version was acknowledged", clientName(r.Client), word(r.Op.Key), r.Result.read(), when(r), a.Behind)
	if newer != noOp && o.Versions == nil {
		ops = append(ops, newer)
		said = fmt.Sprintf("%s read %s = %s at %s, %v after the write of %q had returned", clientName(r.Client), word(r.Op.Key), r.Result.read(), when(r), a.Behind, h[newer].Op.Value)
	}
	return violation{sorted(ops), said + fmt.Sprintf(" (%d of %s are stale)", s.Stale, prose.Count(len(s.Ages), "read"))}
}
