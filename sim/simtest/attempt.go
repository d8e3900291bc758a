package simtest

import (
	"fmt"
	"iter"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"

	"lightcone/sim"
	"lightcone/sim/internal/harness"
	"lightcone/sim/rerun"
)

// attempt is one run and its outcome.
type attempt struct {
	cfg   sim.Config
	res   *sim.Result
	check error // the result of Options.Check
	wrong error // set if the configuration was invalid and nothing ran
	rerun error // set if a rerun differed
}

// attempts runs the seeds and yields their outcomes in seed order.
func (s *swarm) attempts(seeds []uint64) iter.Seq2[uint64, *attempt] {
	return func(yield func(uint64, *attempt) bool) {
		var ahead []chan *attempt // one per seed, if they run in parallel
		if s.options.Parallel && !s.request.Verbose {
			var next atomic.Int64
			ahead = s.inParallel(seeds, &next)
			defer next.Store(int64(len(seeds)))
		}
		for i, seed := range seeds {
			var a *attempt
			if ahead != nil {
				a = <-ahead[i]
			} else {
				a = s.plain(i, seed)
			}
			if !yield(seed, a) {
				return
			}
		}
	}
}

// inParallel runs the seeds on all cores. next holds the index of the next seed to start.
func (s *swarm) inParallel(seeds []uint64, next *atomic.Int64) []chan *attempt {
	done := make([]chan *attempt, len(seeds))
	for i := range done {
		done[i] = make(chan *attempt, 1)
	}
	for range min(runtime.GOMAXPROCS(0), len(seeds)) {
		go func() {
			for i := next.Add(1) - 1; i < int64(len(seeds)); i = next.Add(1) - 1 {
				done[i] <- s.plain(int(i), seeds[i])
			}
		}()
	}
	return done
}

// plain runs the test's n-th seed. It repeats the run if the run fails or is one of those sampled for the determinism
// check.
func (s *swarm) plain(n int, seed uint64) *attempt {
	cfg := s.config(seed)
	var log *rerun.Log
	if n == 0 { // state that outlives a run may make only the very first run differ
		log = rerun.NewLog()
		cfg.Observers = append(slices.Clip(cfg.Observers), log)
	}
	if s.request.Verbose {
		cfg.Observers = append(cfg.Observers[:len(cfg.Observers):len(cfg.Observers)], s.logger(seed))
	}
	a, err := s.attempt(cfg)
	if err != nil {
		return &attempt{wrong: err}
	}
	a.rerun = s.verify(n, a, log)
	return a
}

// config returns the configuration for a seed.
func (s *swarm) config(seed uint64) sim.Config {
	cfg := s.cfg
	cfg.Seed, cfg.Strict, cfg.Replay = seed, !s.options.Lenient, harness.ReplayLine(s.t, seed)
	if s.options.Vary != nil {
		s.options.Vary(seed, &cfg)
	}
	if cfg.Until == 0 && cfg.Limits.Events == 0 {
		cfg.Limits.Events = mostEvents
	}
	return cfg
}

// attempt runs cfg. It returns an error only if cfg is invalid.
func (s *swarm) attempt(cfg sim.Config) (*attempt, error) {
	w, err := sim.New(cfg)
	if err != nil {
		return nil, err
	}
	a := &attempt{cfg: cfg, res: w.Run()}
	if !a.res.Failed() && s.options.Check != nil {
		a.check = s.options.Check(w.View(), a.res)
	}
	return a, nil
}

// symptom returns a key that is equal for runs that fail in the same way, or "" if the run passed.
func (a *attempt) symptom() string {
	switch {
	case a.check != nil:
		return "check"
	case !a.res.Failed():
		return ""
	}
	for _, p := range a.res.Properties {
		if p.Verdict == a.res.Verdict {
			return fmt.Sprintf("%v of %s", p.Verdict, p.Name)
		}
	}
	return a.res.Verdict.String()
}

// failure describes a failed run, without its faults. It returns nil if the run passed.
func (a *attempt) failure() error {
	switch {
	case a.res.Failed():
		return report(a.res)
	case a.check != nil:
		return fmt.Errorf("seed %d: check: %w\n    %s", a.res.Seed, a.check, where(a.res))
	}
	return nil
}

// headline describes the failure of a run in one line.
func (a *attempt) headline() string {
	said := a.symptom()
	if a.check != nil {
		said = a.check.Error()
	} else if i := slices.IndexFunc(a.res.Properties, func(p sim.PropertyResult) bool { return p.Verdict == a.res.Verdict }); i >= 0 {
		said = fmt.Sprint(a.res.Properties[i].Detail)
	}
	line, _, _ := strings.Cut(said, "\n")
	return line
}
