package recovery

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies/classics"
	"lightcone/protocols"
	"lightcone/protocols/consensus"
	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
	"lightcone/sim/check"
)

var catalog = sync.OnceValues(func() (*scenario.Catalog, error) { return classics.Catalog(protocols.Catalog(), nil) })

// A run is a scenario that has been simulated.
type run struct {
	*scenario.Outcome
	scenario  keys
	traffic   *traffic
	replicas  *replicas
	terms     *terms
	etcd      *etcdTraffic
	members   *members
	backlog   *backlog // at the end of the measured period
	inherited *backlog // at its start
}

// period is a part of a run, from its start up to, but excluding, its end.
type period struct{ start, end time.Duration }

func (p period) contains(t sim.Time) bool { return sim.Time(p.start) <= t && t < sim.Time(p.end) }

// simulate runs a scenario. It counts the traffic during the measured period, and compares the replicas at its end.
func simulate(t *testing.T, s keys, seed uint64, measured period) *run {
	t.Helper()
	c, err := catalog()
	require.NoError(t, err)
	read, err := c.Read("setting.json", text(s))
	require.NoError(t, err, "%s", text(s))
	plan, err := read.Plan(seed)
	require.NoError(t, err, "%s", text(s))

	r := &run{
		scenario:  s,
		traffic:   &traffic{period: measured, servers: sim.NodeID(read.NodeCount()), linkBytes: map[link]float64{}},
		replicas:  &replicas{at: sim.Time(measured.end), servers: sim.NodeID(read.NodeCount())},
		terms:     &terms{},
		etcd:      newEtcdTraffic(measured),
		members:   newMembers(read.NodeCount(), faultStart),
		backlog:   &backlog{at: sim.Time(measured.end), servers: sim.NodeID(read.NodeCount())},
		inherited: &backlog{at: sim.Time(measured.start), servers: sim.NodeID(read.NodeCount())},
	}
	plan.Config.Observers = append(plan.Config.Observers, r.traffic, r.etcd, r.members)
	plan.Config.Properties = append(plan.Config.Properties,
		sim.Property{Name: "replicas", Check: r.replicas.look},
		sim.Property{Name: "terms", Check: r.terms.look},
		sim.Property{Name: "backlog", Check: r.backlog.look},
		sim.Property{Name: "inherited backlog", Check: r.inherited.look},
	)
	needsOutages := s["availability"] != nil
	r.Outcome, err = plan.Execute(scenario.Execution{Quick: !needsOutages, Lean: needsOutages})
	require.NoError(t, err, "%s", text(s))
	return r
}

type link struct{ from, to sim.NodeID }

// traffic is an observer that counts the messages of a period.
type traffic struct {
	period
	servers   sim.NodeID
	all       float64 // messages between distinct nodes
	between   float64 // messages between distinct servers
	bytes     float64 // of the messages between servers
	linkBytes map[link]float64
}

func (c *traffic) Wants(k sim.Kind) bool { return k == sim.Send }

func (c *traffic) Observe(e *sim.Event) {
	if e.From == e.To || !c.contains(e.Time) {
		return
	}
	size := float64(sim.SizeOf(e.Value))
	c.all++
	c.linkBytes[link{e.From, e.To}] += size
	if e.From < c.servers && e.To < c.servers {
		c.between++
		c.bytes += size
	}
}

// busiestLink returns the most bytes that one link carried.
func (c *traffic) busiestLink() float64 {
	most := 0.0
	for _, bytes := range c.linkBytes {
		most = max(most, bytes)
	}
	return most
}

// allowedLag is how far a replica of a log may be behind, and still count as having caught up.
const allowedLag = time.Second

// replicas compares the servers' data at one time.
type replicas struct {
	at      sim.Time
	servers sim.NodeID

	looks   int    // how often the servers have been inspected: first allowedLag before the time, and then at it
	applied uint64 // the most commands that a server had applied at the first look

	behind   []sim.NodeID // with a log: the servers that had not applied that many commands at the second look
	diverged int          // with quorums: the keys on which the replicas differ
}

