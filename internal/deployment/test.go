package deployment

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/layout"
	"lightcone/internal/sweep"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// DefaultSeeds gives the mean outage to within about a tenth.
const DefaultSeeds = 20

// Limits on a test. Its work grows with the square of the servers.
const (
	maxServers = 50
	maxPoints  = 100
)

// Options holds the settings of a test.
type Options struct {
	FirstSeed uint64
	Seeds     int
	Watch     scenario.Watch // monitors runs in progress; may be nil
}

// Test is the cases of one or more deployments.
type Test struct {
	Options
	Name   string
	Notes  []string // on the parts of the scenario that the test ignores
	points []*point

	ownGoals []string // those of the scenario
	goals    []goal.Goal
	criteria []criterion // by goal
}

// A point is one deployment: a layout with its settings.
type point struct {
	label    string             // "" if the test has only one point
	levels   []string           // the parts of label
	given    *scenario.Scenario // as the user has described it
	calm     *scenario.Scenario // without faults, with clients, and with the leader at a known server
	instance declare.Instance
	system   *declare.QuorumSystem // nil if the store has none
	layout   layout.Layout
	// firstLeader is the server that leads when a fault strikes. It is sim.Nobody if the protocol has no leader, or
	// cannot move it.
	firstLeader sim.NodeID
	pace        pace
	load        string // the result of lighterLoad
	cases       []Case
	further     []furtherCase
	failures    *enumeration // nil without failure rates
	setInVain   []string     // the warnings on overrides that others replace

	ignoredFaults []string // such as faults[1]; they are neither timed nor rates of crashes

	gapOfCase map[string]caveats.Note // for each further case that the key not-modeled names

	leaders *sync.Map // the results of leaderAt, by seed and settings
}

// Takes reports whether a scenario has a store, and not a system of services or programs.
func Takes(s *scenario.Scenario) bool { return s.System() == nil }

// Accepts reports whether stress would run a sweep as a store, with its default options.
func Accepts(w *sweep.Sweep) bool {
	if !Takes(w.Scenario) {
		return false
	}
	_, err := New(w, Options{Seeds: DefaultSeeds})
	return err == nil
}

// New returns the test for each point of a sweep.
func New(w *sweep.Sweep, o Options) (*Test, error) {
	s := w.Scenario
	t := &Test{Options: o, Name: s.Name, Notes: s.SetInVain(), ownGoals: s.Goals}
	if i := s.Vary.Searched(); i >= 0 {
		return nil, CannotSearch(s.Vary[i].Name)
	}
	if size := s.Vary.Size(); size > maxPoints {
		return nil, fmt.Errorf("lightcone: %s has %d points, want at most %d for stress; vary less, or add --set vary=null", s.Name, size, maxPoints)
	}
	for i := range s.Vary.Size() {
		at, err := w.At(w.Point(i))
		if err != nil {
			return nil, err
		}
		if len(s.Vary) > 0 {
			at = alone(at)
		}
		p, err := newPoint(at)
		if err != nil {
			return nil, err
		}
		if p.failures, err = newEnumeration(p, o.Seeds); err != nil {
			return nil, err
		}
		p.levels = levelsOf(w, i)
		p.label = strings.Join(p.levels, " ")
		p.setInVain = s.SetInVain()
		t.points = append(t.points, p)
		t.noteIgnored(at, p.ignoredFaults)
	}
	return t, nil
}

// alone returns a point of a sweep as a scenario of its own. A sweep gives all points the timers of the slowest, but nobody would
// tune one deployment for the round trips of another.
func alone(point *scenario.Scenario) *scenario.Scenario {
	sets := slices.DeleteFunc(slices.Clone(point.Set()), func(set string) bool { return strings.HasPrefix(set, "vary") })
	for _, key := range []string{"baseline", "expect", "plot"} { // these name factors
		if strings.Contains(point.Source(), key) {
			sets = append(sets, key+"=null")
		}
	}
	varies := []string{"vary=null"}
	for _, set := range slices.Backward(sets) {
		// Only a sweep over sites may have the round trips of other layouts, so a second try keeps that factor with one level.
		if sites, ok := strings.CutPrefix(set, "sites="); ok {
			varies = append(varies, "vary={sites: {cases: {alone: {sites: "+sites+"}}}}")
			break
		}
	}
	for _, vary := range varies {
		if s, err := point.Anew(append(slices.Clip(sets), vary)...); err == nil {
			return s
		}
	}
	return point // it has parameters of the other protocols of its sweep
}

