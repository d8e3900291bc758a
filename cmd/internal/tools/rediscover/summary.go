package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"text/tabwriter"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
)

func (r result) String() string {
	text := r.bug.name
	if r.without != nothing {
		text += " without " + r.without
	}
	text += ": " + r.bad.describe(r.bug.bad)
	if r.fixed != nil {
		text += "\n    " + r.fixed.describe(r.bug.fixed)
	}
	return text
}

func (o outcome) describe(version string) string {
	text := fmt.Sprintf("not found in %.1f CPU s", o.cpu.Seconds())
	if o.found() {
		text = fmt.Sprintf("found in %.1f CPU s at seed %d", o.cpu.Seconds(), o.seed)
	}
	if version != "" {
		text = version + " " + text
	}
	if o.others > 0 {
		text += fmt.Sprintf(", after %d other failures", o.others)
	}
	if o.found() {
		text += fmt.Sprintf(": %.200s", o.failure)
	}
	return text
}

// cost is a geometric mean of CPU seconds. A hunt that gave up counts with its limit, so the mean may be too low.
type cost struct {
	seconds float64
	misses  int
}

func costOf(results []result) (c cost) {
	var seconds []float64
	for _, r := range results {
		seconds = append(seconds, r.bad.cpu.Seconds())
		if !r.bad.found() {
			c.misses++
		}
	}
	c.seconds = stat.GeometricMean(seconds, nil)
	return c
}

func (c cost) String() string {
	if c.misses > 0 {
		return fmt.Sprintf(">%.3g", c.seconds)
	}
	return fmt.Sprintf("%.3g", c.seconds)
}

// summary returns a table of the cost of each bug without each technique, and the ratios to the first column.
func summary(results []result, bugs []*bug, variants []string) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "CPU seconds without\t%s\n", strings.Join(variants, "\t"))
	for _, bug := range bugs {
		fmt.Fprint(w, bug.name)
		ofBug := slices.DeleteFunc(slices.Clone(results), func(r result) bool { return r.bug != bug })
		for _, without := range variants {
			fmt.Fprint(w, "\t", costOf(withVariant(ofBug, without)))
		}
		fmt.Fprintln(w)
	}
	means := "geometric mean"
	misses := "hunts that gave up"
	ratios := "ratio"
	intervals := "95% confidence interval"
	first := withVariant(results, variants[0])
	for _, without := range variants {
		these := withVariant(results, without)
		mean := costOf(these)
		means += fmt.Sprint("\t", mean)
		misses += fmt.Sprintf("\t%d of %d", mean.misses, len(these))
		ratio, low, high := ratioOf(these, first)
		ratios += fmt.Sprintf("\t%.2f", ratio)
		intervals += fmt.Sprintf("\t%.2f to %.2f", low, high)
	}
	fmt.Fprintln(w, means)
	fmt.Fprintln(w, misses)
	fmt.Fprintln(w, ratios)
	if len(first) > 1 {
		fmt.Fprintln(w, intervals)
	}
	w.Flush()
	return text.String()
}

func withVariant(results []result, without string) []result {
	return slices.DeleteFunc(slices.Clone(results), func(r result) bool { return r.without != without })
}

// ratioOf returns the geometric mean of the ratios of the costs in a to those in b, and its 95% confidence interval.
// a[i] and b[i] have the same bug and seeds.
func ratioOf(a, b []result) (ratio, low, high float64) {
	logs := make([]float64, len(a))
	for i := range a {
		logs[i] = math.Log(a[i].bad.cpu.Seconds() / b[i].bad.cpu.Seconds())
	}
	n := float64(len(logs))
	mean, deviation := stat.MeanStdDev(logs, nil)
	margin := distuv.StudentsT{Sigma: 1, Nu: max(n-1, 1)}.Quantile(0.975) * stat.StdErr(deviation, n)
	return math.Exp(mean), math.Exp(mean - margin), math.Exp(mean + margin)
}
