package scenario

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/consensus"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

const threeSites = `
network:
  fifo: true
  matrix: |
    from,to,ms
    east,east,1
    central,central,1
    west,west,1
    east,central,30
    central,west,40
    east,west,60
leader: [east, central]
`

const longestTrip = 60 * time.Millisecond

// store is a protocol on five nodes, of which two are in the east and two are in the center.
type store struct {
	protocol, regions, east string
	params                  func(timeout time.Duration) string // timeout is the longest election timeout
}

var stores = []store{
	{"raft", "[east, east, central, central, west]", "[0, 1]", func(d time.Duration) string {
		return fmt.Sprintf("{election-min: %v, election-max: %v, heartbeat: %v, pre-vote: true, check-quorum: true}", d/2, d, d/8)
	}},
	{"etcdraft", "[east, east, central, central, west]", "[0, 1]", func(d time.Duration) string {
		return fmt.Sprintf("{election-min: %v, heartbeat: %v, tick: %v}", d/2, d/8, d/40)
	}},
	{"primary-backup", "[west, central, central, east, east]", "[3, 4]", func(d time.Duration) string {
		return fmt.Sprintf("{timeout: %v, ping: %v, replication: semi-sync, acks: 2}", d, d/4)
	}},
}

func (s store) scenario(timeout time.Duration) string {
	return fmt.Sprintf("protocol: %s\nregions: %s\nparams: %s%s", s.protocol, s.regions, s.params(timeout), threeSites)
}

// placing is a run that a test advances step by step.
type placing struct {
	t        *testing.T
	plan     *Plan
	world    *sim.World
	requests []sim.Time // when a leader was asked to hand over
}

func startPlacing(t *testing.T, seed uint64, yaml string, sets ...string) *placing {
	t.Helper()
	p, err := scenarioOf(t, yaml, sets...).Plan(seed)
	require.NoError(t, err)
	r := &placing{t: t, plan: p}
	cfg := p.Config
	cfg.Observers = append(cfg.Observers, r)
	r.world, err = sim.New(cfg)
	require.NoError(t, err)
	return r
}

func (r *placing) Wants(k sim.Kind) bool { return k == sim.Send }

func (r *placing) Observe(e *sim.Event) {
	if e.From == e.To && strings.HasSuffix(fmt.Sprintf("%T", e.Value), "ransferRequest") {
		r.requests = append(r.requests, e.Time)
	}
}

// leaderAt advances the run, and returns the server that serves, or sim.Nobody.
func (r *placing) leaderAt(at time.Duration) sim.NodeID {
	r.t.Helper()
	require.NoError(r.t, r.world.RunUntil(sim.Time(at)))
	for id := range sim.NodeID(r.plan.Scenario.NodeCount()) {
		if r.plan.Instance.ServesAt(r.world.View(), id) {
			return id
		}
	}
	return sim.Nobody
}

func (r *placing) siteAt(at time.Duration) string {
	r.t.Helper()
	if id := r.leaderAt(at); id != sim.Nobody {
		return r.plan.Scenario.Regions[id]
	}
	return "nowhere"
}

func input(t *testing.T, name string) string {
	text, err := os.ReadFile("testdata/" + name + ".yaml")
	require.NoError(t, err)
	return string(text)
}

func TestLeaderIsPlacedBeforeDuringAndAfterTheLossOfASite(t *testing.T) {
	for _, s := range stores {
		for _, kind := range []string{"crash", "partition"} {
			for _, timeout := range []time.Duration{600 * time.Millisecond, 10 * time.Second} {
				t.Run(fmt.Sprint(s.protocol, "/", kind, "/", timeout), func(t *testing.T) {
					phase := 10 * timeout
					faults := fmt.Sprintf("faults=[{%s: %s, at: %v, for: %v}]", kind, s.east, phase, phase)
					for seed := range uint64(long.Size(2, 30)) {
						r := startPlacing(t, seed, s.scenario(timeout), faults, fmt.Sprint("duration=", 3*phase))
						require.Equal(t, "east", r.siteAt(phase-1), "seed %d", seed)
						require.Equal(t, "central", r.siteAt(2*phase-1), "seed %d", seed)
						require.Equal(t, "east", r.siteAt(3*phase-1), "seed %d", seed)
						require.LessOrEqual(t, len(r.requests), 3, "seed %d: one transfer in each phase is enough", seed)
					}
				})
			}
		}
	}
}

