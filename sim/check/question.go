package check

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/check/internal/edn"
)

// Question specifies what [Recording.Judge] checks. The zero value checks linearizability.
type Question struct {
	Model   string   // a name from Models; "" uses Recording.Guess
	Initial *string  // initial contents: a value, a number, or elements as in "[1 2]"; nil means empty
	Checks  []string // names from All; nil means linearizable, the only check for models other than register and map
	Options Options
}

// Judgement is the result of [Recording.Judge].
type Judgement struct {
	Model   string
	Reports []Report // in the order of Question.Checks
	// Initial is an initial value with which a failed check would pass. It is nil if there is no violation or no such
	// value was found.
	Initial *string
}

// Guess infers the model from the operations in the history. It also returns the names of those operations, separated
// by commas. It returns an error if no model supports all of the operations, or if the values do not fit the model.
func (r *Recording) Guess() (model, by string, err error) {
	used := r.functions()
	var names []string
	for _, f := range used {
		names = append(names, f.String())
	}
	by = strings.Join(names, ", ")
	fits := slices.DeleteFunc(Models(), func(m Model) bool { return !m.takes(used) })
	switch {
	case len(fits) == 0:
		return "", by, fmt.Errorf("check: no model supports all of the operations %s, want the operations of a single model: %s", by, modelNames())
	case slices.Equal(used, []function{doRead, doDelete}) && r.lists():
		return "set", by, nil
	case fits[0].Name == "register" && r.keyed:
		return "map", by, r.misfit("map", nil)
	case fits[0].Name == "set" && len(fits) > 1 && (r.sums() || !r.lists() && r.repeatsAdds()):
		return "counter", by, nil
	}
	return fits[0].Name, by, r.misfit(fits[0].Name, nil)
}

// functions returns the distinct operation types, such as read and write, that occur in the recording.
func (r *Recording) functions() []function {
	var used [len(functionWords)]bool
	for i := range r.calls {
		used[r.calls[i].does] = true
	}
	var list []function
	for f, u := range used {
		if u {
			list = append(list, function(f))
		}
	}
	return list
}

// sums reports whether reads returned numbers.
func (r *Recording) sums() bool {
	return slices.ContainsFunc(r.calls, func(c recorded) bool {
		_, err := numberIn(c.out)
		return c.does == doRead && c.outcome == OK && err == nil
	})
}

// repeatsAdds reports whether all added values are integers and some value is added twice, which suggests a counter
// rather than a set.
func (r *Recording) repeatsAdds() bool {
	seen, twice := map[[2]string]bool{}, false
	for i := range r.calls {
		if c := &r.calls[i]; c.does == doAdd {
			if _, err := numberIn(c.in); err != nil || isString(c.in) && !c.table {
				return false
			}
			add := [2]string{c.object(), c.in.Text()}
			twice, seen[add] = twice || seen[add], true
		}
	}
	return twice
}

// lists reports whether reads returned collections.
func (r *Recording) lists() bool {
	return slices.ContainsFunc(r.calls, func(c recorded) bool {
		_, ok := c.elements(c.out)
		return c.does == doRead && c.out.Any != nil && ok
	})
}

// Lines returns the line numbers of the invocation and completion of an operation in a Witness, or 0 where unknown.
func (r *Recording) Lines(o *Operation) (invoked, completed int) {
	if o.ID < 0 || o.ID >= len(r.calls) {
		return 0, 0
	}
	return r.calls[o.ID].line, r.calls[o.ID].end
}

