package explore

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/periodic"
	"lightcone/sim"
	"lightcone/sim/check"
	search "lightcone/sim/explore"
)

type (
	// Budget is the maximum number of faults of each kind in one run.
	Budget = search.Budget
	// Bounds holds the limits that end a search before it is exhaustive.
	Bounds = search.Bounds
)

// Settings holds the inputs of an exploration other than its scenario.
type Settings struct {
	Seed   uint64   `json:"seed"` // for the choices that are not explored: the processes' random numbers, and clock offsets
	Budget Budget   `json:"budget"`
	One    []string `json:"one,omitempty"` // roles that no two nodes may have at the same time
	Strict bool     `json:"strict,omitempty"`

	// These are the options of the same names in package sim/explore.
	Untimed   bool           `json:"untimed,omitempty"`
	Timers    map[string]int `json:"timers,omitempty"`
	Symmetric []sim.NodeID   `json:"symmetric,omitempty"`
	Unreduced bool           `json:"unreduced,omitempty"`
}

// SettingsOf returns the default settings: seed 1, and a budget of one fault of each kind that the scenario injects at
// random.
func SettingsOf(s *scenario.Scenario) Settings {
	var b Budget
	for _, f := range s.Faults {
		if n := share(&b, f.Kind); n != nil && f.At == nil {
			*n = 1
		}
	}
	n := &s.Network
	if n.LosesOrCorruptsMessages() && (n.Timing == nil || n.Timing.EarlyLoss) {
		b.Losses = 1
	}
	if n.Duplicate != nil && *n.Duplicate > 0 {
		b.Duplicates = 1
	}
	return Settings{Seed: 1, Budget: b}
}

// share returns the field of a budget for a kind of fault, or nil if it has none.
func share(b *Budget, kind string) *int {
	return map[string]*int{"crash": &b.Crashes, "pause": &b.Pauses, "partition": &b.Partitions, "isolate": &b.Partitions,
		"omit-send": &b.Losses, "omit-receive": &b.Losses, "lie": &b.Liars}[kind]
}

// World is a scenario, ready to be explored.
type World struct {
	Scenario *scenario.Scenario
	Settings Settings
	Config   sim.Config
	Options  search.Options
	LeftOut  []string // the parts of the scenario that the exploration does not model, in words

	gaps []string // those of LeftOut that could hide a violation
}

// New returns the world of a scenario.
func New(s *scenario.Scenario, set Settings) (*World, error) {
	s, err := withAlignedTimers(s)
	if err != nil {
		return nil, err
	}
	if s.IsExternal() {
		return nil, fmt.Errorf("explore: the nodes of %s are external programs, whose states cannot be copied; use hunt", s.Name)
	}
	if s.System() != nil {
		return nil, fmt.Errorf("explore: %s is a system of services, which has too many states to explore, want a protocol; use hunt or sweep for services", s.Name)
	}
	if n := s.Population(); n > search.MaxNodes {
		return nil, fmt.Errorf("explore: %s has %d nodes, want at most %d, and preferably 2 to 5", s.Name, n, search.MaxNodes)
	}
	stated := *s
	stated.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f scenario.Fault) bool { return f.At == nil })
	stated.Domains, stated.Budget, stated.Availability = nil, nil, nil
	if set.Budget.Duplicates > 0 {
		stated.Network.Duplicate = new(document.Probability) // without this key, clients assume that messages are never duplicated
	}
	p, err := stated.Plan(set.Seed)
	if err != nil {
		return nil, err
	}
	delay, err := delays(s)
	if err != nil {
		return nil, err
	}
	w := &World{Scenario: s, Settings: set, Config: p.Config, Options: search.Options{
		Budget: set.Budget, Delay: func(from, to sim.NodeID) search.Window { return delay[from][to] }, FIFO: s.Network.FIFO,
		Drift: drifts(&s.Clocks), Noted: ofClients,
	}}
	if s.Disk.Latency != nil {
		w.Options.Write = new(window(s.Disk.Latency))
		w.Options.Fates = fates(&s.Disk)
	}
	w.Config.Strict = set.Strict
	w.Options.Untimed = set.Untimed
	w.Options.Timers = set.Timers
	w.Options.Symmetric = set.Symmetric
	w.Options.Unreduced = set.Unreduced
	w.Options.Roles = s.Declaration().Roles
	for id := range sim.NodeID(s.NodeCount()) {
		w.Options.Frail = append(w.Options.Frail, id)
	}
	if set.Untimed {
		w.ignoreTime(p)
	} else {
		w.takeFaults(p)
	}
	w.noteRandomFaults()
	w.takeChecks(p)
	w.noteTheRest()
	return w, w.claimRoles()
}