// levelsOf names the levels of a point. A layout needs no key in front of it, and a parameter no section.
func levelsOf(w *sweep.Sweep, point int) []string {
	var parts []string
	for f, level := range w.Point(point).Levels {
		factor := w.Scenario.Vary[f]
		label := factor.Levels[level].Label
		if !factor.Cases {
			label = strings.TrimPrefix(factor.Name, "params.") + "=" + label
		}
		parts = append(parts, label)
	}
	return parts
}

// ignoredKeys are the keys that would add faults to a case, or change its times.
var ignoredKeys = []string{"faults", "budget", "until", "warm-up", "study"}

func (t *Test) noteIgnored(s *scenario.Scenario, faults []string) {
	var ignored []string
	for _, key := range ignoredKeys {
		if key != "faults" && s.Document().Given(key) != nil { // the faults give a case or the rates
			ignored = append(ignored, key)
		}
	}
	ignored = append(ignored, faults...)
	for _, key := range []string{"duration", "clients.start"} { // every starter has these two
		makesRoom := key == "duration" && slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return f.At != nil })
		if !makesRoom && slices.ContainsFunc(s.Set(), func(set string) bool { return strings.HasPrefix(set, key+"=") }) {
			ignored = append(ignored, key)
		}
	}
	note := "stress chooses its own faults and times, so it ignores these parts of the scenario: " + prose.And(ignored)
	if len(ignored) > 0 && !slices.Contains(t.Notes, note) {
		t.Notes = append(t.Notes, note)
	}
}

func ignoredFaultsOf(s *scenario.Scenario) []string {
	ignored := s.Failures().LeftOut
	for i := range s.Faults {
		if isTimed(s.Document().Get("faults").Items[i]) {
			ignored = slices.DeleteFunc(ignored, func(part string) bool { return part == fmt.Sprintf("faults[%d]", i) })
		}
	}
	return ignored
}

func newPoint(s *scenario.Scenario) (*point, error) {
	declared := s.Declaration()
	if !declared.Serves {
		return nil, fmt.Errorf("lightcone: %s serves no clients, want a store such as raft, or a system of services such as three-tier", s.Protocol)
	}
	if s.NodeCount() > maxServers {
		return nil, fmt.Errorf("lightcone: %s has %d servers, want at most %d for stress", s.Name, s.NodeCount(), maxServers)
	}
	if c := s.Clients; c != nil && (c.Trace != "" || c.Workload.Loop == "none" || c.Workload.Operations > 0) {
		return nil, fmt.Errorf("lightcone: the clients of %s stop or follow a trace, want a steady load for stress; "+
			"add --clients 3, or take the starter with --protocol %s", s.Name, s.Protocol)
	}
	instance, err := declared.Build(s.Params, s.NodeCount())
	if err != nil {
		return nil, err
	}

	p := &point{given: s, instance: instance, layout: s.Layout(), ignoredFaults: ignoredFaultsOf(s), leaders: new(sync.Map)}
	p.system = p.readQuorumSystem()
	p.firstLeader = p.chooseFirstLeader()
	if s.Domains.MayFail() || len(s.Faults) > 0 {
		if s, err = s.With("failures=null"); err != nil {
			return nil, err
		}
	}
	if p.calm, err = s.With(p.calmSettings(s)...); err != nil {
		return nil, err
	}
	p.layout = p.calm.Layout()
	p.pace = paceOf(p.calm, instance)
	p.load = p.lighterLoad()
	p.cases = p.listCases()
	if p.further, err = p.listFurtherCases(furtherCases); err != nil {
		return nil, err
	}
	return p, p.findGapsOfCases()
}

