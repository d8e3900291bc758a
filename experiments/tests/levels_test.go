package tests

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/hunttest"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/quorum"
	"lightcone/sim"
	"lightcone/sim/check"
)

// twoSites has three replicas in each of two sites, and one client in dc2.
const twoSites = `protocol: quorum
regions: [dc1, dc1, dc1, dc2, dc2, dc2]
params: {replicas: 6, timeout: 100ms}
network:
  fifo: true
  matrix: |
    from,to,ms
    dc1,dc1,2
    dc2,dc2,2
    dc1,dc2,40
disk: {latency: 0ms}
duration: 1s
clients:
  count: 1
  regions: [dc2]
  near: true
  timeout: 200ms
  workload: {think: 10ms, keys: {count: 12}, mix: {get: 1, put: 1}}
`

func levels(read, write string, more ...string) []string {
	return append([]string{"params.read=" + read, "params.write=" + write}, more...)
}

func runLevels(t *testing.T, sets ...string) *scenario.Outcome {
	t.Helper()
	o, err := notedPlan(t, twoSites, sets...).Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	return o
}

func TestLatencyOfALevelIsTheSumOfItsRoundTrips(t *testing.T) {
	const within, between = 2 * time.Millisecond, 40 * time.Millisecond
	toReplicas := map[string]time.Duration{"local-quorum": within, "quorum": between, "each-quorum": between, "three": within}
	for _, pair := range [][2]string{{"local-quorum", "each-quorum"}, {"each-quorum", "local-quorum"}, {"quorum", "three"}} {
		history := runLevels(t, levels(pair[0], pair[1])...).History
		require.Greater(t, len(history), 15)
		for _, op := range history[:len(history)-1] {
			level := pair[0]
			if op.Op.Kind.Writes() {
				level = pair[1]
			}
			require.Equal(t, within+toReplicas[level], op.Return.Sub(op.Invoke), "%v at %s", op.Op, level)
		}
	}
}

func TestOnlyLocalLevelsSurviveTheLossOfTheOtherSite(t *testing.T) {
	names := []string{"quorum", "local-quorum", "each-quorum"}
	for _, read := range names {
		for _, write := range names {
			o := runLevels(t, levels(read, write, "faults=[{crash: [0, 1, 2], at: 0s}]", "duration=2s")...)
			for _, op := range o.History[:len(o.History)-1] {
				level := read
				if op.Op.Kind.Writes() {
					level = write
				}
				require.Equal(t, level == "local-quorum", op.Outcome == check.OK, "%v with R=%s, W=%s", op.Op, read, write)
			}
			survives := read == "local-quorum" && write == "local-quorum"
			require.Equal(t, survives, len(o.Served.Outages) == 0, "R=%s, W=%s", read, write)
		}
	}
}

func TestDeadStoreNamesTheSiteWithoutAQuorum(t *testing.T) {
	for _, c := range []struct{ read, write, crashed, want string }{
		{"local-quorum", "each-quorum", "0, 1", "no quorum in dc1: a write at each-quorum needs 2 of the 3 replicas in dc1, and n3 can use 1"},
		{"local-quorum", "local-quorum", "0, 1, 2, 3, 4", "no quorum in dc2: a read at local-quorum needs 2 of the 3 replicas in dc2, and n5 can use 1"},
		{"local-quorum", "quorum", "0, 1, 2", "no quorum: for all keys, no server reaches enough replicas to both read and write"},
	} {
		p := notedPlan(t, twoSites, levels(c.read, c.write, "faults=[{crash: ["+c.crashed+"], at: 0s}]")...)
		var cause, detail string
		p.Config.Properties = append(p.Config.Properties, sim.Property{Name: "look", Mode: sim.Always, Check: func(v sim.View) error {
			cause, detail = p.Instance.Lacks(v)
			return nil
		}})
		_, err := p.Execute(scenario.Execution{Quick: true})
		require.NoError(t, err)
		require.Equal(t, c.want, cause+": "+detail)
	}
}

func TestLocalReadsMissOnlyLocalWritesOfTheOtherSite(t *testing.T) {
	staleReads := func(write, clients string) int {
		sets := levels("local-quorum", write, "clients.count=2", "clients.regions="+clients, "clients.workload.keys.count=1")
		return check.MeasureStaleness(runLevels(t, sets...).History, nil).Stale
	}
	require.Positive(t, staleReads("local-quorum", "[dc1, dc2]"))
	require.Zero(t, staleReads("local-quorum", "[dc2]"))
	require.Zero(t, staleReads("each-quorum", "[dc1, dc2]"))
}

