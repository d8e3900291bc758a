package metrics

import (
	"math"
	"slices"
	"sort"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/sweep/runs"
	"lightcone/protocols/declare"
)

// Question is what a scenario asks. It refers to metrics by their ids, names or labels.
type Question struct {
	Facts  Facts
	Varied []string // the keys that a sweep varies; nil for one point, and for a comparison

	Goals      []string // the metrics that have a goal in a sweep
	Surprising []string // the metrics that differ from their expectations in a run
	Asked      []string // those with a plot, an expectation or a precision
	Listed     []string // those under the key metrics
	Until      string   // the time until the property that ends a run, or ""

	Own     []string // the metrics of the protocol and of its study that lead
	OnlyOwn bool     // their others do not
}

// NamesMetrics reports whether the user has chosen metrics.
func (q Question) NamesMetrics() bool { return len(q.Goals)+len(q.Asked)+len(q.Listed) > 0 }

// Values has the results of a sweep. A run is a sweep of one point.
type Values struct {
	Names  []string // of the metrics that have a value, in the order of a run
	Points int
	// Partial lists those of Names that some point lacks.
	Partial []string
	// Mean returns NaN if a point lacks the metric.
	Mean func(point int, name string) (mean float64, isLowerBound bool)
	// Changes reports whether a metric differs between the points. It is called only if a key is varied.
	Changes func(name string) bool
}

// List has the metrics that lead, the most important first.
type List []entry

// entry is one figure. It has two names if reads and writes have their own.
type entry struct {
	names       []string
	isNamed     bool
	isEssential bool
	isFlat      bool // it is the same at all points of a sweep, which takes one short sentence to say
}

// Order returns the metrics that lead: those that the user has named, those that answer what is varied, the general ones that
// apply, and those of the protocol.
func Order(q Question, v Values) List {
	o := ordering{Question: q, Values: v, isListed: map[string]bool{}, isMeasured: setOf(v.Names), isPartial: setOf(v.Partial)}
	o.bySite = o.mediansBySite()
	o.addNamed()
	candidates := o.candidates()
	if q.Varied != nil {
		o.addAnswers(candidates)
	}
	for _, r := range candidates {
		if q.Varied == nil || len(o.list) == 0 || o.isEssential(r) {
			e := o.entryOf(r)
			e.isFlat = q.Varied != nil && !slices.ContainsFunc(e.names, o.Changes)
			o.add(e)
		}
	}
	return o.list
}

type ordering struct {
	Question
	Values
	list List

	// A system of services has thousands of metrics.
	isListed, isMeasured, isPartial map[string]bool
	bySite                          []string // see mediansBySite
}

func setOf(names []string) map[string]bool {
	set := make(map[string]bool, len(names))
	for _, name := range names {
		set[name] = true
	}
	return set
}

// add appends an entry, without the metrics that the list already has.
func (o *ordering) add(e entry) {
	e.names = slices.DeleteFunc(slices.Clone(e.names), func(name string) bool { return o.isListed[name] })
	for _, name := range e.names {
		o.isListed[name] = true
	}
	if len(e.names) > 0 {
		o.list = append(o.list, e)
	}
}

// addNamed adds the metrics that the user has named. If some have a plot or an expectation, the others are only kept for the files,
// and get any room that is left.
func (o *ordering) addNamed() {
	listed := o.resolve(o.Listed...)
	chosen := o.resolve(o.Asked...)
	rank := func(name string) int {
		if i := slices.Index(listed, name); i >= 0 {
			return i
		}
		return len(listed)
	}
	sort.SliceStable(chosen, func(i, k int) bool { return rank(chosen[i]) < rank(chosen[k]) })
	if len(chosen) == 0 {
		chosen = listed
	}
	for _, name := range slices.Concat(o.resolve(o.Goals...), o.resolve(o.Surprising...), chosen, o.resolve(o.Until)) {
		o.add(entry{names: []string{name}, isNamed: true})
	}
	for _, name := range listed {
		r, _ := rowOf(name)
		o.add(entry{names: []string{name}, isEssential: o.isEssential(r)})
	}
}

// resolve returns the names of the metrics with a value that some references mean.
func (o *ordering) resolve(refs ...string) (names []string) {
	for _, ref := range refs {
		if o.isMeasured[ref] {
			names = append(names, ref)
		} else if i := slices.IndexFunc(o.Names, func(name string) bool { return runs.RefersTo(ref, name) }); i >= 0 {
			names = append(names, o.Names[i])
		}
	}
	return names
}

