package sweep

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"sync"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/draw/figure"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
)

// Sweep runs a scenario over a grid of settings and seeds.
//
// The scenario's sections vary, seeds, metrics, baseline, plot, expect and full define it, and a [Study] may add
// closed-form results and plots in Go. All points use the same seeds (common random numbers), so that they differ only
// in their settings.
type Sweep struct {
	Scenario *scenario.Scenario // with the options applied
	Study    scenario.Study     // may be nil
	Factors  []runs.Factor
	Watch    scenario.Watch // monitors runs in progress; may be nil
	// Rewritten is the scenario's text with its overrides written in, or "". The results have it in place of the source.
	Rewritten string
	// DefaultDuration says that a program has chosen the duration in the scenario's text. As with a starter, a goal that depends
	// on the duration is then undecided, unless an override sets one.
	DefaultDuration bool

	once     sync.Once // guards the first run, which validates the metric names
	first    []byte
	refused  error
	cache    scenarioCache
	options  Options
	programs programs

	plannedSet []string // the overrides as a plan lists them, without the version of its defaults

	filesOnce sync.Once
	files     []scenario.Attachment // see dataFiles

	search *search // nil unless a factor is searched; the grid then has the ends of its range

	// These are set in a sweep of the values that a search has tried; see search.sweepOf.
	origin *Sweep
	listed []int // for each point, its index in the grid
}

// programs identifies the code that a sweep runs.
type programs struct {
	once sync.Once
	code []scenario.Code // as built on this machine
	err  error

	fromPlan bool
	planned  []scenario.Code // nil in the plans of lightcone 0.4
}

// Options holds the command-line options that modify a sweep.
type Options struct {
	Set     []string // overrides of the scenario
	Vary    []string // key=a,b,c: a new factor, or new levels for an existing one
	Seeds   string   // 1000 or 1..1000; "" keeps the scenario's seeds
	Measure []string // the metrics to keep; empty keeps the scenario's list
	Goals   []string // such as latency_p99<40ms; empty keeps the scenario's list
	Full    bool     // apply the scenario's full section
}

// Study is a study that adds expected values and plots to a sweep, beyond what YAML can express.
type Study interface {
	scenario.Study
	// Expect returns the expectations at a point, in addition to those in the expect section. It sets only Point,
	// Measure, Statistic, Expected, Error, Source and Because. An empty Statistic means the mean.
	Expect(s *Sweep, p sweepspec.Point) ([]sweepspec.Expectation, error)
	// Figures returns plots in addition to those in the plot section.
	Figures(r *Swept) ([]Figure, error)
}

// Figure is a plot with the base name of its files.
type Figure struct {
	Name string
	*figure.Figure
}

// WatchedStudy is a study that computes its own metrics in each run of a sweep.
type WatchedStudy interface {
	scenario.Study
	// Watch prepares the analysis of one run of a sweep. Only its metrics and verdicts are kept.
	Watch(p *scenario.Plan) (*scenario.Analysis, error)
}

// checkedPoints is the size of the largest grid that New validates in full. For a larger grid it validates each level
// separately, and Check does the rest.
const checkedPoints = 100

// Extent is the size of a sweep: its number of points, and its minimum and maximum number of runs. The last two differ
// if a precision decides the number of seeds.
type Extent struct {
	Points, Least, Most int
	// IsSearch says that Points counts the series of a search, that Least is the runs of its scan, and that Most is an estimate.
	IsSearch bool
}

// Extent returns the size of the sweep.
func (s *Sweep) Extent() Extent {
	if s.search != nil {
		return s.search.extent()
	}
	least, most := s.Seeds().Bounds()
	n := s.size()
	return Extent{Points: n, Least: n * least, Most: n * most}
}

// Population returns the largest number of nodes in any run, based on the scenario and on any factor that varies the
// "nodes" key.
func (s *Sweep) Population() int {
	most := s.Scenario.Population()
	for _, f := range s.Factors {
		if f.Name != "nodes" {
			continue
		}
		for _, l := range f.Levels {
			most = max(most, int(l.Value))
		}
	}
	return most
}

// Point returns the i-th point of the grid. The first factor varies slowest.
func (s *Sweep) Point(i int) sweepspec.Point {
	if s.listed == nil {
		return s.Scenario.Vary.Point(i)
	}
	p := s.Scenario.Vary.Point(s.listed[i])
	p.Index = i
	return p
}

// root returns the sweep that the user has defined, which holds the settings and the identity of all its runs.
func (s *Sweep) root() *Sweep { return cmp.Or(s.origin, s) }

// size returns the number of points.
func (s *Sweep) size() int {
	if s.listed == nil {
		return s.Scenario.Vary.Size()
	}
	return len(s.listed)
}

