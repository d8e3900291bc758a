package clustertest

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search/pool"

	"lightcone/internal/text/prose"
)

// This file finds the file-system models under which a failure happens.

const (
	strongerTries  = 8  // runs under each stronger model, in one pass of minimizing
	maxReruns      = 50 // under each model, for a report
	enoughFailures = 3  // end the reruns under a model early
)

// spellOutDisk puts the disk that a run had into its job, so that minimizing can change the disk and a repro records it.
func (j *job) spellOutDisk(o *outcome) {
	j.FullDiskErrors = o.Disk.FullDiskErrors
	if o.PowerFailed || j.Swarm && o.Disk.FileSystem != Ordered {
		j.FileSystem = o.Disk.FileSystem
	}
}

// stronger returns variations with a stronger model than the one that v sets, the strongest first. Each model comes
// with several seeds, because a crash under it may happen to lose something else.
func (v diskVariation) stronger() []diskVariation {
	if v.FileSystem == "" {
		return nil
	}
	var list []diskVariation
	for _, model := range fileSystems[:v.FileSystem.model()] {
		for i := range uint64(strongerTries) {
			list = append(list, diskVariation{model, v.FullDiskErrors, v.DiskSeed + i})
		}
	}
	return list
}

// weaknesses describes how the disk of a run is weaker than the default.
func (v diskVariation) weaknesses() []string {
	var list []string
	if v.FileSystem.model() > Ordered.model() {
		list = append(list, fmt.Sprintf("Cluster.FileSystem=%q", v.FileSystem))
	}
	if v.FullDiskErrors {
		list = append(list, "the I/O errors of a full disk")
	}
	return list
}

// modelResult counts the reruns of a failure under one model.
type modelResult struct {
	model    FileSystem
	original bool // the reported run has this model
	reruns   int
	failures int // with the same symptom
}

// modelResults has a result for each model, the strongest first.
type modelResults []modelResult

// tryModels reruns a failure under each model, with the same faults and new random losses. It returns nil if the context
// is canceled.
func (s *suite) tryModels(ctx context.Context, f *finding) modelResults {
	try := func(model FileSystem) modelResult {
		r := modelResult{model: model, original: model == f.outcome.Disk.FileSystem}
		j := f.job
		j.FileSystem = model
		j.ListChoices = false
		for r.reruns < maxReruns && r.failures < enoughFailures && ctx.Err() == nil {
			j.DiskSeed++
			r.reruns++
			if s.launch(ctx, j).symptom() == f.outcome.symptom() {
				r.failures++
			}
		}
		return r
	}
	results := slices.Collect(pool.InOrder(0, slices.Values(fileSystems), try))
	if ctx.Err() != nil {
		return nil
	}
	return results
}

// describe returns a line with the conclusion about a failed run, and a line with the counts.
func (results modelResults) describe(o *outcome) string {
	var fails, possible, notSeen, counts []string
	for _, r := range results {
		name := string(r.model)
		switch {
		case r.original || r.failures > 0:
			fails = append(fails, name)
		case fails != nil: // a weaker model allows everything that a stronger one does
			possible = append(possible, name)
		default:
			notSeen = append(notSeen, name)
		}
		counts = append(counts, fmt.Sprintf("%s %d of %d", name, r.failures, r.reruns))
	}
	text := "File systems: fails under " + prose.And(fails)
	if o.FailedSyncs > 0 {
		text += ", with " + prose.Count(o.FailedSyncs, "failed sync")
	}
	if possible != nil {
		text += "; also possible under " + prose.And(possible)
	}
	if notSeen != nil {
		text += fmt.Sprintf("; not seen in %d reruns under %s, which is no proof", maxReruns, prose.And(notSeen))
	}
	return text + "\n  Failing reruns with the same faults and new random losses: " + strings.Join(counts, ", ")
}
