package sweep

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/sweep/runs"
)

// trialStudy is a study that makes many runs of its own for each run of its scenario, as studies.Trials does. A sweep
// pays for those trials only if it names one of their metrics.
type trialStudy interface {
	scenario.Study
	Metrics(p *scenario.Plan, needsTrials func(have []string) bool) (*scenario.Analysis, error)
}

// onDemand adapts a trialStudy to a sweep.
type onDemand struct {
	trialStudy
	named []string // the metrics that the sweep refers to
}

// Analyse returns the analysis for one run of a sweep. A point that the study does not support still has the metrics
// of its protocol, and [Sweep.unsupportedPoint] explains why it lacks the others.
func (d onDemand) Analyse(p *scenario.Plan) (*scenario.Analysis, error) {
	analysis, err := d.Metrics(p, d.lacksNamed)
	if err != nil {
		return &scenario.Analysis{}, nil
	}
	return analysis, nil
}

func (d onDemand) lacksNamed(have []string) bool {
	for _, ref := range d.named {
		if !slices.ContainsFunc(have, func(name string) bool { return runs.RefersTo(ref, name) }) {
			return true
		}
	}
	return false
}

// unsupportedPoint returns an error for the first point that the sweep's trialStudy cannot measure, if there is one.
func (s *Sweep) unsupportedPoint() error {
	if _, ok := s.Study.(trialStudy); !ok {
		return nil
	}
	for i := range min(s.size(), checkedPoints) {
		at, err := s.cache.get(s, i)
		if err == nil {
			err = at.Unsupported(s.Study, s.Seeds().First)
		}
		if err == nil {
			continue
		}
		where := ""
		if label := s.Point(i).Label; label != "" {
			where = " at " + label
		}
		return fmt.Errorf("study %s adds no metrics%s: %w", s.Study.Name(), where, err)
	}
	return nil
}

// trialNotes says why the sweep may lack metrics that a single run has.
func (s *Sweep) trialNotes() []caveats.Note {
	if err := s.unsupportedPoint(); err != nil {
		return caveats.All(caveats.Ordinary, "The "+strings.ReplaceAll(err.Error(), "\n", "; ")+".")
	}
	if _, ok := s.Study.(trialStudy); ok && s.Scenario.Measure == nil {
		return caveats.All(caveats.Routine, "Metrics that need a study's own trials are measured only if you name them with --metric; run --verbose lists their ids.")
	}
	return nil
}