// Once a leader serves, it takes a look to set the mark, a round trip to reach it, another look, and the transfer.
func TestFirstPlacementFollowsTheFirstElectionAtOnce(t *testing.T) {
	const timeout = time.Second
	const step = 10 * time.Millisecond
	for _, s := range stores {
		for seed := range uint64(long.Size(5, 100)) {
			r := startPlacing(t, seed, s.scenario(timeout), "duration=1m")
			var elected time.Duration
			for r.leaderAt(elected) == sim.Nobody {
				elected += step
			}
			require.Equal(t, "east", r.siteAt(elected+2*timeout/10+4*longestTrip), "%s, seed %d", s.protocol, seed)
		}
	}
}

func TestLeaderIsNamedByNumberOrZone(t *testing.T) {
	const yaml = "protocol: raft\nnodes: 4\nduration: 10s\ndomains: {levels: [{name: site}, {name: zone}], places: [sea/a, sea/b, ams/a, ams/b]}"
	for preference, want := range map[string]sim.NodeID{"3": 3, "sea.b": 1, "[2, sea]": 2, "[ams.b, 0]": 3} {
		require.Equal(t, want, startPlacing(t, 1, yaml, "leader="+preference).leaderAt(2*time.Second), preference)
	}
}

func TestDeadServersAreNotAskedToLead(t *testing.T) {
	r := startPlacing(t, 1, input(t, "transfer-to-dead"), "leader=east", "faults=[{crash: [0, 1], at: 20s}]", "clients=null")
	require.Equal(t, "east", r.siteAt(19*time.Second))
	r.requests = nil
	require.NotEqual(t, "nowhere", r.siteAt(time.Minute))
	require.Empty(t, r.requests)
}

func TestServerThatCannotTakeOverIsNotAsked(t *testing.T) {
	const yaml = "protocol: raft\nnodes: 5\nduration: 20s\nleader: [0, 1]\nparams: {pre-vote: true}\nclients: 1\ndisk: {latency: 1ms}"
	for name, fault := range map[string]string{
		"far behind":               "{kind: disk-slow, node: 0, factor: 3000, at: 0s}",
		"cut off":                  "{isolate: 0, at: 0s}",
		"cut off from a majority":  "{kind: partition, from: [0], to: [2, 3, 4], at: 0s}",
		"cut off from the clients": "{kind: partition, from: [0], to: [5], at: 0s}",
	} {
		t.Run(name, func(t *testing.T) {
			r := startPlacing(t, 2, yaml, "faults=[{crash: 0, at: 0s, for: 1s}, "+fault+"]")
			require.Equal(t, sim.NodeID(1), r.leaderAt(time.Second))
			r.requests = nil
			require.Equal(t, sim.NodeID(1), r.leaderAt(10*time.Second))
			require.Empty(t, r.requests)
		})
	}
}

func TestFailedTransfersBackOffUntilARepair(t *testing.T) {
	r := startPlacing(t, 1, "protocol: raft\nnodes: 3\nduration: 1m\nleader: [0, 1]", "faults=[{crash: 0, at: 0s, for: 1s}]")
	require.NoError(t, r.world.Act(sim.Block{Name: "b", From: []sim.NodeID{1, 2}, To: []sim.NodeID{0}, Type: "TimeoutNow"}))
	require.Equal(t, sim.NodeID(1), r.leaderAt(time.Second))
	r.requests = nil
	require.Equal(t, sim.NodeID(1), r.leaderAt(30*time.Second))
	require.Len(t, r.requests, 5, "waits of 1.2s, 2.4s, 4.8s, 9.6s and 19.2s")
	require.NoError(t, r.world.Act(sim.Heal{Name: "b"}))
	require.Equal(t, sim.NodeID(0), r.leaderAt(31*time.Second))
}

