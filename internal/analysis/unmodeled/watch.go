package unmodeled

import (
	"slices"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/runlog"
	faults "lightcone/models/fault"
	"lightcone/sim"
)

// The kinds of fault that have events of their own.
const (
	crash     = "crash"
	pause     = "pause"
	partition = "partition"
	mute      = "mute"
	deafen    = "deafen"
	wallStep  = "wall-step"
)

// The values of Condition.Hits.
const (
	hitsLeader   = "leader"
	hitsFollower = "follower"
)

// The values of Condition.SiteLoses.
const (
	losesMajority = "majority"
	losesAll      = "all"
)

// byAction lists the kinds of fault that a run records as an action.
var byAction = slices.DeleteFunc(faults.Forms(), func(form faults.Form) bool {
	switch form.Sample().(type) {
	case sim.Crash, sim.Pause, sim.Cut, sim.StepWall: // these have events of their own
		return true
	case sim.Recover, sim.Resume, sim.Heal, sim.Backup: // these do no harm
		return true
	}
	return form.NeedsProgram() // only a model has gaps
})

// Kinds returns the kinds of fault that a gap can name.
func Kinds() []string {
	kinds := []string{crash, pause, partition, mute, deafen, wallStep}
	for _, form := range byAction {
		kinds = append(kinds, form.Name)
	}
	return kinds
}

// Watch is a sim.Observer that finds the gaps which a run touches. It reads the run's events and not its scenario, so it also sees
// random faults, faults of whole sites, and the server that a role stood for.
type Watch struct {
	log     *runlog.Log
	setup   Setup
	gaps    []Gap
	touched []bool // by gap

	decides    *Decides // may be nil
	hasFault   bool
	allCrashed bool // at some time, every replica was down

	awaitingFailover []int // the gaps with FailoverAdds that the next change of leader touches
	crashedLeaders   []crashedLeader

	// The servers of a site fail one by one, so the gaps with ExceptOneSite wait for the end of the instant.
	awaitingSite []int
	lacksSite    bool // the result of lacksOneSite after the latest event, while any gap waits
	now          sim.Time
}

// A crashedLeader touches a gap if it restarts before the real system would have replaced it.
type crashedLeader struct {
	server   sim.NodeID
	gap      int
	margin   time.Duration // how much longer the real failover may take
	deadline sim.Time      // the end of that failover; sim.Never until the simulated one has ended
}

// NewWatch returns a Watch for the run that a log records.
func NewWatch(log *runlog.Log, setup Setup, gaps []Gap, decides *Decides) *Watch {
	gaps = setup.In(gaps)
	return &Watch{log: log, setup: setup, gaps: gaps, touched: make([]bool, len(gaps)), decides: decides}
}

// Wants selects changes of role, and the events that begin and end faults.
func (*Watch) Wants(k sim.Kind) bool {
	switch k {
	case sim.BadgeSet, sim.Crashed, sim.Recovered, sim.Paused, sim.Resumed, sim.CutMade, sim.CutHealed, sim.WallStepped, sim.Custom:
		return true
	}
	return false
}

// Observe compares a fault or a change of the leader with the gaps.
func (w *Watch) Observe(e *sim.Event) {
	if int(e.Node) >= w.servers() { // the fault of a client says nothing about the system
		return
	}
	if e.Time > w.now {
		w.endInstant()
		w.now = e.Time
	}
	switch e.Kind {
	case sim.BadgeSet:
		if w.log.LastChange().IsNewLeader {
			w.endFailover(e.Time)
		}
	case sim.Crashed:
		w.allCrashed = w.allCrashed || w.replicasAmong(w.serversWhere(w.log.IsDown)) == w.setup.replicas()
		w.begin(fault{kind: crash, servers: []sim.NodeID{e.Node}})
	case sim.Paused:
		w.begin(fault{kind: pause, servers: []sim.NodeID{e.Node}})
	case sim.Recovered:
		w.restart(e.Node, e.Time)
	case sim.CutMade:
		w.begin(w.faultOfCut(*e.Cut))
	case sim.WallStepped:
		w.begin(fault{kind: wallStep, servers: []sim.NodeID{e.Node}})
	case sim.Custom:
		kind := sim.KindOf(e.Action())
		for _, form := range byAction {
			if sim.KindOf(form.Sample()) == kind {
				w.begin(fault{kind: form.Name, servers: []sim.NodeID{e.Node}})
			}
		}
	}
	w.lacksSite = w.awaitingSite != nil && w.lacksOneSite()
}

