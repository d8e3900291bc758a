package explore

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search/untimed"
	"lightcone/sim"
)

// Result is the outcome of a search.
type Result struct {
	Counts
	Verdict    sim.Verdict // sim.Pass only if the search was exhaustive or completed Bounds.Timeouts, and every claim passes
	Exhaustive bool        // everything was tried, except for what Fixed lists
	Bound      Bound       // the bound that stopped the search, or ""
	Pasts      *Counts     // the counts of the second search, for stateful properties; nil if there was none
	Forked     bool        // false if worlds were replayed instead of forked
	Claims     []Claim     // the properties, then the judges
	Fixed      []string    // descriptions of what the search did not vary
	Failure    *Failure    // nil if nothing was violated
	Run        *Run        // a counterexample, a shortest one in a timed search unless a random run found it; nil if there is no repeatable one
	Untimed    *Untimed    // nil for a timed search

	hint string // why Failure may be a mistake of the test, or ""
}

// Counts describes the size of a search.
type Counts struct {
	States int `json:"states"` // distinct states
	Visits int `json:"visits"` // includes revisits with times or a remaining budget that no earlier visit covers
	Steps  int `json:"steps"`  // steps tried
	Depth  int `json:"depth"`  // all runs of up to this many steps were tried
}

// Bound names the limit that stopped a search.
type Bound string

// The bounds.
const (
	DepthBound   Bound = "depth"
	StatesBound  Bound = "states"
	MemoryBound  Bound = "memory"
	TimeBound    Bound = "time"           // Options.More
	PendingBound Bound = "pending events" // 128 messages, timers and writes
	ChoicesBound Bound = "choices"        // one state has thousands of successors
)

// Claim is the verdict on a property or a judge.
type Claim struct {
	Verdict sim.Verdict
	Name    string
	Detail  string
}

func (c Claim) undecided() bool { return c.Verdict == sim.Undecided }
func (c Claim) unseen() bool    { return c.Verdict == sim.Unseen }

// Failure is a violated property or judge. For a panic or nondeterminism, its Name is "run".
type Failure Claim

const runItself = "run"

func (f *Failure) String() string { return f.Name + ": " + f.Detail }

// Err returns nil if the search passed. Otherwise it returns a summary of the failure, or the reason why the search was
// inconclusive.
func (r *Result) Err() error {
	if r.hint != "" {
		return fmt.Errorf("%w\n%s", r.err(), r.hint)
	}
	return r.err()
}

func (r *Result) err() error {
	switch {
	case r.Run != nil:
		return fmt.Errorf("explore: %v: %v\n%s", r.Verdict, r.Failure, strings.Join(r.Run.Story(), "\n"))
	case r.Failure != nil && r.Failure.Name != runItself:
		return fmt.Errorf("explore: %v: %v", r.Verdict, r.Failure)
	case r.Failure != nil && r.Verdict == sim.Nondeterminism:
		const advice = "in a test, this line makes map order, math/rand and time.Now repeat: func TestMain(m *testing.M) { simtest.Main(m) }"
		return fmt.Errorf("explore: %v: %s\n%s", r.Verdict, r.Failure.Detail, advice)
	case r.Failure != nil:
		return fmt.Errorf("explore: %v: %s", r.Verdict, r.Failure.Detail)
	case r.Bound != "" && r.Untimed != nil:
		return fmt.Errorf("%w: no violation in %s, but the limit on %s was reached", ErrUndecided, r.Untimed.Orders[0].Runs(), r.Bound)
	case r.Untimed != nil && len(r.Untimed.BlindSpots) > 0:
		return fmt.Errorf("%w: no violation, but %s", ErrUndecided, strings.Join(r.Untimed.BlindSpots, "; "))
	case r.Bound != "":
		return fmt.Errorf("explore: no violation in %d states, but the bound on %s was reached", r.States, r.Bound)
	case r.Verdict == sim.Unseen:
		name := r.Claims[slices.IndexFunc(r.Claims, Claim.unseen)].Name
		return fmt.Errorf("explore: the search never reached %q; raise its bounds, or fix the protocol", name)
	case r.Verdict != sim.Pass:
		if i := slices.IndexFunc(r.Claims, Claim.undecided); i >= 0 {
			return fmt.Errorf("%w: %s: %s", ErrUndecided, r.Claims[i].Name, r.Claims[i].Detail)
		}
		return ErrUndecided
	}
	return nil
}

