package explore

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"lightcone/internal/search/untimed"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Untimed is the part of a [Result] that only an untimed search has.
type Untimed struct {
	Orders  []Order `json:"orders"`             // the search in any order first
	FoundIn string  `json:"found_in,omitempty"` // the order that found the counterexample

	// BlindSpots names what the search met and could not explore, such as a handler that reads a clock. With any, the
	// verdict is at best undecided.
	BlindSpots []string `json:"blind_spots"`
	// BeyondBounds gives the timeouts and faults of the failing run, if a random run has found it beyond the bounds.
	BeyondBounds string `json:"beyond_bounds,omitempty"`
	// NotChecked names the liveness properties. No run has to deliver a message, so none of them would hold, and the
	// verdict is at best undecided.
	NotChecked []string `json:"not_checked"`

	// These list what longer runs reach, or Options.Roles names, but the search in any order did not reach.
	UnreachedRoles    []string `json:"unreached_roles"`
	UnreachedMessages []string `json:"unreached_messages"`

	// Opaque names the types of the processes that hold a function or are scripts. Their states cannot be compared, so the
	// search needs far more of them, and cannot tell that a random choice only sets a timer.
	Opaque []string `json:"opaque,omitempty"`

	TimerKinds []string `json:"timer_kinds"` // the names for Options.Timers, as far as they were seen
	Bytes      int64    `json:"bytes"`       // the estimate of the memory that the search used
}

// Order says how far an untimed search has come in one set of schedules. Only "any order" has them all.
type Order struct {
	Name      string `json:"name"`
	Completed int    `json:"completed"` // every run with up to this many timeouts and faults was tried; -1 if none
	Exhausted bool   `json:"exhausted"` // so was every longer run of the order
	States    int    `json:"states"`
}

// Runs describes the runs that the search has completed, such as "all runs with up to 2 timeouts and faults".
func (o Order) Runs() string {
	switch {
	case o.Exhausted:
		return "all runs"
	case o.Completed < 0:
		return "some runs without a timeout or a fault"
	case o.Completed == 0:
		return "all runs without a timeout or a fault"
	case o.Completed == 1:
		return "all runs with up to 1 timeout or fault"
	}
	return fmt.Sprintf("all runs with up to %d timeouts and faults", o.Completed)
}

// searchUntimed is Search for Options.Untimed.
func (m *model) searchUntimed() (*Result, error) {
	limits := untimed.Limits{Cost: m.Bounds.Timeouts, States: m.Bounds.States, Memory: m.Bounds.Memory, More: m.More}
	found, err := untimed.Check(m.untimedModel(), limits)
	if err == nil {
		err = m.searchTies(found, limits)
	}
	if errors.Is(err, untimed.ErrNotRepeatable) {
		failure := &Failure{sim.Nondeterminism, runItself, err.Error()}
		return &Result{Verdict: failure.Verdict, Failure: failure, Untimed: &Untimed{}}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("explore: %w", err)
	}

	r := &Result{Untimed: m.describe(found), Fixed: m.fixedWithoutTime(found)}
	for _, o := range found.Orders {
		r.States += o.States
		r.Steps += o.Steps
	}
	r.Visits = r.States
	first := found.Orders[0]
	if found.Counterexample != nil {
		m.addCounterexample(found, r)
	} else {
		r.Bound = boundOf(first.Stopped)
		r.Exhaustive = first.Exhausted && len(r.Untimed.BlindSpots) == 0 && !slices.ContainsFunc(m.safetyProperties(), hidesMemory)
		m.survey(found.Reached, r.Untimed)
		// A strict run can also turn a changed value from a blind spot into a counterexample.
		if mayPass := r.Bound == "" && len(r.Untimed.BlindSpots) == 0; mayPass || found.ChangesValues {
			m.sample(found, r)
		}
		r.Exhaustive = r.Exhaustive && r.Failure == nil && len(untriedTies(found)) == 0 && len(r.Untimed.NotChecked) == 0
	}
	r.noteTicks(found)
	m.addClaims(found, r)

	switch {
	case r.Failure != nil:
		r.Verdict = r.Failure.Verdict
	case r.Bound != "", len(r.Untimed.BlindSpots) > 0, slices.ContainsFunc(r.Claims, Claim.undecided):
		r.Verdict = sim.Undecided
	case slices.ContainsFunc(r.Claims, Claim.unseen):
		r.Verdict = sim.Unseen
	}
	return r, nil
}

func (m *model) untimedModel() untimed.Model {
	u := untimed.Model{
		Config:          m.cfg,
		Crashes:         m.Budget.Crashes,
		Duplicates:      m.Budget.Duplicates,
		Frail:           m.Frail,
		FIFO:            m.FIFO,
		Losses:          m.Budget.Losses,
		Timers:          m.Timers,
		Noted:           m.Noted,
		Symmetric:       m.Symmetric,
		KeepMessages:    m.Unreduced,
		OnlyAnyOrder:    m.Unreduced,
		PayEveryTimeout: m.Unreduced,
	}
	u.Config.Properties = m.safetyProperties()
	u.Config.Disk = nil
	if m.writesWait {
		u.Config.Disk = sim.LatentDisk{Min: 1} // the handlers need only know that a write takes time
		u.Fates = m.Fates
	}
	for _, j := range m.Judges {
		u.Judges = append(u.Judges, func(notes []sim.Event) (holds, decided bool) {
			err := j.Check(notes)
			return err == nil, !errors.Is(err, ErrUndecided)
		})
	}
	return u
}