func (w *Watch) servers() int { return len(w.setup.IsReplica) }

// serversWhere says for each server whether it satisfies a condition.
func (w *Watch) serversWhere(is func(sim.NodeID) bool) []bool {
	answers := make([]bool, w.servers())
	for server := range answers {
		answers[server] = is(sim.NodeID(server))
	}
	return answers
}

func (w *Watch) endFailover(now sim.Time) {
	for _, i := range w.awaitingFailover {
		w.touched[i] = true
	}
	w.awaitingFailover = nil
	for i := range w.crashedLeaders {
		crashed := &w.crashedLeaders[i]
		crashed.deadline = min(crashed.deadline, now.Add(crashed.margin))
	}
}

func (w *Watch) restart(server sim.NodeID, now sim.Time) {
	for _, crashed := range w.crashedLeaders {
		if crashed.server == server && now < crashed.deadline {
			w.touched[crashed.gap] = true
		}
	}
	w.crashedLeaders = slices.DeleteFunc(w.crashedLeaders, func(c crashedLeader) bool { return c.server == server })
}

// A fault is what the conditions need to know about one that begins.
type fault struct {
	kind      string
	servers   []sim.NodeID // those that it hits; sim.Nobody stands for the network
	isPartial bool
}

// begin marks the gaps that a fault touches, or may go on to touch.
func (w *Watch) begin(f fault) {
	w.hasFault = true
	var margin time.Duration
	for i, g := range w.gaps {
		if g.FailoverAdds > 0 && w.matches(g, f) {
			margin = max(margin, g.FailoverAdds)
			if !slices.Contains(w.awaitingFailover, i) {
				w.awaitingFailover = append(w.awaitingFailover, i)
			}
		}
	}
	for i, g := range w.gaps {
		switch {
		case g.FailoverAdds > 0 || !w.matches(g, f):
		case g.If.EarlyRestart:
			w.crashedLeaders = append(w.crashedLeaders, crashedLeader{server: w.log.Leader(), gap: i, margin: margin, deadline: sim.Never})
		case g.If.ExceptOneSite:
			w.awaitingSite = append(w.awaitingSite, i)
		default:
			w.touched[i] = true
		}
	}
}

func (w *Watch) endInstant() {
	for _, i := range w.awaitingSite {
		w.touched[i] = w.touched[i] || !w.lacksSite
	}
	w.awaitingSite = nil
}

// lacksOneSite reports whether the failed replicas are a minority, and are those of one of at least three sites.
func (w *Watch) lacksOneSite() bool {
	var failed, working []string
	for server, hasFailed := range w.failed() {
		switch {
		case !w.setup.IsReplica[server]:
		case hasFailed:
			failed = append(failed, w.setup.SiteOf[server])
		default:
			working = append(working, w.setup.SiteOf[server])
		}
	}
	distinct := func(sites []string) int { return len(slices.Compact(slices.Sorted(slices.Values(sites)))) }
	return len(failed) < len(working) && distinct(failed) == 1 && distinct(working) >= 2 && !slices.Contains(working, failed[0])
}

