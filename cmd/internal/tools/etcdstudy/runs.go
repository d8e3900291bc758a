package main

import (
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"

	"lightcone/models/reliability"
)

// The columns of runs.csv that the study uses.
const (
	byTime     = "availability by time (of the time)"
	byRequests = "availability by requests (of operations)"
	byQuorum   = "downtime by quorum (of the time)"
	byFailover = "downtime by failover (of the time)"
	byRestart  = "downtime by restart and catch-up (of the time)"
)

// setup is one case of a sweep. Its name starts with the number of servers, and any change follows after a comma.
type setup struct {
	name    string
	servers int
	metrics map[string][]float64 // by column, in the order of the seeds
}

// readSetups reads the results of a sweep with one factor. It refuses failed runs, since those end early.
func readSetups(results string) ([]*setup, error) {
	path := filepath.Join(results, "runs.csv")
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(rows) < 2 {
		return nil, fmt.Errorf("%s has no runs", path)
	}
	var setups []*setup
	for _, row := range rows[1:] {
		name := row[0]
		if len(setups) == 0 || setups[len(setups)-1].name != name {
			s := &setup{name: name, metrics: map[string][]float64{}}
			if _, err := fmt.Sscan(name, &s.servers); err != nil {
				return nil, fmt.Errorf("%s: the case %q does not start with the number of servers", path, name)
			}
			setups = append(setups, s)
		}
		metrics := setups[len(setups)-1].metrics
		for i, column := range rows[0] {
			if column == "verdict" && row[i] != "pass" {
				return nil, fmt.Errorf("%s: a run of %q has the verdict %s", path, name, row[i])
			}
			if value, err := strconv.ParseFloat(row[i], 64); err == nil {
				metrics[column] = append(metrics[column], value)
			}
		}
	}
	return setups, nil
}

// pair is one cluster size, in the model and in etcd. The model has more seeds, since its runs are cheap.
type pair struct {
	model, etcd *setup
}

func (s *study) pairs() []pair {
	var pairs []pair
	for _, model := range s.model {
		for _, etcd := range s.etcd {
			if etcd.name == model.name {
				pairs = append(pairs, pair{model: model, etcd: etcd})
			}
		}
	}
	return pairs
}

// onSharedSeeds returns a metric of the model for the seeds that etcd has run too.
func (p pair) onSharedSeeds(column string) []float64 {
	values := p.model.metrics[column]
	return values[:min(len(values), len(p.etcd.metrics[byTime]))]
}

// adjusted estimates etcd's availability as the model's over all seeds, plus the difference on the shared seeds. The
// model is a control variate: it removes the luck of etcd's few fault schedules.
func (p pair) adjusted() reliability.Estimate {
	model := mean(p.model.metrics[byTime])
	gap := mean(differences(p.etcd.metrics[byTime], p.model.metrics[byTime]))
	value := model.Value + gap.Value
	margin := math.Hypot(model.High-model.Value, gap.High-gap.Value)
	return reliability.Estimate{Value: value, Low: value - margin, High: value + margin}
}

func complements(shares []float64) []float64 {
	var rest []float64
	for _, share := range shares {
		rest = append(rest, 1-share)
	}
	return rest
}

// differences subtracts the values of runs that have the same seed, and therefore the same faults.
func differences(a, b []float64) []float64 {
	var d []float64
	for i := range min(len(a), len(b)) {
		d = append(d, a[i]-b[i])
	}
	return d
}

// mean returns the mean over runs, with its 95 % confidence interval.
func mean(values []float64) reliability.Estimate { return reliability.Student(values, 0.95) }