func TestDeleteAtALocalLevelReachesTheOtherSite(t *testing.T) {
	sets := levels("local-quorum", "each-quorum", "clients.workload.mix={put: 1, delete: 1}")
	history := runLevels(t, sets...).History
	for _, op := range history[:len(history)-1] {
		require.Equal(t, check.OK, op.Outcome, "%v", op.Op)
	}
}

func TestPlantedBugsAreCaughtUnderLevels(t *testing.T) {
	const ackStored = "an acknowledged write is on a write quorum"
	slowReplica := []string{"clients.count=4", "clients.regions=[dc1, dc2]", "clients.workload.keys.count=3", "network.loss=0.2", "duration=10s"}
	for _, c := range []struct {
		sets     []string
		property string
	}{
		{levels("local-quorum", "local-quorum", "params.bug=ack-early"), ackStored},
		{levels("local-quorum", "each-quorum", "params.bug=ack-early", "network.jitter=uniform(0ms, 5ms)", "disk.latency=uniform(1ms, 90ms)"), ackStored},
		{levels("local-quorum", "each-quorum", append(slowReplica, "params.bug=read-quorum-short")...), "no read is stale"},
	} {
		verdict, failed := (&tried{verdicts: runLevels(t, c.sets...).Verdicts}).alarm()
		require.True(t, failed, "%v", c.sets)
		require.Equal(t, c.property, verdict.Name)
		_, failed = (&tried{verdicts: runLevels(t, append(c.sets, `params.bug=""`)...).Verdicts}).alarm()
		require.False(t, failed, "%v", c.sets)
	}
}

func TestLevelsExpand(t *testing.T) {
	for want, sets := range map[string][]string{
		"N=6, R=4, W=6": levels("quorum", "ALL"),
		"N=3, R=1, W=2, each key on 3 of the 6 servers":                                          levels("one", "QUORUM", "params.replicas=3"),
		"N=3, R=3, W=3, each key on 3 of the 6 servers, votes follow each key's preference list": levels("quorum", "quorum", "params.votes=[2, 1, 1]"),
		"N=6, R=local-one, W=each-quorum":                                                        {"params.r=LOCAL_ONE", "params.w=each-quorum"},
		"N=4, R=local-quorum, W=local-quorum, each key on 4 of the 6 servers":                    levels("local-quorum", "local-quorum", "params.replicas=4", "nodes=6", "regions=[dc1, dc2]"),
		"N=6, R=2, W=each-quorum":                                                                {"params.write-level=each-quorum"},
	} {
		sets = append(sets, "duration=100ms")
		require.Equal(t, want, notedPlan(t, twoSites, sets...).Instance.Mode)
		for _, expanded := range []bool{false, true} {
			shown, err := experiments.Catalog().Rewritten(nil, "s.yaml", twoSites, sets, expanded)
			require.NoError(t, err)
			require.Equal(t, digestOfText(t, twoSites, sets...), digestOfText(t, shown))
		}
	}
}

func TestOverrideWinsOverTheLevelOfAFile(t *testing.T) {
	expanded, err := experiments.Catalog().Rewritten(nil, "s.yaml", twoSites, levels("local-quorum", "4"), true)
	require.NoError(t, err)
	require.Contains(t, expanded, "read-level: local-quorum")
	for want, set := range map[string]string{
		"N=6, R=3, W=4":                      "params.r=3",
		"N=6, R=each-quorum, W=4":            "params.read=each-quorum",
		"N=6, R=local-quorum, W=each-quorum": "params.write-level=each-quorum",
	} {
		require.Equal(t, want, notedPlan(t, expanded, set).Instance.Mode)
		shown, err := experiments.Catalog().Rewritten(nil, "s.yaml", expanded, []string{set}, false)
		require.NoError(t, err)
		require.Equal(t, want, notedPlan(t, shown).Instance.Mode)
	}
}

