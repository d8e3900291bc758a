package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// predictor runs the lightcone command as a user would. It keeps its files in a folder.
type predictor struct{ lightcone, dir string }

// prediction is what lightcone expects, in requests per second and milliseconds.
type prediction struct {
	saturation float64
	rate       float64 // the load at which the latency is predicted
	latency
}

// predict uses nothing but the spans and the worker counts.
func (p predictor) predict(spans []byte, workers string) (prediction, error) {
	traces, scenario := filepath.Join(p.dir, "traces.jsonl"), filepath.Join(p.dir, "shop.yaml")
	if err := os.WriteFile(traces, spans, 0o644); err != nil {
		return prediction{}, err
	}
	report, err := p.command("import", traces, "--out", scenario, "--force", "--workers", workers)
	if err != nil {
		return prediction{}, err
	}
	fmt.Printf("%s\n", report)
	idle, err := p.run(scenario, []string{"capacity"})
	if err != nil {
		return prediction{}, err
	}
	rate := load * idle[0]
	busy, err := p.run(scenario, []string{"latency_p50", "latency_p99"},
		"--set", fmt.Sprintf("clients.workload.rate=%.2f/s", rate), "--set", "duration=10m")
	if err != nil {
		return prediction{}, err
	}
	return prediction{idle[0], rate, latency{busy[0], busy[1]}}, nil
}

// run simulates the scenario, and returns the values of the metrics with the given ids.
func (p predictor) run(scenario string, ids []string, flags ...string) ([]float64, error) {
	out, err := p.command(append([]string{"run", scenario, "--json", "--out", filepath.Join(p.dir, "run")}, flags...)...)
	if err != nil {
		return nil, err
	}
	var result struct {
		Measures []struct {
			ID    string
			Value float64
		}
	}
	if err := json.Unmarshal(out, &result); err != nil {
		return nil, fmt.Errorf("the output of lightcone run: %w", err)
	}
	byID := map[string]float64{}
	for _, m := range result.Measures {
		byID[m.ID] = m.Value
	}
	var values []float64
	for _, id := range ids {
		if byID[id] <= 0 {
			return nil, fmt.Errorf("lightcone run has no value for the metric %s", id)
		}
		values = append(values, byID[id])
	}
	return values, nil
}

// command prints a command line, runs it, and returns its output.
func (p predictor) command(args ...string) ([]byte, error) {
	cmd := exec.Command(p.lightcone, args...)
	cmd.Stderr = os.Stderr
	fmt.Println("$", cmd)
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("lightcone %s: %w\n%s", args[0], err, out)
	}
	return out, nil
}