// The only complete log is on the witness, so the service stays down unless the witness may win.
func TestWitnessWinsAndHandsOver(t *testing.T) {
	yaml := input(t, "voter-never-leads")
	require.Equal(t, sim.Nobody, startPlacing(t, 1, yaml).leaderAt(25*time.Second))
	for _, protocol := range []string{"raft", "etcdraft"} {
		r := startPlacing(t, 1, yaml, "protocol="+protocol, "clocks=null", "witnesses=[2]")
		require.Equal(t, sim.NodeID(0), r.leaderAt(19*time.Second))
		r.requests = nil
		require.Equal(t, sim.NodeID(1), r.leaderAt(22*time.Second))
		require.Len(t, r.requests, 1)
	}
}

func TestLearnersNeverLeadOrVote(t *testing.T) {
	const yaml = `
nodes: 5
duration: 10s
clients: 2
leader: [3, 0]
params: {learners: [3, 4], snapshot-every: 3}
faults: [{crash: 3, at: 1s, for: 2s}, {kind: disk-lost, node: 4, at: 2s, for: 1s}, {crash: [0, 1], at: 6s}]`
	for _, protocol := range []string{"raft", "etcdraft"} {
		sets := []string{"protocol=" + protocol}
		if protocol == "etcdraft" { // the library panics if a follower loses entries that it has acknowledged
			sets = append(sets, "faults[1].at=0s")
		}
		r := startPlacing(t, 1, yaml, sets...)
		require.Equal(t, sim.NodeID(0), r.leaderAt(5*time.Second), protocol)
		v := r.world.View()
		for id := range sim.NodeID(5) {
			c := v.Process(id).(consensus.Node).Configuration()
			require.Equal(t, []sim.NodeID{0, 1, 2}, c.Voters, protocol)
			require.Equal(t, []sim.NodeID{3, 4}, c.Learners, protocol)
		}
		require.Greater(t, v.Process(3).(consensus.Node).First(), consensus.Index(20), "%s: a learner follows the log", protocol)
		require.Equal(t, sim.Nobody, r.leaderAt(9*time.Second), protocol)
	}
}

func causesOf(o *Outcome) map[measure.Term]time.Duration {
	down := map[measure.Term]time.Duration{}
	for _, outage := range o.Served.Outages {
		for _, part := range outage.Parts {
			down[part.Term] += part.Length()
		}
	}
	return down
}

func TestCausesCountOnlyVoters(t *testing.T) {
	const fromStart = "nodes: 5\nduration: 1m\nclients: 3\nparams: {learners: [3, 4]}\nleader: 0\nfaults: [{crash: 1, at: 19s}, {crash: 2, at: 20s}]"
	demoted := input(t, "learners-wrong-cause")
	const noQuorum = "it takes 2 of the 3 voters, and only n0 is running"
	for name, c := range map[string]struct {
		yaml   string
		sets   []string
		cause  measure.Term
		detail string
	}{
		"demoted, lost at once":    {demoted, nil, measure.Correlation, noQuorum}, // as without the learners
		"demoted, lost one by one": {demoted, []string{"faults[3]={crash: 1, at: 19s}", "faults[]={crash: 2, at: 20s}"}, measure.Quorum, noQuorum},
		"raft":                     {fromStart, []string{"protocol=raft"}, measure.Quorum, noQuorum},
		"etcdraft":                 {fromStart, []string{"protocol=etcdraft"}, measure.Quorum, noQuorum},
		"partition": {fromStart, []string{"protocol=raft", "faults[1]={isolate: 2, at: 20s}"}, measure.Partition,
			"no voter reaches more than 1"},
	} {
		t.Run(name, func(t *testing.T) {
			o := runServed(t, 1, c.yaml, append(c.sets, "duration=25s", "clients={count: 1, rate: 2/s}")...)
			require.Equal(t, 5*time.Second, causesOf(o)[c.cause])
			require.Contains(t, fmt.Sprint(o.caveats), "no quorum")
			require.Contains(t, fmt.Sprint(o.caveats), c.detail)
		})
	}
}

