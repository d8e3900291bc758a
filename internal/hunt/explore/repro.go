package explore

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/release"
	"lightcone/internal/release/origin"
	"lightcone/sim"
	search "lightcone/sim/explore"
)

// ReproFormat is the value of the format field in the repro of an exploration.
const ReproFormat = "lightcone steps 1"

// Repro describes a run that an exploration found, in one file. Fields shared with scenario.Repro have the same
// meaning.
type Repro struct {
	Format   string                `json:"format"`
	Version  string                `json:"version"`
	Command  string                `json:"command"`
	Scenario string                `json:"scenario"`
	Source   string                `json:"source"`
	Files    []scenario.Attachment `json:"files,omitempty"`
	Set      []string              `json:"set,omitempty"`
	Settings
	Property string        `json:"property"`
	Digest   string        `json:"digest"`
	Steps    []search.Step `json:"steps"`
}

// repro returns the repro of a failing run.
func (w *World) repro(r *search.Run) *Repro {
	s := w.Scenario
	return &Repro{Format: ReproFormat, Version: scenario.Version, Command: s.Catalog().Program(), Scenario: s.Name, Source: s.Source(),
		Files: s.Files(), Set: s.Set(), Settings: w.Settings, Property: r.Failure.Name, Digest: scenario.Hex(r.Digest), Steps: r.Steps}
}

// IsRepro reports whether a file's format field marks it as the repro of an exploration.
func IsRepro(data []byte) bool {
	var head struct{ Format string }
	return json.Unmarshal(data, &head) == nil && head.Format == ReproFormat
}

// ReadRepro parses a repro. An unknown key is an error.
func ReadRepro(data []byte) (*Repro, error) {
	r, d := &Repro{}, json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(r); err != nil {
		return nil, fmt.Errorf("explore: %w", err)
	}
	if r.Format != ReproFormat || len(r.Digest) != len(scenario.Hex(0)) {
		return nil, fmt.Errorf("explore: format is %.40q and digest %.40q, want %q and 16 hexadecimal digits", r.Format, r.Digest, ReproFormat)
	}
	return r, nil
}

// Replay executes the steps again. The verdict says whether the run matches the recorded one. The run is nil if a step
// is not possible.
func (r *Repro) Replay(c *scenario.Catalog) (*search.Run, result.Verdict, error) {
	v := result.Verdict{Name: "replay", Verdict: sim.Nondeterminism}
	s, err := c.ReadSaved(r.Scenario, r.Source, r.Files, origin.WithDefaults(r.Version, r.Source, r.Set))
	if err != nil {
		if here := c.Program(); r.Command != here {
			err = fmt.Errorf("%w\nthe repro was written by %s, with protocols that %s may lack: use %s replay", err, r.Command, here, r.Command)
		}
		return nil, v, err
	}
	w, err := New(s, r.Settings)
	if err != nil {
		return nil, v, err
	}
	if s.Disk.Latency == nil && release.IsBefore(r.Version, "0.13.0") { // its writes were durable at once
		w.Options.Write = &search.Window{}
	}
	run, err := search.Replay(w.Config, w.Options, r.Steps)
	switch {
	case errors.Is(err, search.ErrDiverged):
		v.Detail = err.Error()
	case err != nil:
		return nil, v, err
	case scenario.Hex(run.Digest) != r.Digest:
		v.Detail = fmt.Sprintf("the digest is %s, want %s", scenario.Hex(run.Digest), r.Digest)
	default:
		v.Verdict, v.Detail = sim.Pass, "the digest matches the recorded one"
	}
	if v.Verdict != sim.Pass && r.Version != scenario.Version {
		v.Verdict = sim.Undecided // a corrected protocol runs differently
		v.Detail += fmt.Sprintf(" (recorded by version %s, this is %s)", r.Version, scenario.Version)
	}
	return run, v, nil
}