// has reports whether a metric can lead. A comparison has no use for a metric that only some of its protocols measure.
func (o *ordering) has(name string) bool {
	r, isGeneral := rowOf(name)
	dependsOnProtocol := !isGeneral || r.roles&optional != 0
	if o.Facts&Compared != 0 && dependsOnProtocol && o.isPartial[name] {
		return false
	}
	return o.isMeasured[name]
}

// candidates returns the metrics that lead in a single run, in order.
func (o *ordering) candidates() []row {
	var general, clocks, own []row
	for _, r := range table {
		switch {
		case !o.has(r.name) || r.leads&(o.Facts|Any) == 0 && !o.showsTrouble(r):
		case r.roles&ofClocks != 0:
			clocks = append(clocks, r)
		default:
			general = append(general, r)
		}
	}
	for _, name := range o.Own {
		if r, _ := rowOf(name); o.has(name) {
			own = append(own, r)
		}
	}
	for _, name := range o.Names {
		if r, isGeneral := rowOf(name); !isGeneral && !o.OnlyOwn && o.has(name) {
			own = append(own, r)
		}
	}
	return slices.Concat(general, own, clocks)
}

// showsTrouble reports whether a metric shows an outage, many retries, lost writes or stale reads at some point. Those lead
// whatever the scenario says.
func (o *ordering) showsTrouble(r row) bool {
	switch r.name {
	case ByTime:
		return o.anyPoint(func(p int) bool { return o.mean(p, r.name) < 1 })
	case meter.RetriedName:
		return o.anyPoint(func(p int) bool { return o.mean(p, r.name) > meter.ManyRetried })
	case declare.WritesLost, meter.StaleName:
		return o.anyPoint(func(p int) bool { return o.mean(p, r.name) > 0 })
	}
	return false
}

// addAnswers adds what the varied keys affect.
func (o *ordering) addAnswers(candidates []row) {
	var others []row
	for _, topic := range o.topics() {
		answers := slices.DeleteFunc(slices.Clone(table), func(r row) bool { return r.answers&topic == 0 || !o.has(r.name) })
		if len(answers) > 0 { // "it makes no difference" answers a question too
			o.add(o.entryOf(answers[0]))
			others = append(others, answers[1:]...)
		}
	}
	for _, r := range slices.Concat(others, candidates) {
		o.addIfChanging(r)
	}
	// The setting may affect only some mechanism, which has a metric of its own.
	for _, name := range o.Names {
		if r, _ := rowOf(name); len(o.list) < fewest && r.roles&detail == 0 {
			o.addIfChanging(r)
		}
	}
}

func (o *ordering) addIfChanging(r row) {
	if e := o.entryOf(r); slices.ContainsFunc(e.names, o.Changes) {
		o.add(e)
	}
}

// topics returns the questions of a sweep. Its faults and its processor say what any other setting is varied for.
func (o *ordering) topics() (list []topics) {
	for _, path := range o.Varied {
		list = append(list, topicOf(path))
	}
	if o.Facts&HasFaults != 0 {
		list = append(list, faults)
	}
	if o.Facts&LimitedSpeed != 0 {
		list = append(list, load)
	}
	return list
}

// topicOf returns the question that a key of the scenario is known to ask, or none.
func topicOf(path string) topics {
	for _, q := range questions {
		for _, key := range q.keys {
			if path == key || precedence.Contains(key, path) {
				return q.topic
			}
		}
	}
	return 0
}

// entryOf returns the form in which a metric leads.
func (o *ordering) entryOf(r row) entry {
	e := entry{names: []string{r.name}, isEssential: o.isEssential(r)}
	kinds := slices.DeleteFunc([]string{r.reads, r.writes}, func(name string) bool { return !o.has(name) })
	switch {
	case r.name == meter.MedianName && o.bySite != nil:
		e.names = o.bySite
	case o.hasQuickFailures(r):
		e.names = []string{r.successes}
	case o.separates(r, kinds):
		e.names = kinds
	}
	return e
}

