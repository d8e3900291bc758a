package runs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/mismatch"
	"lightcone/internal/text/prose"
	"lightcone/models/dist"
)

// Factor returns the index of a factor. name is its full path, or the last element of the path if that is unambiguous.
func (t *Table) Factor(name string) (int, error) {
	i, err := lookup("factor", name, factorNames(t.Factors))
	if err != nil {
		return 0, fmt.Errorf("table: %w", err)
	}
	return i, nil
}

// Measure returns the index of a metric. name may include the unit in parentheses.
func (t *Table) Measure(name string) (int, error) {
	if t.index != nil {
		if i, ok := t.index.byName[name]; ok {
			return i, nil
		}
	}
	i, err := lookup("measure", name, measureNames(t.Measures))
	if err != nil {
		return 0, fmt.Errorf("table: %w", err)
	}
	return i, nil
}

// names lists the names of one column, starting with the full name.
type names []string

func factorNames(fs []Factor) []names {
	var list []names
	for _, f := range fs {
		list = append(list, names{f.Name, f.Name[strings.LastIndexByte(f.Name, '.')+1:]})
	}
	return list
}

func measureNames(ms []Measure) []names {
	var list []names
	for _, m := range ms {
		column := names{m.Name, header(m.Name, m.Unit), MetricLabel(m.Name), header(MetricLabel(m.Name), m.Unit), MetricID(m.Name), longMetricID(m.Name)}
		if former := formerMetricLabel(m.Name); former != MetricLabel(m.Name) {
			column = append(column, former, header(former, m.Unit))
		}
		list = append(list, column)
	}
	return list
}

// lookup returns the first column whose full name matches, or else the only column with another name that matches. It
// tries an exact match before a case-insensitive one.
func lookup(what, name string, columns []names) (int, error) {
	if name == "" {
		return 0, mismatch.Got("the name is missing").Want("%s", wanted(name, columns))
	}
	same := []func(a, b string) bool{func(a, b string) bool { return a == b }, strings.EqualFold}
	for _, equal := range same {
		var found []int
		for i, c := range columns {
			if equal(c[0], name) {
				return i, nil
			}
			if slices.ContainsFunc(c[1:], func(other string) bool { return equal(other, name) }) {
				found = append(found, i)
			}
		}
		if len(found) == 1 {
			return found[0], nil
		}
		if len(found) > 1 {
			return 0, mismatch.Got("%s is %q", what, name).Want("one of %s, since they all have that name", list(columns, found))
		}
	}
	return 0, mismatch.Got("%s is %q", what, name).Want("%s", wanted(name, columns))
}

func wanted(name string, columns []names) string {
	var full, every []string
	var all []int
	for i, c := range columns {
		full, every, all = append(full, MetricLabel(c[0])), append(every, c...), append(all, i)
	}
	switch len(full) {
	case 0:
		return "none: there is none"
	case 1:
		return full[0]
	}
	text := "one of " + list(columns, all)
	if near := dist.Nearest(name, every); near != "" {
		text += "; nearest is " + near
	}
	return text
}

// maxListedNames is the maximum number of names that an error lists.
const maxListedNames = 24

func list(columns []names, which []int) string {
	labels := prose.Strings(which, func(i int) string { return MetricLabel(columns[i][0]) })
	return strings.Join(prose.Truncated(labels, maxListedNames), "; ")
}

// InOrder returns the indexes of a table's metrics: those named in first, in that order, and then the rest in table
// order.
func InOrder(t *Table, first []string) []int {
	list := make([]int, len(t.Measures))
	for m := range list {
		list[m] = m
	}
	compare := ByRank(first)
	slices.SortStableFunc(list, func(a, b int) int { return compare(t.Measures[a].Name, t.Measures[b].Name) })
	return list
}

// ByRank returns a comparison of names that puts some first, in their order.
func ByRank(first []string) func(a, b string) int {
	ranks := make(map[string]int, len(first)) // they are negative, so that all other names come last
	for i, name := range slices.Backward(first) {
		ranks[name] = i - len(first)
	}
	return func(a, b string) int { return cmp.Compare(ranks[a], ranks[b]) }
}
