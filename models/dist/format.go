package dist

import "strconv"

// Format returns d in the text form that [Parse] reads, with the suffixes of unit u. Parse(Format(d, u), u) returns a
// distribution with the same samples. A distribution from another package is written with its String method.
func Format(d Dist, u Unit) string { return string(appendDistribution(nil, d, u)) }

func appendDistribution(b []byte, d Dist, u Unit) []byte {
	switch d := d.(type) {
	case nil:
		return append(b, "nil"...)
	case Constant:
		return appendValue(b, d.Value, u)
	case Shifted:
		return appendShift(appendDistribution(b, d.Of, u), d.By, u)
	case Scaled:
		return appendScaled(b, d, u)
	case Truncated:
		b = appendDistribution(append(b, "truncated("...), d.Of, u)
		b = appendValue(append(b, ", lo="...), d.Lo, u)
		b = appendValue(append(b, ", hi="...), d.Hi, u)
		return append(b, ')')
	case Mixture:
		b = append(b, "mixture("...)
		for i, p := range d.Parts {
			b = appendValue(separate(b, i), p.Weight, Numbers)
			b = appendDistribution(append(b, ": "...), p.Of, u)
		}
		return append(b, ')')
	case Quantiles:
		b = append(b, "quantiles("...)
		for i, at := range d.percentiles() {
			b = append(append(separate(b, i), at.name()...), '=')
			b = appendValue(b, at.Value, u)
		}
		return append(b, ')')
	case Histogram:
		return appendHistogram(b, d, u)
	case Empirical:
		b = append(b, "empirical("...)
		for i, x := range d.values {
			b = appendValue(separate(b, i), x, u)
		}
		return append(b, ')')
	}
	if name, values, ok := parameters(d); ok {
		return appendSimple(b, name, values, u)
	}
	return append(b, d.String()...)
}

func separate(b []byte, i int) []byte {
	if i == 0 {
		return b
	}
	return append(b, ", "...)
}

// appendSimple appends the text of a distribution with the given name and parameters. A distribution of counts has no
// unit of its own, so if u has units it is written as a multiple of the base unit, as in "1ns * poisson(...)".
func appendSimple(b []byte, name string, values []float64, u Unit) []byte {
	f, _ := formOf(name)
	if f.counts && u != Numbers {
		b = append(appendValue(b, 1, u), " * "...)
		u = Numbers
	}
	b = append(append(b, name...), '(')
	for i, p := range f.params {
		b = append(append(separate(b, i), p.name...), '=')
		switch p.kind {
		case inUnit:
			b = appendValue(b, values[i], u)
		case plain:
			b = appendValue(b, values[i], Numbers)
		case whole:
			b = strconv.AppendFloat(b, values[i], 'f', -1, 64)
		}
	}
	return append(b, ')')
}

func appendShift(b []byte, by float64, u Unit) []byte {
	if by < 0 {
		return appendValue(append(b, " - "...), -by, u)
	}
	return appendValue(append(b, " + "...), by, u)
}

// appendScaled appends the text of s as "factor * distribution". The unit goes on the factor if the distribution is one
// of counts, and on the distribution otherwise.
func appendScaled(b []byte, s Scaled, u Unit) []byte {
	if isCount(s.Of) {
		b = append(appendValue(b, s.By, u), " * "...)
		return appendDistribution(b, s.Of, Numbers)
	}
	b = append(appendValue(b, s.By, Numbers), " * "...)
	if _, ok := s.Of.(Shifted); ok {
		return append(appendDistribution(append(b, '('), s.Of, u), ')')
	}
	return appendDistribution(b, s.Of, u)
}
