package renewal

import (
	"errors"
	"fmt"
	"iter"
	"math"

	"lightcone/models/reliability"
)

// Run configures how long a system is simulated. Set exactly one of Horizon, Outages and Stop.
type Run struct {
	Seed    uint64
	Horizon float64                   // run until this time; the last outage may be open
	Outages int                       // run until this many outages have ended
	Stop    *reliability.RelativeStop // run until the unavailability is this precise

	Level float64 // the confidence level for Stop; 0 means 0.95

	// Warmup is how long the system runs before outages are counted. Counting starts at the next end of an outage,
	// which starts a cycle. A warm-up is needed because a brand-new system is more available than it is in the steady
	// state.
	Warmup float64
	// Fresh counts from the start instead, with all components up and new, to study a system's first hours.
	Fresh bool

	Keep bool // list the outages in Result.Outages
}

// Validate reports every problem with the run.
func (r Run) Validate() error {
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf("renewal: Run."+format, args...)) }
	ends := 0
	for _, set := range []bool{r.Horizon != 0, r.Outages != 0, r.Stop != nil} {
		if set {
			ends++
		}
	}
	if ends != 1 {
		wrong("Horizon, Outages, Stop: %d are set, want one", ends)
	}
	if r.Horizon < 0 || !(r.Horizon <= math.MaxFloat64) {
		wrong("Horizon is %v, want more than 0", r.Horizon)
	}
	if r.Outages < 0 {
		wrong("Outages is %d, want at least 1", r.Outages)
	}
	if r.Stop != nil {
		if err := r.Stop.Validate(); err != nil {
			wrong("Stop: %w", err)
		}
	}
	if !(r.Level >= 0 && r.Level < 1) {
		wrong("Level is %v, want between 0 and 1, or 0 for .95", r.Level)
	}
	if !(r.Warmup >= 0 && r.Warmup <= math.MaxFloat64) {
		wrong("Warmup is %v, want at least 0", r.Warmup)
	}
	if r.Fresh && r.Warmup > 0 {
		wrong("Fresh is set with a Warmup, want one of them")
	}
	return errors.Join(errs...)
}

func (r Run) level() float64 {
	if r.Level == 0 {
		return .95
	}
	return r.Level
}

// Outage is one outage of the system.
type Outage struct {
	From, To float64 // since the start
	Blame    []int   // the components that were down when it began, including those that had failed earlier
	Open     bool    // the run ended, at To, before the outage did
}

// Result is the outcome of a run. The embedded tally provides the confidence intervals.
type Result struct {
	reliability.CycleTally
	From, To    float64  // the period that was counted
	Outages     []Outage // with Run.Keep
	Transitions int      // transitions of components and shocks, including during the warm-up
}

// maxTransitions limits the length of a run, so that a system that never fails causes an error instead of an endless
// loop.
const maxTransitions = 1 << 32

// ErrNoOutages reports that a system can no longer fail, or fails too rarely to simulate.
var ErrNoOutages = errors.New("renewal: no more outages")

// Run simulates the system. The same seed gives the same run.
func (s System) Run(r Run) (*Result, error) {
	if err := errors.Join(s.Validate(), r.Validate()); err != nil {
		return nil, err
	}
	e := s.start(r.Seed)
	m := meter{engine: e, Run: r, Result: &Result{}, since: math.NaN()}
	if r.Fresh {
		m.since = 0
	}
	if !e.works {
		m.begin()
	}
	for !m.done() {
		if r.Horizon > 0 && e.at[e.next()]+e.base >= r.Horizon {
			m.end(r.Horizon)
			break
		}
		was := e.works
		if !e.step() || e.transitions > maxTransitions {
			return nil, fmt.Errorf("%w: %d so far, in %d transitions", ErrNoOutages, m.N(), e.transitions)
		}
		if was != e.works {
			m.turn()
		}
	}
	m.Transitions = e.transitions
	return m.Result, nil
}

// meter counts the outages of an engine.
type meter struct {
	*engine
	Run
	*Result
	since  float64 // when the current cycle began; NaN until counting starts
	failed float64 // when the current outage began
	blame  []int   // the backing array for all Blame lists
	asked  int     // the number of cycles at which Stop was last checked
}

func (m *meter) time() float64 { return m.base + m.now }

// turn records that the system has failed or recovered.
func (m *meter) turn() {
	if !m.works {
		m.begin()
		return
	}
	now := m.time()
	if math.IsNaN(m.since) {
		if now >= m.Warmup {
			m.since, m.From, m.To = now, now, now
		}
		return
	}
	m.Add(m.failed-m.since, now-m.failed)
	m.keep(now, false)
	m.since, m.To = now, now
}

func (m *meter) begin() {
	m.failed = m.time()
	if m.Keep {
		m.blame = m.blame[len(m.blame):]
		for i, up := range m.up {
			if !up {
				m.blame = append(m.blame, i)
			}
		}
	}
}

func (m *meter) keep(to float64, open bool) {
	if m.Keep {
		m.Result.Outages = append(m.Result.Outages, Outage{From: m.failed, To: to, Blame: m.blame[:len(m.blame):len(m.blame)], Open: open})
	}
}

// end records the incomplete cycle at the horizon.
func (m *meter) end(at float64) {
	m.To = at
	switch {
	case math.IsNaN(m.since):
		m.From = at
	case m.works:
		m.Rest(at-m.since, 0, false)
	default:
		m.Rest(m.failed-m.since, at-m.failed, true)
		m.keep(at, true)
	}
}

func (m *meter) done() bool {
	switch n := m.N(); {
	case m.Run.Outages > 0:
		return n >= m.Run.Outages
	case m.Stop != nil && n >= m.asked+max(1, m.asked/64):
		m.asked = n
		return m.Stop.Done(m.Unavailability(m.level()))
	}
	return false
}

// Lives yields an infinite sequence of independent times to first system failure, each starting with all components up
// and new. The sequence stops if the system never fails.
func (s System) Lives(seed uint64) (iter.Seq[float64], error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}
	return func(yield func(float64) bool) {
		for life := uint64(0); ; life++ {
			e := s.start(seed + life*0x9e3779b97f4a7c15)
			for e.works {
				if !e.step() || e.transitions > maxTransitions {
					return
				}
			}
			if !yield(e.base + e.now) {
				return
			}
		}
	}, nil
}
