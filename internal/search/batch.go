package search

import (
	"iter"

	"lightcone/internal/search/pool"
)

// A worker gets several cheap seeds at once. That saves a switch between goroutines for each. It also lets the workers get
// further ahead of a long run, since the pool limits the jobs that wait for an earlier one.
const (
	batchEvents = 16_000 // the intended cost of a batch
	maxBatch    = 64
	batchRamp   = 64 // a batch has one seed for so many finished runs, so that a short search still spreads over all workers
)

// batch is the result of consecutive seeds.
type batch struct {
	tried []Tried
	rest  []uint64 // the seeds after a run that did not pass, whose report must not wait for them
}

// batchSizer chooses the size of batches from the runs so far.
type batchSizer struct {
	runs, cost uint64
	hasFailure bool
}

func (b *batchSizer) size() int {
	if b.hasFailure || b.cost == 0 {
		return 1
	}
	return int(max(1, min(batchEvents*b.runs/b.cost, b.runs/batchRamp, maxBatch)))
}

// split groups seeds into batches.
func (b *batchSizer) split(seeds iter.Seq[uint64]) iter.Seq[[]uint64] {
	return func(yield func([]uint64) bool) {
		var next []uint64
		for seed := range seeds {
			next = append(next, seed)
			if len(next) < b.size() {
				continue
			}
			if !yield(next) {
				return
			}
			next = nil
		}
		if next != nil {
			yield(next)
		}
	}
}

func (r *Tried) passed() bool { return r.Err == nil && r.Mismatch == nil && r.Outcome.Symptom == "" }

// tryBatch runs seeds until one does not pass.
func tryBatch(seeds []uint64, try func(uint64) Tried) batch {
	tried := make([]Tried, 0, len(seeds))
	for i, seed := range seeds {
		tried = append(tried, try(seed))
		if !tried[i].passed() {
			break
		}
	}
	return batch{tried, seeds[len(tried):]}
}

// inBatches is like pool.InOrder for seeds.
func (s *Search) inBatches(seeds iter.Seq[uint64], try func(uint64) Tried) iter.Seq[Tried] {
	if pool.Size(s.Workers) == 1 { // no seed may start before the previous result has been used
		return pool.InOrder(1, seeds, try)
	}
	return func(yield func(Tried) bool) {
		var sizer batchSizer
		deliver := func(r Tried) bool {
			if r.passed() {
				sizer.runs++
				sizer.cost += s.cost(r.Run)
			} else {
				sizer.hasFailure = true
			}
			return yield(r)
		}
		for b := range pool.InOrder(s.Workers, sizer.split(seeds), func(seeds []uint64) batch { return tryBatch(seeds, try) }) {
			for _, r := range b.tried {
				if !deliver(r) {
					return
				}
			}
			for _, seed := range b.rest {
				if !deliver(try(seed)) {
					return
				}
			}
		}
	}
}