// safetyProperties returns the properties that an untimed search checks.
func (m *model) safetyProperties() []sim.Property {
	return slices.DeleteFunc(slices.Clone(m.cfg.Properties), func(p sim.Property) bool { return p.Mode == sim.Eventually })
}

func boundOf(s untimed.Stop) Bound {
	switch s {
	case untimed.OutOfTime:
		return TimeBound
	case untimed.OutOfStates:
		return StatesBound
	case untimed.OutOfMemory:
		return MemoryBound
	case untimed.TooManyInFlight:
		return PendingBound
	}
	return ""
}

func (m *model) describe(found *untimed.Result) *Untimed {
	u := &Untimed{
		FoundIn:           string(found.FoundIn),
		BlindSpots:        append([]string{}, found.BlindSpots...),
		NotChecked:        []string{},
		UnreachedRoles:    []string{},
		UnreachedMessages: []string{},
		TimerKinds:        append([]string{}, found.Reached.TimerKinds...),
		Opaque:            found.Opaque,
		Bytes:             found.Bytes,
	}
	for i, o := range found.Orders {
		if i > 0 && o.Steps == 0 { // the search was over before its first turn
			continue
		}
		u.Orders = append(u.Orders, Order{Name: string(o.Order), Completed: o.Completed, Exhausted: o.Exhausted, States: o.States})
	}
	for _, p := range m.cfg.Properties {
		if p.Mode == sim.Eventually {
			u.NotChecked = append(u.NotChecked, p.Name)
		}
	}
	return u
}

// addCounterexample lets the engine check the counterexample of a search. A search with a blind spot differs from the engine
// even for deterministic code, so its false alarm is no sign of nondeterminism.
func (m *model) addCounterexample(found *untimed.Result, r *Result) {
	run, err := m.realizeMoves(found.Counterexample)
	original := found.Failed + " failed in the search"
	if err == nil && run.Failure == nil && len(found.BlindSpots) > 0 {
		r.Untimed.FoundIn = ""
		r.Untimed.BlindSpots = append(r.Untimed.BlindSpots, original+" and ended it, but not when the engine repeated the run; use the timed search")
		return
	}
	r.confirm(run, err, original)
}

// confirm adds the engine's replay of a counterexample to the result. original says what had failed, and where.
func (r *Result) confirm(run *Run, err error, original string) {
	if err == nil && run.Failure != nil {
		r.Run = run
		r.Failure = run.Failure
		return
	}
	detail := fmt.Sprintf("%v: %s, but not when the engine repeated the run; "+
		"a process or a property may depend on the order of a map, or keep state where the search cannot see it", ErrDiverged, original)
	r.Failure = &Failure{sim.Nondeterminism, runItself, detail}
}

// survey adds the roles and message types that the search has missed.
func (m *model) survey(reached untimed.Reach, u *Untimed) {
	cfg := m.steered()
	cfg.Properties = nil
	longer := untimed.Survey(cfg)
	u.UnreachedRoles = appendMissing(u.UnreachedRoles, slices.Concat(m.Roles, longer.Roles), reached.Roles)
	u.UnreachedMessages = appendMissing(u.UnreachedMessages, longer.MessageTypes, reached.MessageTypes)
	u.TimerKinds = appendMissing(u.TimerKinds, longer.TimerKinds, nil)
}

// appendMissing appends the names that are neither in the list nor among the known ones.
func appendMissing(list, names, known []string) []string {
	for _, name := range names {
		if !slices.Contains(list, name) && !slices.Contains(known, name) {
			list = append(list, name)
		}
	}
	return list
}

// hidesMemory reports whether a property that can fail or end a run is checked along only one run to each state.
func hidesMemory(p sim.Property) bool { return decisive(p) && !untimed.IsComparable(p) }

// howToRemember is the advice for a property with Fresh.
const howToRemember = "its memory is hidden in a function, so only one run to each state was checked; move the variables that " +
	"Fresh captures into a struct with the method Check(sim.View) error, and use sim.Remembering(name, func() sim.Memory { return &thatStruct{} })"