// leaveOut notes a fault or a check that the search omits, which keeps the search from passing.
func (w *World) leaveOut(so bool, what string) {
	if so && !slices.Contains(w.gaps, what) {
		w.gaps = append(w.gaps, what)
	}
	w.note(so, what)
}

// note notes a difference from the scenario that hides no violation, such as a restriction that the search ignores.
func (w *World) note(so bool, what string) {
	if so && !slices.Contains(w.LeftOut, what) {
		w.LeftOut = append(w.LeftOut, what)
	}
}

func (w *World) takeFaults(p *scenario.Plan) {
	var list sim.Schedule
	for _, e := range p.Faults {
		if search.Allowed(e.Action) {
			list = append(list, e)
		} else {
			w.leaveOut(true, fmt.Sprintf("the fault %q", e.Action))
		}
	}
	w.Config.Faults = []sim.Fault{list}
}

func (w *World) noteRandomFaults() {
	for _, f := range w.Scenario.Faults {
		if f.At == nil {
			w.leaveOut(share(&Budget{}, f.Kind) == nil, "faults of kind "+f.Kind)
			w.note(f.Node != nil || f.Nodes != nil, "the targets of random faults: the budget applies to all servers")
		}
	}
}

func (w *World) takeChecks(p *scenario.Plan) {
	options := check.Options{RealTime: slices.Contains(p.Instance.Promises, "linearizable")}
	for _, c := range p.HistoryChecks() {
		if c.InspectsReplicas() {
			w.leaveOut(true, "the check "+c.Name+", which needs replicas that have converged")
		} else {
			w.Options.Judges = append(w.Options.Judges, historyChecker(c, options, w.Config.Nodes))
		}
	}
}

func (w *World) noteTheRest() {
	s, n := w.Scenario, &w.Scenario.Network
	w.note(s.Clients != nil && s.Checks == nil, "the check "+scenario.CheckProgress) // the scenario does not ask for it
	for _, name := range []string{scenario.CheckProgress, scenario.CheckTiming} {
		w.leaveOut(slices.Contains(s.Checks, name), "the check "+name)
	}
	w.leaveOut(s.Domains.MayFail(), "domains")
	w.leaveOut(len(s.Leader) > 0 || len(s.Witnesses) > 0, "the placement of the leader")
	w.note(s.Budget != nil, "the scenario's own budget")
	w.leaveOut(n.Corrupt != nil && n.Corrupt.Undetected > 0, "network.corrupt.undetected")
	if w.Settings.Untimed { // it allows every delay, and names a handler that reads a clock
		w.note(n.Timing != nil, "network.timing: a violation may need a delay that the timing model rules out")
		return
	}
	w.leaveOut(len(s.Clocks.Steps) > 0, "clocks.steps")
	w.leaveOut(s.Processor != nil, "processor")
	w.note(s.Disk.Latency.ByNode() != nil, "which node has which disk.latency")
	w.leaveOut(s.Disk.Sync != "" && s.Disk.Sync != "parallel", "disk.sync")
	w.leaveOut(n.Bandwidth != nil, "network.bandwidth")
	w.note(n.Timing != nil && n.Timing.GST != nil, "the faster network after gst: any message may take gst + delta")
}

