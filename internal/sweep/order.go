package sweep

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/sweep/runs"
)

// order returns the metrics in display order: those that answer the sweep's question, then the client metrics, then the
// protocol's own.
func (w *Swept) order() []int { return runs.InOrder(w.Table, w.first()) }

// first returns the names of the metrics to show first.
func (w *Swept) first() []string {
	all := metrics.Order(w.question(), w.values()).All()
	return slices.Concat(w.names(w.leading()), all, result.ClientsSee)
}

// The numbers of metrics that a report describes in sentences.
const (
	mostImportant = 6
	maxSuggested  = 3 // if a setting is varied, and the scenario names no metric
)

// important returns the few metrics that answer the sweep's question, the most important first.
func (w *Swept) important() []int { return w.start(mostImportant) }

// leading returns as many of the important metrics as fit on a screen.
func (w *Swept) leading() []int { return w.start(w.maxLeading()) }

// start returns the start of the metrics that lead, given the room for them.
func (w *Swept) start(room int) []int {
	q := w.question()
	list := metrics.Order(q, w.values())
	switch {
	case q.NamesMetrics():
		return w.find(list.Asked(room))
	case q.Varied != nil:
		room = min(room, maxSuggested)
	}
	return w.find(list.First(room))
}

// question returns what the sweep asks, at any of its first points.
func (w *Swept) question() metrics.Question {
	s := w.Sweep.Scenario
	q := s.Question()
	for point := 0; len(s.Vary) > 0 && point < min(len(w.Table.Points), maxAsked); point++ {
		if at, err := w.Sweep.cache.get(w.Sweep, point); err == nil {
			atPoint := at.Question()
			q.Facts |= atPoint.Facts
			q.Own = slices.Concat(q.Own, atPoint.Own)
			q.OnlyOwn = q.OnlyOwn && atPoint.OnlyOwn
		}
	}
	if w.Sweep.Study != nil { // the records do not say which metrics are those of the study
		q.OnlyOwn = false
	}
	for _, g := range w.goals {
		q.Goals = append(q.Goals, w.Table.Measures[g.metric].Name)
	}
	var expected []string
	for _, e := range w.Expectations {
		expected = append(expected, e.Measure)
	}
	q.Asked = append(slices.Compact(expected), q.Asked...)
	if !q.NamesMetrics() { // as in a single run, the metrics that a study predicts are its question
		q.Own = slices.Concat(w.predicted, q.Own)
	}
	switch {
	case w.Sweep.isComparison():
		q.Facts |= metrics.Compared
		if q.Facts&metrics.HasFaults != 0 {
			q.Facts |= metrics.ComparedUnderFault
		}
	case len(w.Table.Points) > 1:
		q.Varied = []string{}
		for _, f := range s.Vary {
			for _, set := range f.Paths() {
				q.Varied = append(q.Varied, set.Path)
			}
		}
	}
	return q
}

// notePredicted adds the predicted metrics of a run to those of the sweep.
func (w *Swept) notePredicted(values []recordValue) {
	for _, v := range values {
		if v.Predicted && !slices.Contains(w.predicted, v.Name) {
			w.predicted = append(w.predicted, v.Name)
		}
	}
}

// values returns the results in the form that package metrics takes.
func (w *Swept) values() metrics.Values {
	t := w.Table
	v := metrics.Values{Points: len(t.Points)}
	columns := map[string]int{}
	for m, metric := range t.Measures {
		measured := w.pointsWhere(func(p int) bool { return len(t.Values(p, m)) > 0 })
		if len(measured) == 0 {
			continue
		}
		v.Names = append(v.Names, metric.Name)
		columns[metric.Name] = m
		if len(measured) < len(t.Points) {
			v.Partial = append(v.Partial, metric.Name)
		}
	}
	v.Mean = func(point int, name string) (float64, bool) {
		m, found := columns[name]
		if !found {
			return math.NaN(), false
		}
		e := t.Estimate(point, m, runs.Mean, runs.Confidence)
		return e.Value, e.Above
	}
	v.Changes = func(name string) bool {
		first := t.Values(0, columns[name])
		return len(w.pointsWhere(func(p int) bool { return !slices.Equal(t.Values(p, columns[name]), first) })) > 0
	}
	return v
}

// maxLeading returns the number of metrics whose sentences fit on a screen. Each varied setting takes a sentence.
func (w *Swept) maxLeading() int {
	varied := 0
	for _, f := range w.Table.Factors {
		if len(f.Levels) > 1 {
			varied++
		}
	}
	switch varied {
	case 0, 1:
		return mostImportant
	case 2:
		return 3
	}
	return 2
}

// find returns the metrics that the ids or names refer to, each once. It skips those that the runs do not have.
func (w *Swept) find(refs []string) []int {
	var found []int
	isFound := map[int]bool{}
	for _, ref := range refs {
		if m, err := w.Table.Measure(ref); err == nil && !isFound[m] {
			isFound[m] = true
			found = append(found, m)
		}
	}
	return found
}

func (w *Swept) names(list []int) []string {
	var names []string
	for _, m := range list {
		names = append(names, w.Table.Measures[m].Name)
	}
	return names
}

// arrange sorts the metrics of each point, and the differences, into display order.
func (w *Swept) arrange(s *Summary) {
	compare := runs.ByRank(w.first())
	for i := range s.Points {
		slices.SortStableFunc(s.Points[i].Measures, func(a, b runs.SummaryMeasure) int { return compare(a.Name, b.Name) })
	}
	slices.SortStableFunc(s.Differences, func(a, b SummaryDifference) int { return compare(a.Measure, b.Measure) })
}

// measured returns the metrics of exactly the given names that have a value in some run.
func (w *Swept) measured(names []string) []int {
	var found []int
	for _, name := range names {
		m := slices.IndexFunc(w.Table.Measures, func(m runs.Measure) bool { return m.Name == name })
		if m >= 0 && slices.ContainsFunc(w.Table.Rows, func(r runs.Row) bool { return !math.IsNaN(r.Values[m]) }) {
			found = append(found, m)
		}
	}
	return found
}