// mediansBySite returns the median latencies from each of a few sites, since one median of all sites describes none of them.
// Those of the writes stand for both kinds unless they differ. It returns nil if there are no such sites.
func (o *ordering) mediansBySite() []string {
	of := func(metrics ...string) []string {
		return slices.DeleteFunc(slices.Clone(o.Names), func(name string) bool { return !isAtSite(name, metrics...) })
	}
	const maxSites = 4
	writes := of(WriteMedian)
	switch {
	case len(writes) < 2 || len(writes) > maxSites:
		return nil
	case o.has(ReadMedian) && o.anyPoint(o.mediansDiffer):
		return of(ReadMedian, WriteMedian)
	}
	return writes
}

// isEssential reports whether a metric that leads is shown however little room there is.
func (o *ordering) isEssential(r row) bool {
	isStore := o.Facts&Store != 0
	switch {
	case r.name == meter.RetriedName:
		return o.showsTrouble(r)
	case o.Facts&r.leads&HasDiagram != 0:
		return true
	case o.Facts&Compared != 0 && isStore: // a comparison has a line for each figure, where a sweep has a table
		return r.leads != 0 && r.roles&ofClocks == 0
	case o.NamesMetrics() && !isStore: // the user has chosen
		return false
	case r.name == ByTime:
		return o.Facts&HasFaults != 0 || o.showsTrouble(r)
	}
	return r.roles&essential != 0
}

// hasQuickFailures reports whether failures lower a latency by over a tenth at some point, and raise it at none. A service that
// sheds load would seem to get faster under overload, so the latency of the successes leads instead.
func (o *ordering) hasQuickFailures(r row) bool {
	if !o.has(r.successes) {
		return false
	}
	const margin = 0.9
	wouldHideTimeouts := o.anyPoint(func(p int) bool {
		all, isLowerBound := o.Mean(p, r.name)
		return isLowerBound || o.mean(p, r.successes) < margin*all
	})
	return !wouldHideTimeouts && o.anyPoint(func(p int) bool { return o.mean(p, r.name) < margin*o.mean(p, r.successes) })
}

// separates reports whether the figures of reads and of writes lead in place of the mixed one. kinds has those that exist.
func (o *ordering) separates(r row, kinds []string) bool {
	isLatency := r.successes != ""
	switch {
	case !isLatency && o.Facts&Store != 0: // quorums and leases let one kind fail alone, so a store always has both
		return len(kinds) > 0
	case len(kinds) < 2:
		return false
	case isLatency: // the medians decide for all percentiles, since tails also differ by chance
		return o.anyPoint(o.mediansDiffer)
	}
	const much = 0.05
	return o.anyPoint(func(p int) bool { return math.Abs(o.mean(p, r.reads)-o.mean(p, r.writes)) > much })
}

// mediansDiffer reports whether one kind of operation is much slower than the other at a point. If many of both kinds fail,
// a median only says how often one was retried.
func (o *ordering) mediansDiffer(point int) bool {
	const much, mostSucceed = 1.3, 0.9
	reads := o.mean(point, ReadMedian)
	writes := o.mean(point, WriteMedian)
	oneKindWorks := o.mean(point, meter.ReadsName) > mostSucceed || o.mean(point, meter.WritesName) > mostSucceed
	return oneKindWorks && max(reads, writes) > much*min(reads, writes)
}

func (o *ordering) mean(point int, name string) float64 {
	mean, _ := o.Mean(point, name)
	return mean
}

func (o *ordering) anyPoint(is func(point int) bool) bool {
	for p := range o.Points {
		if is(p) {
			return true
		}
	}
	return false
}

// fewest is the number of figures that even a short list takes from the start, besides the essential ones.
const fewest = 2

// First returns the start of a list that has room for some number of metrics. The essential ones are always there, and take the
// place of any but the first few and those that the user has named. Those that do not change take no room.
func (l List) First(room int) []string {
	isKept := make([]bool, len(l))
	kept := 0
	for i, e := range l {
		isKept[i] = e.isEssential || i < room && (e.isNamed || i < fewest)
		if isKept[i] && !e.isFlat {
			kept += len(e.names)
		}
	}
	var names []string
	for i, e := range l {
		if !isKept[i] && kept < room {
			isKept[i] = true
			kept += len(e.names)
		}
		if isKept[i] {
			names = append(names, e.names...)
		}
	}
	return names
}

// Asked returns the metrics that the user has named, as far as there is room, and the essential ones.
func (l List) Asked(room int) []string {
	isOptional := func(e entry) bool { return !e.isNamed && !e.isEssential }
	return slices.DeleteFunc(slices.Clone(l), isOptional).First(room)
}

// All returns the whole list.
func (l List) All() []string { return l.First(math.MaxInt) }
