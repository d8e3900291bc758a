package simtest

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/harness"
	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/rerun"
)

// attempt is one run and its outcome.
type attempt struct {
	cfg   sim.Config
	res   *sim.Result
	check error      // the result of Options.Check
	log   *rerun.Log // nil unless reruns are compared with it
}

func attemptOf(o *search.Outcome) *attempt { return o.Detail.(*attempt) }

// Traits implements search.System. A sim.Config does not say which of its checks hold in a shorter run, so only faults are
// removed.
func (s *swarm) Traits(search.Trial) search.Traits { return search.Traits{} }

// Run implements search.System.
func (s *swarm) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	cfg := s.configOf(t)
	var log *rerun.Log
	if !t.Edited && t.Seed == s.firstSeed { // state that outlives a run may make only the very first run differ
		log = rerun.NewLog()
		cfg.Observers = append(slices.Clip(cfg.Observers), log)
	}
	if !t.Edited && s.request.Verbose {
		cfg.Observers = append(slices.Clip(cfg.Observers), s.logger(t.Seed))
	}
	a, err := s.attempt(cfg)
	if err != nil {
		return nil, err
	}
	a.log = log
	o := a.outcome()
	o.Faults = t.Faults
	return o, nil
}

func (a *attempt) outcome() *search.Outcome {
	return &search.Outcome{
		Verdict: a.res.Verdict,
		Symptom: a.symptom(),
		Digest:  a.res.Digest,
		Events:  a.res.Events,
		End:     a.res.Now,
		Detail:  a,
	}
}

// variedBy is the settings of a trial: the seed that Options.Vary gets. A fresh seed keeps it, since the faults of one
// configuration may not fit another.
type variedBy uint64

func (variedBy) Count() int                               { return 0 }
func (variedBy) Simpler(search.Trial, int) []search.Trial { return nil }

func trialOf(seed uint64) search.Trial { return search.Trial{Seed: seed, Settings: variedBy(seed)} }

// seedTrial is trialOf in the form that package search takes.
func seedTrial(seed uint64) (search.Trial, error) { return trialOf(seed), nil }

// configOf returns the configuration for a trial.
func (s *swarm) configOf(t search.Trial) sim.Config {
	original := uint64(t.Settings.(variedBy))
	cfg := s.config(original)
	if t.Seed != original {
		cfg.Seed = t.Seed
	}
	if t.Edited {
		cfg.Faults = []sim.Fault{t.Faults}
	}
	return cfg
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
	if e, ok := a.res.Err.(*sim.Error); ok && a.res.Verdict == sim.Panicked {
		what, _, _ := strings.Cut(e.What, "\n")
		return fmt.Sprintf("%v: %s", a.res.Verdict, search.Mask(what))
	}
	return a.res.Verdict.String()
}

// failure describes a failed run, without its faults.
func (a *attempt) failure() string {
	if a.check != nil {
		return fmt.Sprintf("seed %d: check: %v\n%s", a.res.Seed, a.check, where(a.res))
	}
	return report(a.res)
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

// reached reports for each Sometimes property whether it held.
func (a *attempt) reached() map[string]bool {
	held := map[string]bool{}
	for _, p := range a.res.Properties {
		if p.Mode == sim.Sometimes {
			held[p.Name] = held[p.Name] || p.Verdict == sim.Pass
		}
	}
	return held
}

// endless reports whether the run failed only because it has no end time and no event limit of its own.
func (a *attempt) endless() bool {
	return a.res.Verdict == sim.LimitReached && a.cfg.Until == 0 && a.cfg.Limits.Events == mostEvents
}
