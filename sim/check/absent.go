package check

import (
	"slices"

	"lightcone/sim/check/internal/edn"
)

// absence describes how a recorded history represents a key that has no value.
type absence struct {
	// A History cannot write or expect a missing value. If the recording does, missing returns the text that stands for it in a key.
	missing       func(key string) string
	emptyIsAbsent bool    // a read of "" means the key was missing
	initial       *string // the initial value of every key, if the recording implies one
}

// absence infers what a read of an unwritten key returns in the recorded history. In a store of strings with appends,
// such as porcupine's key-value model, it returns "", unless the history shows that the store reports missing keys in
// another way.
func (r *Recording) absence() absence {
	if r.usesMissing() {
		return absence{missing: r.missingText()}
	}
	if r.Format == "csv" || r.Format == "jsonl" || r.literal && len(r.concatenated()) == 0 || len(r.calls) == 0 || r.calls[0].client == initialClient {
		return absence{}
	}
	var appends, deletes, tellsAbsent, readsEmpty, writesEmpty, writesOther bool
	for i := range r.calls {
		c := &r.calls[i]
		appends, deletes = appends || c.does == doAppend, deletes || c.does == doDelete
		tellsAbsent = tellsAbsent || c.does == doDelete && c.saysFound()
		if c.does == doRead && c.outcome == OK {
			tellsAbsent, readsEmpty = tellsAbsent || c.out.Any == nil, readsEmpty || c.out.Any == "" && !c.said
		} else if c.does.takesValue() {
			c.eachValue(func(v edn.Value) { writesEmpty = writesEmpty || v.Any == "" })
			writesOther = writesOther || c.does == doWrite && !isString(c.in)
		}
	}
	switch {
	case !readsEmpty || tellsAbsent || !appends && (!r.keyed || writesOther):
	case !writesEmpty:
		return absence{emptyIsAbsent: true}
	case !deletes:
		return absence{initial: new(string)}
	}
	return absence{}
}

// missingText returns the value of absence.missing.
func (r *Recording) missingText() func(key string) string {
	text := "nil"
	for written := r.writtenStrings(); written[text] && !r.literal; {
		text += "'"
	}
	lists := r.appendsToLists()
	joined := r.concatenated()
	return func(key string) string {
		if lists || joined[key] || !r.keyed && len(joined) > 0 { // an append to nothing gives just its own text
			return ""
		}
		return text
	}
}

func (r *Recording) writtenStrings() map[string]bool {
	written := map[string]bool{}
	for i := range r.calls {
		r.calls[i].eachValue(func(v edn.Value) { written[v.Text()] = written[v.Text()] || isString(v) })
	}
	return written
}

// textOf returns one of an operation's values as a string.
func (a absence) textOf(c *recorded, v edn.Value) string {
	if v.Any == nil && a.missing != nil {
		return a.missing(c.object())
	}
	return c.spell(v)
}

// start returns h preceded by the writes of the initial values, if it needs any.
func (a absence) start(h History) History {
	switch {
	case a.initial != nil:
		return withInitial(h, *a.initial)
	case a.missing == nil:
		return h
	}
	all := withInitial(h, "")
	for i := range len(all) - len(h) {
		all[i].Op.Value = a.missing(all[i].Op.Key)
	}
	return all
}

// selfContained returns the history, preceded by writes of the initial value if the recorded operations imply one.
func (r *Recording) selfContained() (History, error) {
	a := r.absence()
	h, err := r.history(a)
	if err != nil || a.initial == nil && a.missing == nil {
		return h, err
	}
	h = Ordered(a.start(h))
	if early := h[0].Invoke; early < 0 { // files have no negative times
		for i := range h {
			h[i].Invoke -= early
			if h[i].Outcome != Unknown {
				h[i].Return -= early
			}
		}
	}
	return h, nil
}

// withDeletesAsSwaps returns h, in which a text stands for a missing value and deletes write it, with the results of the deletes.
// One that has found its key swaps the value that began to be written last. That is a guess, so only a pass counts. It returns
// nil if there is no value to guess.
func (r *Recording) withDeletesAsSwaps(h History) History {
	h = slices.Clone(h)
	latest := map[string]string{}
	for i := range h {
		o := &h[i]
		says := saysNothing
		if o.ID >= 0 && r.calls[o.ID].does == doDelete {
			says = r.calls[o.ID].says
		}
		value := o.Op.Value
		switch {
		case says == saysNo:
			o.Op = Op{Kind: Get, Key: o.Op.Key}
			o.Result = Result{Value: value, Found: true}
		case says == saysYes && latest[o.Op.Key] == value:
			return nil
		case says == saysYes:
			o.Op.Kind = CompareAndSwap
			o.Op.Expect = latest[o.Op.Key]
			o.Result.Swapped = true
		}
		switch {
		case o.Outcome == Failed:
		case o.Op.Kind == Append:
			latest[o.Op.Key] += value
		case o.Op.Kind == Put || o.Result.Swapped:
			latest[o.Op.Key] = value
		}
	}
	return h
}

// withTombstones returns h with each delete rewritten as a write of a tombstone value, which succeeds whether or not
// the key existed. This is needed only if deletes do not report whether the key existed, or if a text stands for
// a missing value. Otherwise withTombstones returns nil.
func (r *Recording) withTombstones(h History, a absence) History {
	if !slices.ContainsFunc(r.calls, func(c recorded) bool {
		return c.does == doDelete && (a.missing != nil || c.outcome == OK && !c.saysFound())
	}) {
		return nil
	}
	marker := unusedValue(h, "(absent)")
	if slices.ContainsFunc(h, func(o Operation) bool { return o.Op.Kind == Append }) {
		marker = ""
	}
	h = slices.Clone(h)
	for i := range h {
		switch o := &h[i]; {
		case o.Op.Kind == Delete && a.missing != nil:
			o.Op.Kind, o.Op.Value, o.Result = Put, a.missing(o.Op.Key), Result{}
		case o.Op.Kind == Delete:
			o.Op.Kind, o.Op.Value, o.Result = Put, marker, Result{}
		case o.Op.Kind == Get && o.Outcome == OK && !o.Result.Found:
			o.Result = Result{Value: marker, Found: true}
		}
	}
	if h[0].Client == initialClient {
		return h
	}
	return withInitial(h, marker)
}

// unusedValue appends apostrophes to base until it differs from every value in the history.
func unusedValue(h History, base string) string {
	for slices.ContainsFunc(h, func(o Operation) bool { return o.Op.Value == base || o.Op.Expect == base || o.Result.Value == base }) {
		base += "'"
	}
	return base
}
