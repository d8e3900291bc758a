package runs

// TypedColumn is a column for a typed file format. Exactly one of its functions is set, and returns a run's value.
type TypedColumn struct {
	Name   string
	Text   func(*Row) string
	Count  func(*Row) uint64
	Number func(*Row) float64
	Gaps   bool // values may be missing, which is given as NaN or ""
	Few    bool // the column has few distinct strings
}

// TypedColumns returns the columns of WriteCSV, in their order.
func (t *Table) TypedColumns() []TypedColumn {
	var list []TypedColumn
	valued := t.valued()
	for i := range t.Factors {
		f := &t.Factors[i]
		if !f.Numeric || valued[i] {
			list = append(list, TypedColumn{Few: true, Text: func(r *Row) string { return f.Levels[t.Points[r.Point][i]].Label }})
		}
		if f.Numeric {
			list = append(list, TypedColumn{Number: func(r *Row) float64 { return f.Levels[t.Points[r.Point][i]].Value }})
		}
	}
	list = append(list, // in the same order as fixed
		TypedColumn{Count: func(r *Row) uint64 { return r.Seed }},
		TypedColumn{Text: func(r *Row) string { return r.Verdict }, Few: true},
		TypedColumn{Text: func(r *Row) string { return r.Failed }, Few: true, Gaps: true},
		TypedColumn{Text: func(r *Row) string { return r.Digest }},
		TypedColumn{Count: func(r *Row) uint64 { return r.Events }},
		TypedColumn{Number: func(r *Row) float64 { return r.VirtualTime }},
	)
	for m := range t.Measures {
		list = append(list, TypedColumn{Number: func(r *Row) float64 { return r.Values[m] }, Gaps: true})
	}
	for _, m := range t.ratios() {
		list = append(list, TypedColumn{Number: func(r *Row) float64 { return r.Parts[m] }, Gaps: true},
			TypedColumn{Number: func(r *Row) float64 { return r.Wholes[m] }, Gaps: true})
	}
	for _, m := range t.boundedMetrics() {
		list = append(list, TypedColumn{Number: func(r *Row) float64 { return r.boundMark(m) }})
	}
	for i, name := range t.headers() {
		list[i].Name = name
	}
	return list
}