func TestLevelsAreValidated(t *testing.T) {
	for set, want := range map[string]string{
		"params={replicas: 1, read: local-quorum, write: 1}": "some keys have no replica in dc2, want one in every site for a level by site, as with --set params.replicas=6",
		"params.narrow=true":            "params.narrow=false",
		"params.sloppy=true":            "params.sloppy=false",
		"params.votes=[1, 1, 1]":        "no params.votes",
		"params.write=local":            "local-quorum, each-quorum",
		"params.write-level=serial":     "local-quorum or each-quorum",
		"params.read-level=each-quorum": "both read and read-level",
		"params.sites=[dc2, dc1]":       "remove this key",
	} {
		_, err := experiments.Catalog().Read("s.yaml", []byte(twoSites), "params.read=local-quorum", set)
		require.ErrorContains(t, err, want, set)
	}
	_, err := experiments.Catalog().Read("s.yaml", []byte(shortQuorum), "params.read-level=local-quorum")
	require.ErrorContains(t, err, "want sites or regions")
}

func TestEditorsAcceptLevels(t *testing.T) {
	schema := publishedSchema(t)
	with := func(params map[string]any) error {
		return schema.Validate(map[string]any{"protocol": "quorum", "nodes": 3, "duration": "1s", "params": params})
	}
	require.NoError(t, with(map[string]any{"read": "local-quorum", "w": "EACH_QUORUM"}))
	require.NoError(t, with(map[string]any{"r": 1, "write": 2}))
	require.Error(t, with(map[string]any{"read": "local"}))
}

// withLevels turns a random scenario of quorum into one with levels by site. It returns false if the scenario has too few
// nodes, or would take long.
func (s *draft) withLevels(seed uint64) bool {
	if s.nodes < 2 || s.duration > 2*time.Second {
		return false
	}
	d := drawsOf("levels", seed)
	s.regions = []string{"us-east-1", "us-east-2", "ca-central-1"}[:d.from(2, min(3, s.nodes))]
	replicas := s.nodes
	switch {
	case d.chance(0.5):
		for len(s.regions) < s.nodes { // sites of unequal sizes
			s.regions = append(s.regions, d.one(s.regions...))
		}
	case s.nodes%len(s.regions) == 0:
		replicas = d.from(len(s.regions), s.nodes)
	}
	s.network.drop("latency")
	s.network.set("matrix", "aws")

	pair := []string{d.one("local-one", "local-quorum", "each-quorum"), d.one("local-quorum", "each-quorum", "quorum", "all")}
	if d.chance(0.5) {
		slices.Reverse(pair)
	}
	s.params.drop("narrow", "sloppy")
	s.params.set("replicas", replicas)
	s.params.set("read", pair[0])
	s.params.set("write", pair[1])
	return true
}

func TestLevelsRaiseNoAlarmInRandomScenarios(t *testing.T) {
	wanted := tier.Size(3, 40, 2000)
	runs, refused := 0, 0
	for seed := uint64(tier.Offset() + 1); runs < wanted; seed++ {
		s := anything(quorum.Protocol(), seed)
		if !s.withLevels(seed) {
			continue
		}
		r, err := tryDraft(quorum.Protocol(), s, seed)
		if err != nil {
			refused++
			require.LessOrEqual(t, 5*refused, wanted+10, "most scenarios must be valid: %v", err)
			continue
		}
		runs++
		if v, failed := r.alarm(); failed {
			t.Fatalf("%v %s: %.600s\n%s\n%s", v.Verdict, v.Name, v.Detail, r.save(t), r.text)
		}
	}
	t.Logf("%d runs, and %d scenarios refused", runs, refused)
}

func TestLevelsRaiseNoAlarmInAHunt(t *testing.T) {
	long.Only(t, "a hunt")
	for _, write := range []string{"local-quorum", "each-quorum"} {
		t.Run(write, func(t *testing.T) {
			text := strings.Replace(twoSites, "replicas: 6", fmt.Sprintf("replicas: 6, read: local-quorum, write: %s", write), 1)
			sets := []string{
				"duration=2s", "clients.count=4", "clients.regions=[dc1, dc2]", "clients.workload.keys.count=3", "clients.workload.think=50ms",
				"network.fifo=false", "network.loss=0.05", "network.duplicate=0.05", `disk={latency: "uniform(1ms, 5ms)", kept: 0.3, torn: 0.3}`,
				"faults=[{kind: crash, mtbf: 3s, mttr: 300ms}, {kind: partition, mtbf: 2s, mttr: 500ms}]",
			}
			text, err := experiments.Catalog().Rewritten(nil, "s.yaml", text, sets, false)
			require.NoError(t, err)
			file := filepath.Join(t.TempDir(), "scenario.yaml")
			require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
			hunttest.Swarm(t, file, tier.Size(0, 100, 1000), quorum.Protocol())
		})
	}
}