func (m *model) addClaims(found *untimed.Result, r *Result) {
	isComplete := r.Bound == "" && r.Failure == nil
	invariant := func(name string) Claim {
		switch {
		case !isComplete:
			return Claim{sim.Undecided, name, "not violated so far"}
		case len(r.Untimed.BlindSpots) > 0:
			return Claim{sim.Undecided, name, "not violated, but the search has a blind spot"}
		case r.Exhaustive:
			return Claim{sim.Pass, name, "in every state"}
		}
		return Claim{sim.Pass, name, "in every state within the bound"}
	}
	for i, p := range m.safetyProperties() {
		switch {
		case hidesMemory(p):
			r.add(Claim{sim.Undecided, p.Name, howToRemember})
		case p.Mode == sim.Sometimes && set(found.Held).has(i):
			r.add(Claim{sim.Pass, p.Name, "in some state"})
		case p.Mode == sim.Sometimes:
			r.add(Claim{sim.Unseen, p.Name, "not reached in any visited state"})
		default:
			r.add(invariant(p.Name))
		}
	}
	for _, name := range r.Untimed.NotChecked {
		r.add(Claim{sim.Undecided, name, "a liveness property needs the timed search; leave it out to check only safety"})
	}
	for i, j := range m.Judges {
		if set(found.Undecided).has(i) {
			r.add(Claim{sim.Undecided, j.Name, "the checker could not decide in some run"})
		} else {
			r.add(invariant(j.Name))
		}
	}
}

// fixedWithoutTime describes what an untimed search does not vary.
func (m *model) fixedWithoutTime(found *untimed.Result) []string {
	list := untriedTies(found)
	if m.cfg.Processor != nil {
		list = append(list, withoutProcessor)
	}
	if !m.writesWait && m.mayCrash() {
		list = append(list, "a write is durable at once")
	}
	if found.SamplesTimers {
		list = append(list, "a large random choice that seemed to only set a timer took three values")
	}
	if m.FIFO {
		list = append(list, "links are FIFO, and lose "+atMost(m.Budget.Losses, "message")+" between nodes that are up")
	}
	for _, kind := range slices.Sorted(maps.Keys(m.Timers)) {
		limit := fmt.Sprintf("timers of kind %q fire %s", kind, atMost(m.Timers[kind], "time"))
		if !slices.Contains(found.Reached.TimerKinds, kind) {
			limit += ", but no such timer was set"
		}
		list = append(list, limit)
	}
	return list
}

func atMost(n int, noun string) string { return "at most " + prose.Count(n, noun) }

// fillInUntimed applies the default bounds of an untimed search.
func (m *model) fillInUntimed() {
	if m.Bounds.States == 0 {
		m.Bounds.States = math.MaxInt
	}
	if m.Bounds.Memory == 0 {
		m.Bounds.Memory = DefaultUntimedMemory
	}
}

// validateUntimed reports every problem that concerns Options.Untimed. given is the options without their defaults.
func (m *model) validateUntimed(given Options) error {
	var errs []error
	bad := func(is bool, format string, args ...any) {
		if is {
			errs = append(errs, fmt.Errorf("explore: "+format, args...))
		}
	}
	if !m.Untimed {
		bad(m.Bounds.Timeouts != 0 || len(m.Timers) > 0 || len(m.Symmetric) > 0,
			"Options has Bounds.Timeouts, Timers or Symmetric, which need Untimed")
		return errors.Join(errs...)
	}

	b := m.Budget
	bad(given.Bounds.Depth != 0, "Options.Bounds.Depth is %d, but an untimed search counts no steps; use Bounds.Timeouts", given.Bounds.Depth)
	bad(m.Bounds.Timeouts < 0, "Options.Bounds.Timeouts is %d, want 0 or more", m.Bounds.Timeouts)
	bad(max(b.Crashes, b.Duplicates, b.Losses) > untimed.MaxCount, "Options.Budget is %+v, want at most %d of each", b, untimed.MaxCount)
	bad(b.Liars > 0, "an untimed search has no Byzantine nodes; use the timed search")
	bad(m.FIFO && b.Partitions > 0, "an untimed search cannot partition FIFO links; allow losses instead")
	bad(m.cfg.FailStop != nil, "Config.FailStop detects a crash after some time; use the timed search")
	bad(len(m.stated) > 0, "Config.Faults has actions at fixed times, which an untimed search lacks; use Options.Budget")
	bad(len(m.Timers) > untimed.MaxTimerKinds, "Options.Timers has %d kinds, want at most %d", len(m.Timers), untimed.MaxTimerKinds)
	for _, kind := range slices.Sorted(maps.Keys(m.Timers)) {
		n := m.Timers[kind]
		bad(n < 0 || n > untimed.MaxCount, "the limit on timers of kind %q is %d, want 0 to %d", kind, n, untimed.MaxCount)
	}

	nodes := m.Symmetric
	bad(len(nodes) == 1 || len(nodes) > untimed.MaxSymmetric, "the symmetric nodes are %v, want 2 to %d", nodes, untimed.MaxSymmetric)
	for i, id := range nodes {
		bad(id < 0 || int(id) >= m.cfg.Nodes, "the symmetric nodes include %v, want n0 to n%d", id, m.cfg.Nodes-1)
		bad(slices.Contains(nodes[:i], id), "the symmetric nodes include %v twice", id)
		differs := slices.Contains(m.Frail, id) != slices.Contains(m.Frail, nodes[0])
		bad(b.Crashes > 0 && differs && int(id) < m.cfg.Nodes, "%v and %v are not interchangeable, since only one of them can crash", nodes[0], id)
	}
	return errors.Join(errs...)
}