func (w *World) claimRoles() error {
	var roles []string
	for _, p := range w.Scenario.Catalog().Protocols() {
		if p.Name == w.Scenario.Protocol {
			roles = p.Roles
		}
	}
	for _, role := range w.Settings.One {
		if len(roles) == 0 {
			return fmt.Errorf("explore: the role is %q, want none: %s declares no roles", role, w.Scenario.Protocol)
		}
		if !slices.Contains(roles, role) {
			return fmt.Errorf("explore: the role is %q, want %s", role, document.OneOf(role, roles))
		}
		w.Config.Properties = append(w.Config.Properties, alone(role))
	}
	return nil
}

// Varied describes what differs between the explored runs.
func (w *World) Varied() (list []string) {
	if w.Settings.Untimed {
		return w.variedWithoutTime()
	}
	if n := w.Config.Nodes; n > 1 {
		all := w.Options.Delay(0, 1)
		for i := range n * n {
			if from, to := sim.NodeID(i/n), sim.NodeID(i%n); from != to {
				link := w.Options.Delay(from, to)
				all = search.Window{Min: min(all.Min, link.Min), Max: max(all.Max, link.Max)}
			}
		}
		list = append(list, fmt.Sprintf("messages take %v", all))
	}
	if w.Options.Write != nil && w.Options.Write.Max > 0 {
		list = append(list, fmt.Sprintf("writes take %v", w.Options.Write))
	}
	return append(list, budgetWords(w.Settings.Budget)...)
}

// budgetWords describes the faults that a budget allows.
func budgetWords(b Budget) (list []string) {
	upTo := func(n int, one, many string) {
		if n == 1 {
			many = one
		}
		if n > 0 {
			list = append(list, fmt.Sprintf("up to %d %s", n, many))
		}
	}
	upTo(b.Crashes, "crash", "crashes")
	upTo(b.Pauses, "pause", "pauses")
	upTo(b.Partitions, "server cut off", "servers cut off")
	upTo(b.Losses, "loss", "losses")
	upTo(b.Duplicates, "duplicate", "duplicates")
	upTo(b.Late, "late message", "late messages")
	upTo(b.Liars, "Byzantine server", "Byzantine servers")
	return list
}

// ignoreTime takes the place of takeFaults in an untimed search, in which no fault can have a fixed time.
func (w *World) ignoreTime(p *scenario.Plan) {
	w.Config.Faults = nil
	crashes := 0
	for _, e := range p.Faults {
		isCovered := false
		switch e.Action.(type) {
		case sim.Crash, sim.CrashDuring:
			crashes++
			isCovered = crashes <= w.Settings.Budget.Crashes
		case sim.Cut:
			isCovered = !w.Options.FIFO
		case sim.Recover, sim.Pause, sim.Resume, sim.Heal:
			isCovered = true
		}
		w.leaveOut(!isCovered, fmt.Sprintf("the fault %q", e.Action))
	}
	if w.Options.FIFO {
		w.leaveOut(w.Options.Budget.Partitions > 0, "partitions of FIFO links")
		w.Options.Budget.Partitions = 0
	}
}

// variedWithoutTime is Varied for an untimed search.
func (w *World) variedWithoutTime() []string {
	b := w.Settings.Budget
	counted := Budget{Crashes: b.Crashes, Duplicates: b.Duplicates}
	list := []string{"any message arrives next or never", "any timer fires"}
	if w.Options.FIFO {
		counted.Losses = b.Losses
		list[0] = "any link delivers next"
	}
	if w.Options.Write == nil && b.Crashes > 0 || w.Options.Write != nil && w.Options.Write.Max > 0 {
		list = append(list, "writes take any time")
	}
	return append(list, budgetWords(counted)...)
}

// withAlignedTimers turns off the random phase of periodic timers, unless the scenario asks for it. A search computes no mean
// that a phase could bias, and timers that fire together give it far fewer states.
func withAlignedTimers(s *scenario.Scenario) (*scenario.Scenario, error) {
	if s.Document() == nil || s.Document().Given("params.phase") != nil {
		return s, nil
	}
	if phase := periodic.Of(s.Params); phase == nil || *phase != periodic.Random {
		return s, nil
	}
	return s.With("params.phase=aligned")
}