// matches reports whether a fault is of a gap's kinds, and satisfies its conditions so far.
func (w *Watch) matches(g Gap, f fault) bool {
	isLeader := func(server sim.NodeID) bool { return server != sim.Nobody && server == w.log.Leader() }
	isFollower := func(server sim.NodeID) bool { return w.isReplica(server) && !isLeader(server) }
	switch c := g.If; {
	case !slices.Contains(g.Faults, f.kind):
	case (c.Hits == hitsLeader || c.EarlyRestart) && !slices.ContainsFunc(f.servers, isLeader):
	case c.Hits == hitsFollower && !slices.ContainsFunc(f.servers, isFollower):
	case c.Partial && !f.isPartial:
	case c.AtOnce > w.replicasAmong(w.failed()):
	case c.SiteLoses != "" && !w.someSiteLoses(c.SiteLoses):
	default:
		return true
	}
	return false
}

func (w *Watch) isReplica(node sim.NodeID) bool { return node != sim.Nobody && w.setup.IsReplica[node] }

func (w *Watch) faultOfCut(c sim.Cut) fault {
	from := w.serversAmong(c.From)
	to := w.serversAmong(c.To)
	f := fault{kind: partition, servers: w.smallerSide(c)}
	switch {
	case c.OneWay && len(to) < len(from):
		f.kind = deafen
	case c.OneWay:
		f.kind = mute
	case len(from)+len(to) < w.servers():
		f.isPartial = true
		f.servers = slices.Concat(from, to)
	case len(from) == len(to):
		f.servers = slices.Concat(from, to)
	}
	return f
}

// smallerSide returns the servers that a cut separates from the others.
func (w *Watch) smallerSide(c sim.Cut) []sim.NodeID {
	from := w.serversAmong(c.From)
	to := w.serversAmong(c.To)
	if len(to) < len(from) {
		return to
	}
	return from
}

func (w *Watch) serversAmong(nodes []sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(node sim.NodeID) bool { return int(node) >= w.servers() })
}

// failed says for each server whether it is down, paused or cut off.
func (w *Watch) failed() []bool {
	hasFailed := w.serversWhere(w.log.IsStopped)
	for _, c := range w.log.Cuts() {
		for _, server := range w.smallerSide(c) {
			hasFailed[server] = true
		}
	}
	return hasFailed
}

func (w *Watch) replicasAmong(servers []bool) (count int) {
	for server, isAmong := range servers {
		if isAmong && w.setup.IsReplica[server] {
			count++
		}
	}
	return count
}

// someSiteLoses reports whether a site has lost a share of its replicas. A site that is cut off as a whole still has them.
func (w *Watch) someSiteLoses(share string) bool {
	for _, site := range w.setup.SiteOf {
		var replicas []sim.NodeID
		for server, other := range w.setup.SiteOf {
			if other == site && w.setup.IsReplica[server] {
				replicas = append(replicas, sim.NodeID(server))
			}
		}
		left := w.largestGroup(replicas)
		if len(replicas) > 0 && (left == 0 || share == losesMajority && 2*left <= len(replicas)) {
			return true
		}
	}
	return false
}

// largestGroup returns the most of some servers that are running, and that one of them can reach.
func (w *Watch) largestGroup(servers []sim.NodeID) (most int) {
	running := slices.DeleteFunc(slices.Clone(servers), w.log.IsStopped)
	for _, a := range running {
		reached := 0
		for _, b := range running {
			separates := func(c sim.Cut) bool {
				return slices.Contains(c.From, a) && slices.Contains(c.To, b) || slices.Contains(c.From, b) && slices.Contains(c.To, a)
			}
			if !slices.ContainsFunc(w.log.Cuts(), separates) {
				reached++
			}
		}
		most = max(most, reached)
	}
	return most
}

// Notes returns a note for each gap that the run has touched. Entries with the same reason share one.
func (w *Watch) Notes() (notes []caveats.Note) {
	w.endInstant()
	if d := w.decides; d != nil && d.Margin > 0 && w.hasFault {
		notes = append(notes, d.marginNote())
	}
	if d := w.decides; d != nil && !d.SyncsWrites && w.allCrashed {
		notes = append(notes, unsyncedNote())
	}
	for i, g := range w.gaps {
		if note := g.Note(); w.touched[i] && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}