// chooseFirstLeader returns the first of the most preferred servers. A leader that differed from seed to seed would mix
// the latencies of several deployments.
func (p *point) chooseFirstLeader() sim.NodeID {
	declared := p.given.Declaration()
	if declared.LeadingRole() == "" || !slices.Contains(declared.Operations, "transfer") {
		return sim.Nobody
	}
	var candidates []int
	for _, place := range p.given.Leader {
		if node, err := strconv.Atoi(place); err == nil {
			candidates = append(candidates, node)
		}
		candidates = append(candidates, p.layout.ServersIn(place)...)
	}
	for node := range p.layout.Servers {
		candidates = append(candidates, node)
	}
	for _, node := range candidates {
		if p.dutyOf(node) == "" {
			return sim.NodeID(node)
		}
	}
	return sim.Nobody
}

// The duties of servers, apart from those of helpers.
const (
	learner = "learner"
	witness = "witness"
)

// dutyOf returns what a server is if it is no ordinary replica, and otherwise "".
func (p *point) dutyOf(node int) string {
	for _, h := range p.instance.Helpers {
		if h.Node == node {
			return h.Name
		}
	}
	switch {
	case slices.Contains(p.instance.Learners, sim.NodeID(node)):
		return learner
	case slices.Contains(p.given.Witnesses, node):
		return witness
	}
	return ""
}

// countWithDuty returns the number of servers for which dutyOf returns a duty.
func (p *point) countWithDuty(duty string) (count int) {
	for node := range p.layout.Servers {
		if p.dutyOf(node) == duty {
			count++
		}
	}
	return count
}

// counts reports whether a server is among the voters or, if the protocol does not vote, among the replicas.
func (p *point) counts(node int) bool {
	return !p.isHelper(node) && p.dutyOf(node) != learner
}

// votersForProgress returns how many voters can elect a leader and commit, or 0 if the protocol does not vote.
func (p *point) votersForProgress() int {
	return cmp.Or(p.instance.FixedQuorum(len(p.layout.Servers)), p.instance.Majority)
}

// countsVoters reports whether the number of voters that are left decides what survives, wherever the leader is.
func (p *point) countsVoters() bool { return p.instance.CountsVoters(len(p.layout.Servers)) }

// calmSettings returns the overrides that all cases of the point share. s is its scenario without the key failures.
func (p *point) calmSettings(s *scenario.Scenario) []string {
	sets := []string{"availability={}"}
	for _, key := range ignoredKeys {
		if s.Document().Get(key) != nil {
			sets = append(sets, key+"=null")
		}
	}
	if s.Domains.MayFail() {
		for i := range s.Domains.Levels {
			sets = append(sets, fmt.Sprintf("domains.levels[%d].up=null", i), fmt.Sprintf("domains.levels[%d].down=null", i))
		}
	}
	if s.Clients == nil {
		sets = append(sets, "clients="+cmp.Or(quotedList(p.layout.Sites()), "3"))
	}
	if p.firstLeader != sim.Nobody {
		preferred := slices.Concat([]string{strconv.Itoa(int(p.firstLeader))}, s.Leader)
		sets = append(sets, "leader="+quotedList(preferred))
	}
	return sets
}

// quotedList returns names and numbers as a list in YAML, or "" if there are none.
func quotedList(items []string) string {
	if len(items) == 0 {
		return ""
	}
	return "[" + strings.Join(prose.Strings(items, quoted), ", ") + "]"
}

// quoted returns a name or a number as YAML, in quotes only if it needs them.
func quoted(name string) string {
	v, _ := document.Parse("", []byte("["+name+"]"))
	if v != nil && len(v.Items) == 1 && v.Items[0].Raw == name && (v.Items[0].Shape == document.Text || v.Items[0].Integer) {
		return name
	}
	return strconv.Quote(name)
}

// CannotSearch returns the error for a key whose range a stress test is asked to search.
func CannotSearch(key string) error {
	return fmt.Errorf("lightcone: %s is varied over a range, which only sweep can search; want a list of values for stress", key)
}