// A leader refuses writes for one election timeout while it waits for a dead server.
func TestHandOverCountsAsAnOutage(t *testing.T) {
	const yaml = `
nodes: 3
duration: 3s
leader: 0
faults: [{crash: 2, at: 1s}, {kind: ask, node: 0, operation: transfer, peers: [2], at: 2s}]`
	for _, protocol := range []string{"raft", "etcdraft"} {
		o := runServed(t, 1, yaml, "protocol="+protocol)
		require.Len(t, o.Served.Outages, 1, protocol)
		require.InDelta(t, 0.15, causesOf(o)[measure.Impaired].Seconds(), 0.006, protocol)
	}
}

func TestOnlyTheFirstPlacementIsPartOfTheStartup(t *testing.T) {
	for _, s := range stores {
		for seed := range uint64(3) {
			o := runServed(t, seed, s.scenario(time.Second), "duration=20s", "faults=[{crash: "+s.east+", at: 5s, for: 10s}]")
			outages := o.Served.Outages
			require.Equal(t, sim.Time(5*time.Second), outages[0].From, s.protocol)
			back := outages[len(outages)-1]
			require.Greater(t, back.From, sim.Time(15*time.Second), s.protocol)
			require.GreaterOrEqual(t, back.Length(), 45*time.Millisecond, "%s: one message to the east, and a round trip", s.protocol)
		}
	}
}

func TestPlacementIsNotAFault(t *testing.T) {
	o := executed(t, planned(t, stores[0].scenario(time.Second), "duration=5s", "leader=west"))
	require.Equal(t, sim.Pass, o.Verdict())
	require.Empty(t, o.Plan.Faults)
	for _, e := range o.Trace.Events {
		require.False(t, e.Kind.Fault(), "%v", e)
	}
	require.Equal(t, "5 servers; leader in west; 5s", SetupLines(o.Plan.Scenario.Setup())[0])
	require.NotContains(t, strings.Join(SetupLines(o.Plan.Scenario.Setup()), "\n"), "faults")

	// A leader that is in place leaves no mark on the run.
	alone := func(sets ...string) uint64 {
		return executed(t, planned(t, "protocol: raft\nnodes: 1\nduration: 2s", sets...)).Result.Digest
	}
	require.Equal(t, alone(), alone("leader=0"))
}

func TestForkPlacesTheLeaderToo(t *testing.T) {
	r := startPlacing(t, 1, stores[0].scenario(time.Second), "duration=20s", "faults=[{crash: [0, 1], at: 5s, for: 5s}]")
	require.Equal(t, "central", r.siteAt(10500*time.Millisecond))
	fork, err := r.world.Fork()
	require.NoError(t, err)
	require.Equal(t, "east", r.siteAt(20*time.Second))
	require.Equal(t, r.world.Digest(), fork.Run().Digest)
}

func TestWindowsIncludeTheReturnOfTheLeader(t *testing.T) {
	const yaml = "protocol: raft\nnodes: 3\nleader: 0\nduration: 100h\navailability: {window: 3s}\nfaults: [{crash: 0, at: 10h, for: 1h}]"
	outages := runServed(t, 1, yaml).Served.Outages
	require.Len(t, outages, 2)
	require.InDelta(t, (11 * time.Hour).Seconds(), outages[1].From.Sub(0).Seconds(), 1)
}

// chair is a protocol without timers, in which a node passes its role on when asked, unless it is stubborn.
type chair struct{ leads, isStubborn bool }

type passTo struct{ Node sim.NodeID }

func (c *chair) Init(env *sim.Env)     { c.leads = env.ID() == 0 }
func (c *chair) Timeout(*sim.Env, any) {}

func (c *chair) Request(_ string, with []sim.NodeID) sim.Message { return passTo{with[0]} }

func (c *chair) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if c.isStubborn {
		return
	}
	to := m.(passTo).Node
	c.leads = to == env.ID()
	if !c.leads {
		env.Send(to, m)
	}
}

func (c *chair) Badge() (role, text string) {
	if c.leads {
		return "chair", ""
	}
	return "member", ""
}

func chairCatalog(t *testing.T, operations ...string) *Catalog {
	type params struct {
		Stubborn bool `yaml:"stubborn"`
	}
	build := func(p params, _ int) (declare.Instance, error) {
		return declare.Instance{New: func(sim.NodeID) sim.Process { return &chair{isStubborn: p.Stubborn} }}, nil
	}
	p := declare.Protocol{Name: "chair", Roles: []string{"chair", "member"}, Leader: "chair", Operations: operations}
	c, err := NewCatalog([]declare.Protocol{declare.Of(params{}, build, p)}, nil)
	require.NoError(t, err)
	return c
}

