package explore

import (
	"fmt"
	"strings"

	"lightcone/sim"
)

// Result is what a search came to.
type Result struct {
	Counts
	Verdict    sim.Verdict // sim.Pass only if the search was exhaustive
	Exhaustive bool        // nothing is left to try, but for what is Fixed
	Bound      Bound       // what stopped the search; "" if no bound did
	Pasts      *Counts     // of the second search, for properties with memory; nil if there was none
	Forked     bool        // false: worlds were replayed
	Claims     []Claim     // the properties, then the judges
	Fixed      []string    // what the search did not vary, in words
	Failure    *Failure    // nil if nothing fell
	Run        *Run        // a shortest run to the Failure; nil if there is none that repeats
}

// Counts say how far a search came.
type Counts struct {
	States int `json:"states"` // each once
	Visits int `json:"visits"` // a state again for times, or a rest of the budget, that no earlier visit covers
	Steps  int `json:"steps"`  // that were tried
	Depth  int `json:"depth"`  // all runs of up to so many steps were tried
}

// Bound is what stops a search.
type Bound string

// The bounds.
const (
	DepthBound   Bound = "depth"
	StatesBound  Bound = "states"
	MemoryBound  Bound = "memory"
	TimeBound    Bound = "time"           // Options.More
	PendingBound Bound = "pending events" // MaxPending
	ChoicesBound Bound = "choices"        // one state has thousands of successors
)

// Claim is how a property or a judge fared.
type Claim struct {
	Verdict sim.Verdict
	Name    string
	Detail  string
}

// Failure is a claim that fell. That of a panic or of nondeterminism has the name "run".
type Failure Claim

const runItself = "run"

func (f *Failure) String() string { return f.Name + ": " + f.Detail }

// Err returns nil if the search has passed, else the story of its failure or what it left open.
func (r *Result) Err() error {
	switch {
	case r.Run != nil:
		return fmt.Errorf("explore: %v: %v\n%s", r.Verdict, r.Failure, strings.Join(r.Run.Story(), "\n"))
	case r.Failure != nil:
		return fmt.Errorf("explore: %v: %s", r.Verdict, r.Failure.Detail)
	case r.Bound != "":
		return fmt.Errorf("explore: nothing fell in %d states, but the bound on %s was reached", r.States, r.Bound)
	case r.Verdict != sim.Pass:
		return ErrUndecided
	}
	return nil
}

// conclude says what came of the search by states, and of the last search, which may be the same.
func conclude(first, last *search) *Result {
	r := &Result{Counts: first.Counts, Exhaustive: last.exhaustive(), Bound: last.bound, Forked: first.traits&replayed == 0,
		Fixed: first.fixed(), Failure: last.failure}
	if last != first {
		r.Pasts = &last.Counts
	}
	if last.path != nil {
		var err error
		if r.Run, err = last.realise(last.path, last.failure); err != nil {
			r.Failure = &Failure{sim.Nondeterminism, runItself, err.Error()}
		} else {
			r.Failure = r.Run.Failure
		}
	}
	for i, p := range first.cfg.Properties {
		s := first
		if s.remembering.has(i) {
			s = last
		}
		r.add(s.claim(p.Name, p.Mode, (first.held | last.held).has(i)))
	}
	for i, j := range first.Judges {
		if first.undecided.has(i) {
			r.add(Claim{sim.Undecided, j.Name, "the checker could not tell in some run"})
		} else {
			r.add(first.claim(j.Name, sim.Always, false))
		}
	}
	switch {
	case r.Failure != nil:
		r.Verdict = r.Failure.Verdict
	case r.Bound != "":
		r.Verdict = sim.LimitReached
	case first.undecided != 0:
		r.Verdict = sim.Undecided
	}
	return r
}

func (r *Result) add(c Claim) {
	if r.Failure != nil && r.Failure.Name == c.Name {
		c = Claim(*r.Failure)
	}
	r.Claims = append(r.Claims, c)
}

// claim is the verdict on a claim that has not fallen.
func (s *search) claim(name string, mode sim.Mode, held bool) Claim {
	switch {
	case mode != sim.Always && !held:
		return Claim{sim.Unseen, name, "in no state that was visited"}
	case mode == sim.Sometimes:
		return Claim{sim.Pass, name, "in some state"}
	case !s.exhaustive() && s.byPast:
		return Claim{sim.Undecided, name, fmt.Sprintf("has memory: holds in one run to each state, and in all runs up to step %d", s.Depth)}
	case !s.exhaustive():
		return Claim{sim.Undecided, name, "did not fall so far"}
	case mode == sim.Eventually:
		return Claim{sim.Pass, name, "in every run that comes to rest"}
	}
	return Claim{sim.Pass, name, "in every state"}
}

// fixed says what the search did not vary.
func (s *search) fixed() (list []string) {
	say := func(so bool, format string, args ...any) {
		if so {
			list = append(list, fmt.Sprintf(format, args...))
		}
	}
	lies, end := s.Budget.Liars > 0, s.cfg.Until
	for _, e := range s.stated {
		_, lie := e.Action.(sim.Lie)
		lies = lies || lie
	}
	if end == 0 || end > endOfTime {
		end = endOfTime
	}
	say(s.traits&goesOn != 0, "runs end at %v", end)
	say(s.traits&draws != 0, "the random draws of processes are those of seed %d", s.cfg.Seed)
	say(s.traits&readsClocks != 0, "a step that reads a clock happens at its first or its last possible instant")
	say(len(s.Drift) > 0, "each clock keeps one drift of %v ppm", s.Drift)
	say(s.cfg.Clock != nil && len(s.Drift) == 0, "each clock keeps the rate that it begins with")
	say(s.cfg.Clock != nil, "the offsets of clocks are those of seed %d", s.cfg.Seed)
	say(len(s.stated) > 0, "faults with a stated time happen then")
	say(s.Budget.Crashes > 0, "nodes crash between handlers, not inside")
	say(lies, "in place of each message a liar says the truth, its falsehood, both or nothing")
	say(s.remembering != 0 && !s.exhaustive(), "properties with memory saw one run to each state, not all")
	return list
}
