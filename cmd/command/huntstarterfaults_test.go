package command

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/scenarios/starterhunt"
	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/models/dist"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// faultsSeen holds the nodes that each kind of fault has hit. A fault of the network has the node sim.Nobody.
type faultsSeen map[kinds.Kind]map[sim.NodeID]bool

func (s faultsSeen) add(k kinds.Kind, id sim.NodeID) {
	if s[k] == nil {
		s[k] = map[sim.NodeID]bool{}
	}
	s[k][id] = true
}

func (s faultsSeen) nodes(of ...kinds.Kind) (ids []sim.NodeID) {
	for _, k := range of {
		ids = slices.AppendSeq(ids, maps.Keys(s[k]))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// observer recognizes the faults of one run from its events.
func (s faultsSeen) observer(p *scenario.Plan) sim.ObserverFunc {
	slowest := time.Duration(p.Scenario.Network.Latency.Dist.(dist.Uniform).Hi)
	began := map[uint64]sim.Time{}
	latest := map[[2]sim.NodeID]uint64{}
	return func(e *sim.Event) {
		see := func(k kinds.Kind, id sim.NodeID, happened bool) {
			if happened {
				s.add(k, id)
			}
		}
		if int(e.Node) >= p.Scenario.NodeCount() && e.Kind != sim.Deliver && e.Kind != sim.Drop && e.Kind != sim.Send {
			see(kinds.ClientCrashes, sim.Nobody, e.Kind == sim.Crashed)
			return
		}
		switch e.Kind {
		case sim.Send, sim.Persist:
			began[e.ID] = e.Time
		case sim.Deliver:
			if e.From == e.To {
				break
			}
			link := [2]sim.NodeID{e.From, e.To}
			see(kinds.Late, sim.Nobody, e.Time.Sub(began[e.Link]) > slowest && !s[kinds.Pauses][e.To])
			see(kinds.Duplicated, sim.Nobody, e.Copy > 0)
			see(kinds.Reordered, sim.Nobody, e.K < latest[link])
			latest[link] = max(latest[link], e.K)
		case sim.Drop:
			see(kinds.Lost, sim.Nobody, e.Cause == sim.Loss)
			see(kinds.Partitions, sim.Nobody, e.Cause == sim.Partition)
		case sim.Durable:
			see(kinds.SlowWrites, sim.Nobody, e.Time > began[e.Link])
		case sim.WriteLost:
			see(kinds.TornWrites, sim.Nobody, e.Fate == sim.WriteTorn)
		case sim.Crashed:
			s.add(kinds.CrashStop, e.Node)
		case sim.Recovered:
			s.add(kinds.CrashRecovery, e.Node)
		case sim.Paused:
			s.add(kinds.Pauses, e.Node)
		case sim.WallStepped:
			s.add(kinds.WallSteps, e.Node)
		}
		switch e.Action().(type) {
		case sim.StepClock:
			s.add(kinds.Jumps, e.Node)
		case sim.ResetClock:
			s.add(kinds.Reboots, e.Node)
		case sim.LoseDisk:
			s.add(kinds.LostDisks, e.Node)
		case sim.Rot:
			s.add(kinds.CorruptDisks, e.Node)
		case sim.Lie:
			s.add(kinds.Lies, e.Node)
		}
		isServer := e.Node >= 0 && int(e.Node) < p.Scenario.NodeCount()
		see(kinds.Drift, e.Node, isServer && e.Local != sim.Local(e.Time) && !s[kinds.Jumps][e.Node])
	}
}

// checkStarterHunt runs the hunt of a starter. Each fault that the hunt names must hit every eligible node in some run, and
// each run must stay within the protocol's number of faulty nodes.
func checkStarterHunt(t *testing.T, protocol string, runs uint64, also []string, sets ...string) {
	catalog := experiments.Catalog().StartersFirst() // a copy, since Intercept changes it
	starter, _, err := catalog.Open(protocol, sets...)
	require.NoError(t, err)
	in, err := starter.Declaration().Build(starter.Params, starter.NodeCount())
	require.NoError(t, err)
	counted := kinds.List{kinds.LostDisks, kinds.CorruptDisks, kinds.Lies}
	if in.Assumes.Excludes&declare.TooManyFaulty != 0 {
		counted = append(counted, kinds.CrashStop)
	}

	var mu sync.Mutex
	seen := faultsSeen{}
	mostFaulty := 0
	catalog.Intercept(func(p *scenario.Plan, execute func(sim.Observer)) {
		run := faultsSeen{}
		execute(run.observer(p))
		mu.Lock()
		defer mu.Unlock()
		mostFaulty = max(mostFaulty, len(run.nodes(counted...)))
		for k := range run {
			for id := range run[k] {
				seen.add(k, id)
			}
		}
	})
	s, added, err := starterhunt.Of(starter, also)
	require.NoError(t, err)
	named, _ := starterhunt.Acting(s, added)
	first := 1 + uint64(tier.Offset())
	found, err := (&hunt.Hunt{Scenario: s, First: first, Last: first + runs - 1, Swarm: true, KeepGoing: true}).Run()
	require.NoError(t, err)
	if also == nil {
		require.Empty(t, found.Failures)
	}
	require.LessOrEqual(t, mostFaulty, max(in.Assumes.MaxFaulty, 1))

	var servers, mayFail []sim.NodeID
	for id := range sim.NodeID(s.NodeCount()) {
		servers = append(servers, id)
		if !slices.Contains(in.Assumes.StayUp, id) {
			mayFail = append(mayFail, id)
		}
	}
	require.NotEmpty(t, named)
	for _, k := range named {
		want := []sim.NodeID{sim.Nobody}
		switch k {
		case kinds.Pauses, kinds.Drift, kinds.Jumps, kinds.WallSteps:
			want = servers
		case kinds.CrashStop, kinds.CrashRecovery, kinds.Reboots, kinds.LostDisks, kinds.CorruptDisks, kinds.Lies:
			want = mayFail
		}
		// The swarm also tries clusters that are larger than the starter's, but too seldom to hit every added node.
		hit := slices.DeleteFunc(seen.nodes(k), func(id sim.NodeID) bool { return int(id) >= s.NodeCount() })
		require.Equal(t, want, hit, k.String())
	}
	if in.Assumes.Excludes&declare.Reordering != 0 {
		require.Empty(t, seen[kinds.Reordered])
	}
}

func TestStarterHuntInjectsTheFaultsThatItNames(t *testing.T) {
	checkStarterHunt(t, "fifo-broadcast", 40, nil)
	checkStarterHunt(t, "generals", 120, nil)

	long.Only(t, "hunts every protocol twice")
	for _, p := range experiments.Catalog().Protocols() {
		if p.Starter.Needs != "" || p.Name == "services" {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			runs := uint64(300)
			if p.Serves || p.Name == "gossip" { // their runs are long
				runs = 60
			}
			var sets []string
			if p.Name == "etcdraft" { // the library has a real bug; see protocols/etcdraft/divergence/README.md
				sets = []string{"params.durable-votes=true"}
			}
			checkStarterHunt(t, p.Name, runs, nil, sets...)
			checkStarterHunt(t, p.Name, runs, starterhunt.Requests(), sets...)
		})
	}
	checkStarterHunt(t, "generals", 300, []string{"lies"}, "nodes=7", "params.m=2")
	checkStarterHunt(t, "ben-or", 300, nil, "nodes=5")
}

func TestStarterHuntOfAHugeClusterSpreadsItsLiars(t *testing.T) {
	long.Only(t, "reads a scenario with a thousand cases")
	text := passes(t, "show gossip --nodes 3000 --also lies")
	require.Equal(t, 1000, strings.Count(text, "from-n"))
	require.Contains(t, text, "[2997]")
}

func TestStarterHuntKeepsOrderOnlyIfNeededOrChosen(t *testing.T) {
	for args, want := range map[string]bool{
		"raft":                         false,
		"raft --network wan":           false,
		"raft --network async":         false,
		"raft --set network.fifo=true": true,
		"raft --network wan --set network.fifo=true": true,
		"raft --set network={fifo:\ttrue}":           true,
		"lamport-mutex":                              true,
		"lamport-mutex --network 1ms..5ms":           true,
		"lamport-mutex --network async":              true,
		"lamport-mutex --set network.fifo=false":     false,
	} {
		code, text, errs := lightcone(t, strings.Split("show --hunt "+args, " ")...)
		require.Equal(t, exitPass, code, errs)
		s, err := experiments.Catalog().Read("hunt.yaml", []byte(text))
		require.NoError(t, err)
		require.Equal(t, want, s.Network.FIFO, args)
	}
}

func TestStarterHuntNamesOnlyFaultsThatCanAct(t *testing.T) {
	inEmptyDir(t)
	list := regexp.MustCompile(`adds (.*?) (warning:|as a file:)`)
	for _, c := range []struct {
		args, want string
		warnings   int
	}{
		{"raft --duration 5s --loss 0 --drift 0ppm --set disk.latency=0s",
			"late messages, duplicated messages, reordered messages, partitions, crash-recovery, pauses, clock jumps, reboots and crashes of clients", 0},
		{"--protocol two-phase-commit --also lies", "late messages, lost messages, duplicated messages, reordered messages, " +
			"partitions, crash-recovery, pauses, clock drift, clock jumps, slow writes and reboots", 1},
		{"idle --also lies,torn-writes,lost-disks,corrupt-disks", "crash-recovery, pauses, clock jumps and reboots", 4},
		// With a constant latency, no message can overtake another.
		{"generals --latency 1ms --set network.duplicate=0 --set network.reorder=null", "crash-recovery, clock drift, lies and reboots", 0},
	} {
		_, _, errs := lightcone(t, strings.Fields("hunt --runs 1 --shrink 0 --reruns 0 --why=false "+c.args)...)
		got := list.FindStringSubmatch(strings.Join(strings.Fields(errs), " "))
		require.NotNil(t, got, errs)
		require.Equal(t, c.want, got[1], c.args)
		require.Equal(t, c.warnings, strings.Count(errs, "warning:"), errs)
	}
}

func TestStarterHuntFindsTheBugsOfFIFOBroadcast(t *testing.T) {
	inEmptyDir(t)
	starter, _, err := experiments.Catalog().StartersFirst().Open("fifo-broadcast")
	require.NoError(t, err)
	bugs := starter.Declaration().Bugs
	require.Len(t, bugs, 3)
	for _, bug := range bugs[:long.Size(1, len(bugs))] {
		line := "hunt --protocol fifo-broadcast --runs 300 --shrink 0 --reruns 0 --why=false --set params.bug=" + bug.Name
		code, out, errs := lightcone(t, strings.Fields(line)...)
		require.Equal(t, exitFailed, code, out+errs)
		require.Contains(t, out, "violation: "+bug.Property)
	}
}

func TestStarterHuntLetsAReplicaLie(t *testing.T) {
	long.Only(t, "minimizes a failure of a store")
	inEmptyDir(t)
	code, out, errs := lightcone(t, strings.Fields("hunt primary-backup --duration 5s --also lies --runs 200 --reruns 0 --why=false -o found")...)
	require.Equal(t, exitFailed, code, out+errs)
	require.Contains(t, out, "violation: linearizable")
	require.Regexp(t, `n[12] begins to lie`, out, "n0 is the view service")
	require.NotContains(t, out, ".nodes=", "a minimized run lists its faults, and needs no setting for their nodes")
	code, out, errs = lightcone(t, "replay", "found/repro.json")
	require.Equal(t, exitFailed, code, out+errs)
}
