package main

import (
	"errors"
	"fmt"
	"math"
	"strings"
)

// siteTolerance is the share of a real figure by which the figure of lightcone stress may differ.
const siteTolerance = 0.15

// compareSites prints the figures of real etcd and of lightcone stress, and returns an error if they disagree.
// The report of stress goes into the folder.
func compareSites(path, folder string) error {
	m, err := readSiteMeasurement(path)
	if err != nil {
		return err
	}
	args := m.stressArguments(folder)
	fmt.Printf("lightcone %s\n\n", strings.Join(args, " "))
	p, err := predict(args, m.Lost)
	if err != nil {
		return err
	}
	pairs := m.pairWith(p)
	fmt.Printf("%s\n%s", pairTable(pairs), m.conditions())
	return checkPairs(pairs)
}

// A pair is one figure of real etcd and of the model, in milliseconds.
type pair struct {
	name      string
	samples   int // of the real figure
	measured  float64
	predicted float64
	allowed   float64 // the largest difference that passes
}

// pairWith returns the median writes from each site before the loss, the same after it, and the mean outage.
func (m *siteMeasurement) pairWith(p prediction) []pair {
	var pairs []pair
	for _, s := range m.Sites {
		before, _ := m.writes(s.Name)
		pairs = append(pairs, writePair("write from "+s.Name+", before", before, p.before[s.Name]))
	}
	for _, s := range m.Sites {
		_, after := m.writes(s.Name)
		pairs = append(pairs, writePair("write from "+s.Name+", after", after, p.after[s.Name]))
	}
	return append(pairs, m.outagePair(p))
}

func writePair(name string, latencies []float64, predicted float64) pair {
	measured := median(latencies)
	return pair{
		name:      name,
		samples:   len(latencies),
		measured:  measured,
		predicted: predicted,
		allowed:   siteTolerance * measured,
	}
}

// outagePair also allows two standard errors of the difference. It uses the model's deviation for both samples, so
// that a disturbed measurement cannot widen its own tolerance.
func (m *siteMeasurement) outagePair(p prediction) pair {
	kills := len(m.Losses)
	measured, _ := m.meanOutage()
	standardError := p.outageDeviation * math.Sqrt(1/float64(kills)+1.0/stressSeeds)
	return pair{
		name:      "outage",
		samples:   kills,
		measured:  measured,
		predicted: p.outage,
		allowed:   siteTolerance*measured + 2*standardError,
	}
}

func checkPairs(pairs []pair) error {
	var errs []error
	for _, p := range pairs {
		agrees := math.Abs(p.predicted-p.measured) <= p.allowed // false for NaN
		if !agrees {
			errs = append(errs, fmt.Errorf("%s: stress says %.1f ms, want the real %.1f ms within %.1f ms; if the machine was busy, measure again",
				p.name, p.predicted, p.measured, p.allowed))
		}
	}
	return errors.Join(errs...)
}

// pairTable returns the pairs in Markdown.
func pairTable(pairs []pair) string {
	var b strings.Builder
	b.WriteString("| figure | samples | real etcd (ms) | stress (ms) | difference | allowed |\n")
	b.WriteString("|---|--:|--:|--:|--:|--:|\n")
	for _, p := range pairs {
		difference := 100 * (p.predicted - p.measured) / p.measured
		allowed := 100 * p.allowed / p.measured
		fmt.Fprintf(&b, "| %s | %d | %.1f | %.1f | %+.1f %% | %.0f %% |\n",
			p.name, p.samples, p.measured, p.predicted, difference, allowed)
	}
	return b.String()
}