// conclude builds the result from the first search and the last one, which may be the same.
func conclude(first, last *search) *Result {
	r := &Result{Counts: first.Counts, Bound: last.bound, Forked: first.traits&replayed == 0, Fixed: first.fixed(), Failure: last.failure}
	if last != first {
		r.Pasts = &last.Counts
	}
	if last.path != nil {
		var err error
		r.Run, err = last.realize(last.path, last.failure)
		if err != nil {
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
		switch {
		case s.cutShort.has(i):
			r.add(Claim{sim.Undecided, p.Name, "some run reaches its end before this holds, with events still pending"})
		case s.needsRestart.has(i):
			r.add(Claim{sim.Undecided, p.Name, "in some run, this does not hold unless a crashed node restarts"})
		case s.endless.has(i):
			r.add(Claim{sim.Undecided, p.Name, "some run can repeat its steps forever before this holds"})
		case s.unsettled.has(i):
			r.add(Claim{sim.Undecided, p.Name, "its check could not decide at the end of some run"})
		case s.sharing.has(i):
			r.add(Claim{sim.Undecided, p.Name, "not violated, but the property " + untimed.UsesShared})
		default:
			r.add(s.claim(p.Name, p.Mode, (first.held | last.held).has(i)))
		}
	}
	for i, j := range first.Judges {
		if first.undecided.has(i) {
			r.add(Claim{sim.Undecided, j.Name, "the checker could not decide in some run"})
		} else {
			r.add(first.claim(j.Name, sim.Always, false))
		}
	}
	if r.Failure == nil && (first.traits&draws != 0 || first.hasRandomClocks(first.traits&readsClocks != 0)) {
		r.add(Claim{sim.Undecided, "random choices", fmt.Sprintf("only those of seed %d were tried", first.cfg.Seed)})
	}
	r.Exhaustive = last.exhaustive() && !slices.ContainsFunc(r.Claims, Claim.undecided)
	switch {
	case r.Failure != nil:
		r.Verdict = r.Failure.Verdict
	case r.Bound != "":
		r.Verdict = sim.LimitReached
	case slices.ContainsFunc(r.Claims, Claim.undecided):
		r.Verdict = sim.Undecided
	case slices.ContainsFunc(r.Claims, Claim.unseen):
		r.Verdict = sim.Unseen
	}
	return r
}

func (r *Result) add(c Claim) {
	if r.Failure != nil && r.Failure.Name == c.Name {
		c = Claim(*r.Failure)
	}
	r.Claims = append(r.Claims, c)
}

// claim returns the verdict on a property or judge that was not violated.
func (s *search) claim(name string, mode sim.Mode, held bool) Claim {
	switch {
	case mode == sim.Eventually && !held:
		return Claim{sim.Undecided, name, "not reached in any visited state"}
	case mode == sim.Sometimes && !held:
		return Claim{sim.Unseen, name, "not reached in any visited state"}
	case mode == sim.Sometimes:
		return Claim{sim.Pass, name, "in some state"}
	case mode == sim.Always && s.traits&givesUp != 0:
		return Claim{sim.Undecided, name, "not violated, but the check of an invariant gave up"}
	case !s.exhaustive() && s.byPast:
		return Claim{sim.Undecided, name, fmt.Sprintf("stateful: holds in one run to each state, and in all runs up to step %d; sim.Remembering needs no second search", s.Depth)}
	case !s.exhaustive():
		return Claim{sim.Undecided, name, "not violated so far"}
	case mode == sim.Eventually && s.traits&ends == 0:
		return Claim{sim.Undecided, name, "never checked, since no run ends; give the runs a duration (Config.Until)"}
	case mode == sim.Eventually && s.traits&goesOn != 0:
		return Claim{sim.Pass, name, "in every run that becomes quiescent or reaches its end"}
	case mode == sim.Eventually:
		return Claim{sim.Pass, name, "in every run that becomes quiescent"}
	}
	return Claim{sim.Pass, name, "in every state"}
}

const withoutProcessor = "computation takes no time: the search leaves out the processor"

// fixed describes what the search did not vary.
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
	say(s.traits&readsClocks != 0, "a step that reads a clock happens at its earliest or latest possible time")
	say(len(s.Drift) > 0, "each clock has a constant drift, one of %v ppm", s.Drift)
	say(s.cfg.Clock != nil && len(s.Drift) == 0, "each clock keeps its initial rate")
	say(s.cfg.Processor != nil, withoutProcessor)
	say(len(s.stated) > 0, "scheduled faults happen at their scheduled times")
	say(s.Budget.Crashes > 0, "nodes crash between handlers, not inside them")
	say(s.Budget.Pauses > 0 && s.eventually != 0, "liveness is checked only after paused nodes have resumed")
	// That is no blind spot, since the usual counter, of the messages in flight, follows from the state.
	say(s.counting != 0, "an invariant reads a counter of the run, and sees its value in one run to each state")
	say(lies, "for each message, a liar sends the original, its falsified form, both or neither")
	say(s.remembering != 0 && !s.exhaustive(), "stateful properties saw one run to each state, not all runs")
	return list
}
