package clustertest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"lightcone/internal/host/huntshard"
	"lightcone/internal/search"
	"lightcone/sim"
)

// shardRequest returns the step of a sharded hunt that the command asks for, or nil.
func shardRequest() (*huntshard.Request, error) {
	text := os.Getenv(huntshard.Variable)
	if text == "" {
		return nil, nil
	}
	r := &huntshard.Request{}
	if err := json.Unmarshal([]byte(text), r); err != nil {
		return nil, fmt.Errorf("%s: %w", huntshard.Variable, err)
	}
	return r, nil
}

// runShard performs one step of a sharded hunt.
func (s *suite) runShard(r *huntshard.Request) error {
	s.t.Helper()
	switch {
	case r.Build:
		return s.buildShard(r)
	case r.Record != "":
		return s.record(r)
	}
	verdict, report := s.merge(r.Merge)
	result := huntshard.Result{Test: s.name, Verdict: verdict, Refused: errors.Is(report, errOtherCode)}
	return errors.Join(report, appendLine(r.Merged, result))
}

// buildShard saves the worker, and the identity of all code.
func (s *suite) buildShard(r *huntshard.Request) error {
	binary, err := os.ReadFile(s.binary)
	if err == nil {
		err = os.WriteFile(r.Worker, binary, 0o755)
	}
	if err != nil || r.Built == "" {
		return err
	}
	s.buildPrograms(1)
	return appendLine(r.Built, s.builtCode())
}

var errOtherCode = errors.New("restore the code that was planned, or plan the hunt again in a new directory")

// requireCode returns an error if this machine has other code than the plan or a shard.
func (s *suite) requireCode(recorded []huntshard.Code) error {
	if err := s.checkCode(recorded); err != nil {
		return fmt.Errorf("%w; %w", err, errOtherCode)
	}
	return nil
}

// record runs a range of a hunt's seeds, and appends their tally to a file.
func (s *suite) record(r *huntshard.Request) error {
	if err := s.requireCode(r.Code); err != nil {
		return err
	}
	h := &hunted{Test: s.name, Call: s.call}
	seeds := search.Seeds{First: 1, Skip: r.First - 1, Last: r.Last}
	if err := s.tally(context.Background(), seeds, h, func([]search.Failure) {}); err != nil {
		return err
	}
	h.Code = s.builtCode()
	return appendLine(r.Record, h)
}

// appendLine appends a value to a file, as one line of JSON.
func appendLine(file string, v any) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(f).Encode(v), f.Close())
}

// merge joins this call's tallies in a file, and concludes the hunt.
func (s *suite) merge(file string) (sim.Verdict, error) {
	s.t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		return sim.Undecided, err
	}
	all := &hunted{first: 1}
	for d := json.NewDecoder(bytes.NewReader(data)); d.More() && !all.Stopped; {
		var part hunted
		if err := d.Decode(&part); err != nil {
			return sim.Undecided, fmt.Errorf("%s: %w", file, err)
		}
		if part.Test != s.name || part.Call != s.call {
			continue
		}
		if err := s.requireCode(part.Code); err != nil {
			return sim.Undecided, err
		}
		all.Limits = append(all.Limits, part.Limits...)
		all.Append(&part.Tally)
		all.Stopped = part.Stopped
		if all.Differ == nil {
			all.Differ = part.Differ
		}
	}
	if all.Runs == 0 {
		return sim.Undecided, fmt.Errorf("%s has no runs of this test", file)
	}
	return s.conclude(context.Background(), all)
}