// look is called after every step of the run. It never fails.
func (r *replicas) look(v sim.View) error {
	switch {
	case r.looks == 0 && v.Now() >= r.at-sim.Time(allowedLag):
		for id := range r.servers {
			if applied, ok := appliedAt(v, id); ok {
				r.applied = max(r.applied, applied)
			}
		}
	case r.looks == 1 && v.Now() >= r.at:
		for id := range r.servers {
			if applied, ok := appliedAt(v, id); ok && applied < r.applied {
				r.behind = append(r.behind, id)
			}
		}
		r.diverged = quorum.Diverged(v)
	default:
		return nil
	}
	r.looks++
	return nil
}

// appliedAt returns the number of commands that a node has applied, if the node is a replica of a log.
func appliedAt(v sim.View, id sim.NodeID) (uint64, bool) {
	p, ok := v.Process(id).(kv.Stored)
	if !ok || p.Store() == nil {
		return 0, false
	}
	return p.Store().Applied(), true
}

// terms records the highest term of a Raft cluster, once in each heartbeat interval.
type terms struct{ highest []consensus.Term }

// look is called after every step of the run. It never fails.
func (t *terms) look(v sim.View) error {
	for int(v.Now().Sub(0)/heartbeat) >= len(t.highest) {
		var highest consensus.Term
		for id := range sim.NodeID(v.Nodes()) {
			if server, ok := v.Process(id).(consensus.Node); ok {
				highest = max(highest, server.Term())
			}
		}
		t.highest = append(t.highest, highest)
	}
	return nil
}

// begun returns the number of terms that began in a period.
func (t *terms) begun(p period) float64 {
	return float64(t.highest[p.end/heartbeat]) - float64(t.highest[p.start/heartbeat])
}

// operations returns the operations that clients started in a period.
func (r *run) operations(p period) check.History {
	return slices.DeleteFunc(slices.Clone(r.History), func(op check.Operation) bool { return !p.contains(op.Invoke) })
}

// service describes the operations of a period, and their cost.
type service struct {
	reads, writes float64 // operations that clients started
	errorRate     float64
	read, write   latencies
	messages      float64 // between servers, per operation
	bytes         float64 // between servers, per operation
}

// service describes the measured period.
func (r *run) service() service {
	var s service
	operations := r.operations(r.traffic.period)
	for _, op := range operations {
		count, times := &s.reads, &s.read
		if op.Op.Kind.Writes() {
			count, times = &s.writes, &s.write
		}
		*count++
		if op.Outcome == check.OK {
			*times = append(*times, op.Return.Sub(op.Invoke))
		}
	}
	total := float64(len(operations))
	s.errorRate = errorRate(operations)
	s.messages = r.traffic.between / total
	s.bytes = r.traffic.bytes / total
	return s
}

// errorRate returns the share of the operations that did not succeed.
func errorRate(operations check.History) float64 {
	failed := 0.0
	for _, op := range operations {
		if op.Outcome != check.OK {
			failed++
		}
	}
	return failed / float64(len(operations))
}

// latencies are those of successful operations.
type latencies []time.Duration

// mean returns the mean in milliseconds, or 0 if there is no latency.
func (l latencies) mean() float64 {
	sum := 0.0
	for _, d := range l {
		sum += milliseconds(d)
	}
	return sum / float64(max(len(l), 1))
}

// median is like mean.
func (l latencies) median() float64 {
	if len(l) == 0 {
		return 0
	}
	return milliseconds(slices.Sorted(slices.Values(l))[len(l)/2])
}

func milliseconds(d time.Duration) float64 { return 1000 * d.Seconds() }

// longestOutage returns the longest part of a period in which no write succeeded.
func (r *run) longestOutage(p period) period {
	var longest period
	for _, gap := range r.gaps(p, writes) {
		if gap.length() > longest.length() {
			longest = gap
		}
	}
	return longest
}

func writes(op check.Operation) bool { return op.Op.Kind.Writes() }
func reads(op check.Operation) bool  { return !writes(op) }

// gaps divides a period at the times when an operation of one kind succeeded.
func (r *run) gaps(p period, isOfKind func(check.Operation) bool) (gaps []period) {
	times := []time.Duration{p.start, p.end}
	for _, op := range r.History {
		if isOfKind(op) && op.Outcome == check.OK && p.contains(op.Return) {
			times = append(times, op.Return.Sub(0))
		}
	}
	slices.Sort(times)
	for i := 1; i < len(times); i++ {
		gaps = append(gaps, period{times[i-1], times[i]})
	}
	return gaps
}

func (p period) length() time.Duration { return p.end - p.start }