// Judge runs the checks that q specifies. It returns an error if q does not apply to the recorded history. An Undecided
// verdict is not an error.
func (r *Recording) Judge(q Question) (Judgement, error) {
	j := Judgement{Model: q.Model}
	if q.Model == "" {
		var err error
		j.Model, _, err = r.Guess()
		if err != nil {
			return j, err
		}
	}
	if q.Initial != nil && r.meansMissing(*q.Initial) {
		q.Initial = nil
	}
	if q.Initial != nil {
		r = r.withInitial(*q.Initial)
	}
	models := Models()
	at := slices.IndexFunc(models, func(m Model) bool { return m.Name == j.Model })
	if at < 0 {
		return j, fmt.Errorf("check: the model is %q, want one of %s", j.Model, modelNames())
	}
	for _, f := range r.functions() {
		if !slices.Contains(models[at].does, f) {
			return j, fmt.Errorf("check: a %s has no %s, want only %s", j.Model, f, functionList(models[at].does))
		}
	}
	if q.Model != "" { // a guessed model was already validated by Guess
		if err := r.misfit(q.Model, q.Initial); err != nil {
			return j, err
		}
	}
	if len(q.Checks) == 0 {
		q.Checks = []string{"linearizable"}
	}
	checkHistory := (*Recording).checkValues
	if at > 1 {
		checkHistory = (*Recording).checkObjects
	}
	j, err := checkHistory(r, j, q)
	if err == nil && slices.ContainsFunc(r.calls, func(c recorded) bool { return c.noReturn }) {
		var worst Judgement
		worst, err = checkHistory(r.returningAtOnce(), Judgement{Model: j.Model}, q)
		for i, other := range worst.Reports {
			if report := &j.Reports[i]; report.Verdict == Holds && other.Verdict != Holds {
				report.Verdict = Undecided
				report.Detail = "the verdict depends on return times that the history lacks; record them"
			}
		}
	}
	if err == nil && r.anonymous && r.hasSimultaneousOperations() {
		var apart Judgement
		apart, err = checkHistory(r.withOwnClients(), Judgement{Model: j.Model}, q)
		for i, other := range apart.Reports {
			if j.Reports[i].Verdict == Violated && other.Verdict != Violated {
				j.Reports[i] = Report{Name: other.Name, Detail: "the verdict depends on which client sent each operation; record the clients"}
			}
		}
	}
	for i, report := range j.Reports {
		if report.Witness != nil {
			report.Witness.Names = r.names
			j.Reports[i].callClientsByName()
		}
		if r.literal {
			j.Reports[i].showLiterals()
		}
	}
	return j, err
}

// returningAtOnce returns a copy in which each operation without a recorded return time returns at its invocation. If
// that passes a check, so do the true times.
func (r *Recording) returningAtOnce() *Recording {
	strict := *r
	strict.calls = slices.Clone(r.calls)
	for i := range strict.calls {
		if c := &strict.calls[i]; c.noReturn {
			c.ret = c.invoke
		}
	}
	return &strict
}

// hasSimultaneousOperations reports whether two operations touch or overlap, so that there may be several clients.
func (r *Recording) hasSimultaneousOperations() bool {
	for i := 1; i < len(r.calls); i++ {
		if before := &r.calls[i-1]; before.ret != sim.Never && before.ret >= r.calls[i].invoke {
			return true
		}
	}
	return false
}

// withOwnClients returns a copy in which each operation has a client of its own.
func (r *Recording) withOwnClients() *Recording {
	apart := *r
	apart.calls = slices.Clone(r.calls)
	for i := range apart.calls {
		apart.calls[i].client = i
	}
	return &apart
}

func functionList(list []function) string {
	var names []string
	for _, f := range list {
		names = append(names, f.String())
	}
	return strings.Join(names, ", ")
}