// At returns the scenario of a point.
func (s *Sweep) At(p sweepspec.Point) (*scenario.Scenario, error) {
	at, err := s.Scenario.At(p)
	if err != nil || !s.programs.fromPlan {
		return at, err
	}
	return at.AsSaved(s.programs.planned)
}

// Seeds returns the scenario's seeds, or the default.
func (s *Sweep) Seeds() *sweepspec.Seeds {
	switch {
	case s.Scenario.Seeds != nil:
		return s.Scenario.Seeds
	case s.Scenario.Vary.Searched() >= 0:
		return &sweepspec.Seeds{First: 1, Count: limit.DefaultSeeds}
	}
	return &sweepspec.Seeds{First: 1, Count: sweepspec.DefaultSeeds}
}

// wanted returns the names or ids of the metrics to keep: all that the scenario refers to. It returns nil, which means
// all, if there is no metrics section.
func (s *Sweep) wanted() []string {
	if s.Scenario.Measure == nil {
		return nil
	}
	return s.Scenario.NamedMetrics()
}

// tooLarge returns the error for a grid with too many points.
func (s *Sweep) tooLarge(n int) error {
	var of []string
	for _, f := range s.Factors {
		of = append(of, fmt.Sprintf("%s %d", f.Name, len(f.Levels)))
	}
	size := fmt.Sprint(n)
	if n == math.MaxInt64 {
		size = "more than " + size
	}
	return fmt.Errorf("experiments: the grid of %s has %s points (%s), want at most %d", s.Scenario.Name, size, strings.Join(of, " x "), sweepspec.MaxPoints)
}

// scenarioCache caches the scenarios of recent points, since each point is run many times.
type scenarioCache struct {
	lock  sync.Mutex
	kept  map[int]*scenario.Scenario
	order []int
	plain map[int]bool // the points that are valid and read no file, which no check needs to build again
}

func (c *scenarioCache) isPlain(point int) bool {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.plain[point]
}

func (c *scenarioCache) setPlain(point int) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.plain == nil {
		c.plain = map[int]bool{}
	}
	c.plain[point] = true
}

func (c *scenarioCache) get(s *Sweep, point int) (*scenario.Scenario, error) {
	c.lock.Lock()
	at := c.kept[point]
	c.lock.Unlock()
	if at != nil {
		return at, nil
	}
	at, err := s.Scenario.At(s.Point(point))
	if err != nil {
		return nil, err
	}
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.kept == nil {
		c.kept = map[int]*scenario.Scenario{}
	}
	if _, there := c.kept[point]; !there {
		c.order = append(c.order, point)
	}
	c.kept[point] = at
	if len(c.order) > cachedScenarios || len(c.order) > cachedWithFiles && at.Files() != nil {
		delete(c.kept, c.order[0])
		c.order = c.order[1:]
	}
	return at, nil
}

// Swept holds the results of a sweep.
type Swept struct {
	Sweep        *Sweep
	Table        *runs.Table
	Expectations []sweepspec.Expectation
	Failures     []Failure     // the first few failed runs at each point
	Repros       []result.File // one for each of Failures
	Saved        *Summary      // the contents of summary.json; nil until ResultFiles is called

	goals  []sweptGoal
	answer *goal.Answer  // nil without goals
	found  *limit.Result // nil unless the sweep is a search

	evidence [][]evidence       // by point and run
	limits   []unmodeled.Limits // by point

	ended  []int // the rows of runs without overdue operations; see copyEnded
	silent int   // runs in which clients sent requests and got no response

	onlySilent  int                // the silent runs in which no check failed
	unchecked   []string           // the history checks that had nothing to check in any run
	predicted   []string           // the metrics for which the study has an expected value
	wholeRun    []int              // the metrics that include the warm-up
	exposure    map[[2]int]float64 // by point and metric: the seconds in which its events could happen, if the runs say
	older       int                // runs that an earlier version made
	startups    map[int][]*startup // by point
	stuck       []stuckPoint
	dead        tallies        // the warnings about a dead service
	caveats     tallies        // the other notes
	consistency tallies        // the checks of the clients' history that passed
	timelines   []*timeline    // of a comparison, by point
	waits       []*waitsRecord // likewise
	notes       []caveats.Note // caveats on the metrics and, once they are drawn, the plots
}

// Failure is a run of a sweep that failed.
type Failure struct {
	Point  int
	Seed   uint64
	Check  string // the first check that failed
	Detail string
	Repro  string // the name of its repro file
}

// The capacity of a scenarioCache. A scenario with data files holds their parsed contents, which can be large.
const (
	cachedScenarios = 4096
	cachedWithFiles = 256
)

// stuckPoint is a point with runs that do not recover.
type stuckPoint struct {
	point, runs int
	seed        uint64 // the seed of the first such run
	why         string // why that run did not recover
}
