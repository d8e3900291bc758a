package dist

import (
	"fmt"
	"math"
	"strings"
)

// histogram reads histogram(BOUND: COUNT, ..., inf: COUNT, mean=VALUE), where the last two are optional.
func (p *parser) histogram(name token, u Unit) (node, error) {
	var buckets []Bucket
	var read []argument
	more := true
	for more && (len(buckets) == 0 || p.tok.text != "mean") {
		bound, count, err := p.bucket(u)
		if err != nil {
			return node{}, err
		}
		bound.name, count.name = fmt.Sprintf("buckets[%d].Bound", len(buckets)), fmt.Sprintf("buckets[%d].Count", len(buckets))
		buckets, read = append(buckets, Bucket{bound.value, count.value}), append(read, bound, count)
		if more, err = p.more(); err != nil {
			return node{}, err
		}
	}
	h, invalid := NewHistogram(buckets)
	if more {
		mean, err := p.arguments([]param{{"mean", inUnit}}, u)
		if err != nil {
			return node{}, err
		}
		if read = append(read, mean...); invalid == nil {
			h, invalid = h.WithMean(mean[0].value)
		}
	}
	p.report(invalid, name, read)
	return node{distribution: h, token: name, depth: 1}, nil
}

// bucket reads BOUND: COUNT.
func (p *parser) bucket(u Unit) (bound, count argument, err error) {
	if p.is("+") {
		p.advance()
	}
	if strings.EqualFold(p.tok.text, "inf") {
		bound = argument{text: p.tok.text, offset: p.tok.offset, value: math.Inf(1)}
		p.advance()
	} else {
		bound, err = p.value(param{kind: inUnit}, u)
	}
	if err == nil {
		err = p.expect(":")
	}
	if err == nil {
		count, err = p.value(param{kind: plain}, u)
	}
	return bound, count, err
}

func appendHistogram(b []byte, h Histogram, u Unit) []byte {
	b = append(b, "histogram("...)
	for i, bucket := range h.buckets {
		if b = separate(b, i); math.IsInf(bucket.Bound, 1) {
			b = append(b, "inf"...)
		} else {
			b = appendValue(b, bucket.Bound, u)
		}
		b = appendShifted(append(b, ": "...), bucket.Count, 0)
	}
	if h.fitted {
		b = appendValue(append(b, ", mean="...), h.mean, u)
	}
	return append(b, ')')
}
