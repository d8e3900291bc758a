package hunt

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/search"
	"lightcone/sim"
)

// Shards holds the sums of a hunt whose blocks of seeds have run elsewhere.
type Shards struct {
	Total   *Hunted                     // only its exported fields count
	Further map[uint64][]result.Verdict // by seed: the failures of a run besides its leading one
	Block   uint64                      // the number of seeds in a block, each of which was a hunt of its own
}

// The numbers of a merged hunt's runs that are repeated, to compare their facts.
const (
	repeatedPasses   = 100
	repeatedFailures = 30 // of each identity
)

// Merged returns the result of the hunt from that of its shards, ready for [Hunted.Triage]. It applies Hunt.Known, and repeats
// some of the runs. If the first failure does not repeat, it becomes a failure of [CheckDeterminism].
func (h *Hunt) Merged(ctx context.Context, s Shards) (*Hunted, error) {
	d, err := h.begin()
	if err != nil {
		return nil, err
	}
	d.adopt(s.Total)
	recorded := map[uint64]ran{}
	for _, f := range s.Total.Failures {
		recorded[f.Seed] = ran{seed: f.Seed, verdicts: append([]result.Verdict{f.First}, s.Further[f.Seed]...)}
	}
	// classify counts the failing runs again, unless they are known.
	maps.DeleteFunc(d.Runs, func(v sim.Verdict, _ int) bool { return v >= h.failing() })
	repeated, err := h.repeat(ctx, d, h.worthRepeating(recorded), s.Block)
	if err != nil {
		return nil, err
	}

	seeds := slices.AppendSeq([]uint64{h.First}, maps.Keys(recorded))
	seeds = slices.AppendSeq(seeds, maps.Keys(repeated))
	slices.Sort(seeds)
	for _, seed := range slices.Compact(seeds) {
		r := recorded[seed]
		r.seed = seed
		if again, ok := repeated[seed]; ok && h.repeats(again, r) {
			r = again
		}
		described := d.failures.describe(r)
		if err := d.failures.Match(ctx, described); err != nil {
			return nil, fmt.Errorf("experiments: seed %d: %w", seed, err)
		}
		if _, failed := recorded[seed]; failed {
			d.classify(r, described)
		} else {
			d.failures.Record(described)
		}
	}
	if _, differs := d.Nondeterministic(); !differs && len(d.Failures) > 0 {
		d.checkRepeated(repeated)
	}
	return d, nil
}

func (d *Hunted) adopt(total *Hunted) {
	d.Last = total.Last
	d.Runs = maps.Clone(total.Runs)
	d.Checks = total.Checks
	d.Events = total.Events
	d.VirtualTime = total.VirtualTime
	d.Quiet = total.Quiet
	d.Silent = total.Silent
	d.Distinct = total.Distinct
	d.Shortfalls = total.Shortfalls
}

// repeats reports whether a run has ended as its shard has recorded. The shards of older versions have only one failure of a
// run, which need not be the leading one, and lack its cause.
func (h *Hunt) repeats(again, recorded ran) bool {
	now := symptomsOf(again.verdicts, h.failing())
	if len(recorded.verdicts) == 0 {
		return len(now) == 0
	}
	want := search.Identity(symptomOf(recorded.verdicts[0]).Text)
	return slices.ContainsFunc(now, func(s search.Symptom) bool { return search.Identity(s.Text) == want })
}

// worthRepeating returns the seeds whose facts matter, in order. A run of a guided swarm costs all the earlier ones of its
// block, so only the first with each identity is repeated.
func (h *Hunt) worthRepeating(failed map[uint64]ran) (seeds []uint64) {
	most := repeatedFailures
	if h.guided() {
		most = 1
	}
	counts := map[string]int{}
	for _, seed := range slices.Sorted(maps.Keys(failed)) {
		for _, s := range symptomsOf(failed[seed].verdicts, h.failing()) {
			counts[s.Identity()]++
			if s.Verdict != sim.Nondeterminism && (counts[s.Identity()] <= most || h.Known.Has(s)) {
				seeds = append(seeds, seed)
			}
		}
	}
	if len(failed) > 1 && !h.guided() {
		for i := range min(h.Last-h.First+1, repeatedPasses) {
			if _, has := failed[h.First+i]; !has {
				seeds = append(seeds, h.First+i)
			}
		}
	}
	slices.Sort(seeds)
	return slices.Compact(seeds)
}

// repeat runs some seeds again, each as a part of its block. The result may have further seeds.
func (h *Hunt) repeat(ctx context.Context, d *Hunted, seeds []uint64, block uint64) (map[uint64]ran, error) {
	var trial func(seed uint64) (search.Trial, error)
	var s *sampler
	if h.Swarm {
		space, _ := d.failures.space() // begin has checked it
		s = h.newSampler(space)
		trial = s.independent
	} else {
		trial = func(seed uint64) (search.Trial, error) { return search.Trial{Seed: seed}, nil }
	}
	repeated := map[uint64]ran{}
	if !h.guided() {
		searcher := &search.Search{System: hunting{h.executor(), h}, Workers: h.Workers}
		for tried := range searcher.Listed(seeds, trial)(ctx, len(seeds)) {
			if tried.Err != nil {
				return nil, fmt.Errorf("experiments: seed %d: %w", tried.Seed, tried.Err)
			}
			repeated[tried.Seed] = ranOf(tried)
		}
		return repeated, nil
	}
	for _, seed := range slices.Backward(seeds) { // the last seed of a block brings the others along
		if _, done := repeated[seed]; done {
			continue
		}
		prefix := *h
		prefix.First = seed - (seed-h.First)%block
		prefix.Last = seed
		for r, err := range prefix.swarm(ctx, s, &Novelty{}, &Status{}) {
			if err != nil {
				return nil, fmt.Errorf("experiments: seed %d: %w", r.seed, err)
			}
			repeated[r.seed] = r
		}
	}
	return repeated, nil
}

// checkRepeated disqualifies the first failure if its run has turned out otherwise on this machine.
func (d *Hunted) checkRepeated(repeated map[uint64]ran) {
	first := d.Failures[0]
	again, ok := repeated[first.Seed]
	if !ok || d.failures.runs[first.Seed].repro != nil {
		return
	}
	v := result.Verdict{Name: CheckDeterminism, Verdict: sim.Nondeterminism}
	v.Detail = fmt.Sprintf("seed %d failed %q in its shard, but its run differs here; do all machines have the same program?",
		first.Seed, first.First.Name)
	if again.worst() == sim.Nondeterminism {
		v = again.verdicts[0]
	}
	d.disqualify(v)
}