// checkObjects checks each object separately, which suffices because linearizability is local (Herlihy & Wing 1990,
// theorem 1).
func (r *Recording) checkObjects(j Judgement, q Question) (Judgement, error) {
	if i := slices.IndexFunc(q.Checks, func(c string) bool { return c != "linearizable" }); i >= 0 {
		return j, fmt.Errorf("check: a check of a %s is %q, want linearizable", j.Model, q.Checks[i])
	}
	start, err := r.initialElements(j.Model, q.Initial)
	if err != nil {
		return j, err
	}
	times := r.times()
	untied, exact := untie(times)
	objectOps, err := r.objectOps(j.Model, times.near(untied), len(start))
	if err != nil {
		return j, err
	}
	all := checkEach(j.Model, objectOps, start, q.Options)
	if all.Verdict == Holds && !exact {
		ordered, _ := r.objectOps(j.Model, untieAll(times), len(start)) // only the times differ, so there is no error
		if checkEach(j.Model, ordered, start, q.Options).Verdict != Holds {
			all.Verdict = Undecided
			all.Detail = dependsOnTies
		}
	}
	returnsCount := func(c recorded) bool {
		return c.does != doRead && c.outcome == OK && c.hasResult && isNumber(c.out) && c.out.Text() != c.in.Text()
	}
	if i := slices.IndexFunc(r.calls, returnsCount); all.Verdict == Holds && j.Model == "counter" && i >= 0 {
		all.Verdict = Undecided
		all.Detail = fmt.Sprintf("the result on line %d is not checked, since it may be the old or the new count; leave the results of adds out", r.calls[i].end)
	}
	returnsZero := func(c recorded) bool { return c.does == doEnqueue && c.says == saysNo && isNumber(c.out) }
	if i := slices.IndexFunc(r.calls, returnsZero); all.Verdict == Violated && i >= 0 {
		all = Report{Name: all.Name, Detail: fmt.Sprintf("the 0 on line %d may be a position or a refusal; write true or false", r.calls[i].end)}
	}
	if all.Verdict == Holds {
		all.Detail = fmt.Sprintf("%s %s a linearization", prose.Count(r.Operations, "operation"), verb(r.Operations, "has", "have"))
	}
	if all.Verdict == Violated && q.Initial == nil {
		j.Initial = initialOf(j.Model, objectOps, q.Options)
		if j.Initial != nil && r.literal && j.Model != "counter" {
			literals, _ := startOf(j.Model, j.Initial) // initialOf already parsed it
			*j.Initial = "[" + strings.Join(literals, " ") + "]"
		}
	}
	j.Reports = []Report{r.vain(all, j.Model)}
	return j, nil
}

// checkEach checks each object and returns the worst report.
func checkEach(model string, objectOps map[string][]objectOp, start []string, o Options) Report {
	all := Report{Name: "linearizable", Verdict: Holds}
	var keys []string
	for k := range objectOps { //det:ok sorted below
		keys = append(keys, k)
	}
	slices.Sort(keys)
	for _, k := range keys {
		one := checkObject(model, objectOps[k], start, o)
		all.Steps += one.Steps
		if severity(one.Verdict) > severity(all.Verdict) {
			steps := all.Steps
			all = one
			all.Steps = steps
			if len(keys) > 1 || k != "" {
				all.Detail = "key " + word(k) + ": " + all.Detail
			}
		}
	}
	return all
}

// severity ranks verdicts for combining them.
func severity(v Verdict) int { return [...]int{Undecided: 1, Holds: 0, Violated: 2}[v] }

// startOf parses an object's initial contents.
func startOf(model string, initial *string) ([]string, error) {
	switch {
	case initial == nil:
		return nil, nil
	case model == "lock":
		return nil, errors.New("check: a lock has an initial value, want none: a lock starts out free")
	case model == "counter":
		if _, err := numberIn(edn.Value{Any: *initial}); err != nil {
			return nil, fmt.Errorf("check: the initial value of a counter is %q, want an integer", *initial)
		}
		return []string{*initial}, nil
	}
	list, ok := listed(*initial)
	if !ok {
		return strings.FieldsFunc(*initial, func(r rune) bool { return r == ',' || r == ' ' }), nil
	}
	var all []string
	for _, v := range list {
		all = append(all, v.Text())
	}
	return all, nil
}

// byTime orders operations by invocation.
func byTime(a, b objectOp) int {
	return cmp.Or(compareTime(a.invoke, b.invoke), cmp.Compare(a.id, b.id))
}
