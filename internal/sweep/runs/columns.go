package runs

import "strings"

// header returns the column name used in files, such as "latency (ms)". A name that ends in a parenthesis and has no
// unit gets an empty pair, so that the last pair always holds the unit.
func header(name, unit string) string {
	if unit == "" && !strings.HasSuffix(name, ")") {
		return name
	}
	return name + " (" + unit + ")"
}

// valueHeader returns the name of the value column of a numeric factor whose labels are not plain numbers.
func (f *Factor) valueHeader() string {
	if f.Unit == "" {
		return f.Name + " (number)"
	}
	return header(f.Name, f.Unit)
}

// valued reports, for each varied parameter, whether files need a numeric column for it in addition to its label
// column, as they do for labels such as 150ms.
func (t *Table) valued() []bool {
	list := make([]bool, len(t.Factors))
	for i := range t.Factors {
		list[i] = t.Factors[i].Numeric && !t.Factors[i].plainNumbers()
	}
	return list
}

// headers returns the column names used in files.
func (t *Table) headers() []string {
	var hs []string
	valued := t.valued()
	for i := range t.Factors {
		hs = append(hs, t.Factors[i].Name)
		if valued[i] {
			hs = append(hs, t.Factors[i].valueHeader())
		}
	}
	hs = append(hs, fixed...)
	for _, m := range t.Measures {
		hs = append(hs, header(m.Name, m.Unit))
	}
	for _, m := range t.ratios() {
		h := header(t.Measures[m].Name, t.Measures[m].Unit)
		hs = append(hs, h+partSuffix, h+wholeSuffix)
	}
	for _, m := range t.boundedMetrics() {
		hs = append(hs, header(t.Measures[m].Name, t.Measures[m].Unit)+boundSuffix)
	}
	return hs
}

// fixed lists the columns that every results file has, between the varied parameters and the metrics.
var fixed = []string{"seed", "verdict", "failed", "digest", "events", "virtual_time_s"}

// plainNumbers reports whether a numeric factor's labels are just its values. If they are not, files have separate
// columns for labels and values.
func (f *Factor) plainNumbers() bool {
	if !f.Numeric || f.Unit != "" {
		return false
	}
	for _, l := range f.Levels {
		if v, ok := parseFloat(l.Label); !ok || v != l.Value {
			return false
		}
	}
	return true
}