func TestOwnProtocolIsPlacedAndItsRunEnds(t *testing.T) {
	const yaml = "protocol: chair\nnodes: 3\nleader: 2\nfaults: [{pause: 2, at: 0s, for: 1h}]"
	for isStubborn, want := range map[bool]sim.NodeID{false: 2, true: 0} {
		s, err := chairCatalog(t, "transfer").Read("a.yaml", []byte(yaml), fmt.Sprint("params.stubborn=", isStubborn))
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		w, err := sim.New(p.Config)
		require.NoError(t, err)
		result := w.Run()
		require.NoError(t, result.Err)
		require.Equal(t, []sim.NodeID{want}, w.View().Holders("chair"))
		require.Less(t, result.Now, sim.Time(time.Hour+time.Second))
		require.Less(t, result.Events, uint64(50), "the controller sleeps while nothing happens")
	}
	_, err := chairCatalog(t).Read("a.yaml", []byte(yaml))
	require.ErrorContains(t, err, "a.yaml:3:9: $.leader: got leader with chair, which cannot transfer leadership")
}

func TestErrorsOfRoles(t *testing.T) {
	yaml := "protocol: raft\nregions: [east, east, west]\nduration: 1s" + strings.Replace(threeSites, "leader: [east, central]", "", 1)
	for sets, want := range map[string]string{
		"params.learners=[0,1,2]":                 "$.params.learners: got a list of all servers, want at least one server left to vote",
		"params.learners=[3]":                     "$.params.learners[0]: got node 3, want a server from 0 to 2",
		"protocol=etcdraft params.learners=[1,1]": "$.params.learners[1]: got node 1 again",
		"leader=eats":                             "nearest is east",
		"leader=[east,3]":                         "$.leader[1]: got node 3, want a server from 0 to 2",
		"leader=[]":                               "want a site, a zone or a node number",
		"leader=[1.5]":                            "$.leader[0]: got 1.5",
		"leader=west params.learners=[2]":         "got west, but n2 is a learner",
		"leader=west witnesses=[2]":               "got west, but n2 is a witness",
		"leader=0 protocol=primary-backup":        "got 0, but n0 is the view service",
		"leader=0 protocol=quorum":                "got leader with quorum, which has no leader",
		"witnesses=[0] protocol=quorum":           "got witnesses with quorum, which has no leader",
		"witnesses=[3]":                           "$.witnesses[0]: got node 3",
		"witnesses=[-1]":                          "$.witnesses[0]: got -1",
		"witnesses=[1,1]":                         "$.witnesses[1]: got node 1 again",
		"witnesses=[2] params.learners=[2]":       "got node 2, which is a learner",
		"witnesses=[0,1] params.learners=[2]":     "at least one left to which a witness can hand over",
	} {
		_, err := known.Read("a.yaml", []byte(yaml), strings.Fields(sets)...)
		require.ErrorContains(t, err, want, sets)
	}
}

// n1 takes over, but n0 and n2 never hear of that. n0 must not answer from its lease, either to a client or to n2.
func TestEtcdLeaseEndsWithATransfer(t *testing.T) {
	const yaml = `
protocol: etcdraft
nodes: 5
duration: 6s
leader: 0
params: {reads: lease, check-quorum: true, follower-reads: true, election-min: 1s, tick: 20ms}
clients: {count: 8, timeout: 50ms, deadline: 100ms, start: 4s, sticky: false, workload: {think: 10ms, keys: {count: 1}}}
checks: [linearizable]
faults:
  - {kind: partition, from: [1, 3, 4], to: [0, 2], one-way: true, at: 5s}
  - {kind: ask, node: 0, operation: transfer, peers: [1], at: 5s}`
	for seed := range uint64(long.Size(1, 20)) {
		require.Equal(t, sim.Pass, runServed(t, seed, yaml).Verdict(), "seed %d", seed)
	}
}
