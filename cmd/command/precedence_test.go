package command

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/quorum"
)

const casesWithFaults = `{protocol: raft, nodes: 3, duration: 3s, timers: auto, clients: 3, seeds: 1, vary: {setup: {cases: {
  near: {network: lan, faults: [{pause: 0, for: 1s}]},
  far: {network: 20ms, faults: [{pause: 1, for: 1s}]}}}}}`

const twoProtocols = `{protocol: quorum, nodes: 3, duration: 3s, network: {latency: 1ms, loss: 5%}, clients: 3, seeds: 1,
  vary: {protocol: [quorum, abd]}}`

func writeSweeps(t *testing.T) {
	t.Helper()
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("cases.yaml", []byte(casesWithFaults), 0o644))
	require.NoError(t, os.WriteFile("protocols.yaml", []byte(twoProtocols), 0o644))
}

// plannedPoints returns the scenarios that the shards of a plan would run.
func plannedPoints(t *testing.T, arguments string) (points []*scenario.Scenario) {
	t.Helper()
	dir := t.TempDir()
	passes(t, "plan "+arguments+" --yes --out "+dir)
	data, err := os.ReadFile(dir + "/plan.json")
	require.NoError(t, err)
	w, err := sweep.ReadPlan(experiments.Catalog(), "plan.json", data)
	require.NoError(t, err)
	for i := range w.Extent().Points {
		at, err := w.At(w.Point(i))
		require.NoError(t, err)
		points = append(points, at)
	}
	return points
}

func TestNarrowerSettingHoldsAtEveryLevel(t *testing.T) {
	writeSweeps(t)
	const short = "raft --duration 2s --seeds 1 "

	points := plannedPoints(t, short+"--loss 20% --vary network=lan,wan")
	for _, at := range points {
		require.EqualValues(t, 0.2, *at.Network.Loss)
	}
	require.Less(t, points[0].Network.Latency.Dist.Quantile(1), points[1].Network.Latency.Dist.Quantile(0))

	for i, at := range plannedPoints(t, short+"--set clients.timeout=50ms --vary clients=1,5") {
		require.EqualValues(t, 50*time.Millisecond, at.Clients.Timeout)
		require.Equal(t, []int{1, 5}[i], at.Clients.Count)
	}

	for _, at := range plannedPoints(t, "cases.yaml --crash leader") {
		require.Len(t, at.Faults, 2)
		require.Equal(t, "pause", at.Faults[0].Kind)
		require.Equal(t, "crash", at.Faults[1].Kind)
	}

	for i, at := range plannedPoints(t, short+"--vary network.loss=0.1,0.2 --vary network=lan,wan") {
		require.EqualValues(t, []float64{0.1, 0.1, 0.2, 0.2}[i], *at.Network.Loss)
	}
}

func TestFlagHoldsInsideAWiderOverride(t *testing.T) {
	inEmptyDir(t)
	out := passes(t, "show small.yaml --loss 20% --crash 2 --set network=5ms --set faults=null")
	require.Contains(t, out, "loss: 0.2")
	require.Contains(t, out, "crash: 2")
	require.NotContains(t, out, "pause")
}

func TestSettingThatLosesIsNamed(t *testing.T) {
	writeSweeps(t)
	const plan = "plan --duration 2s --seeds 1 --yes "
	for flags, warning := range map[string]string{
		"raft --loss 20% --vary network.loss=0,0.1":                   "network.loss=20% has no effect",
		"raft --loss 20% --set network.loss=0.1":                      "--loss 20% has no effect",
		"raft --latency 5ms --vary network=lan,wan":                   "the levels lan and wan of network are the same",
		"raft --loss 20% --vary network=lan,wan":                      "",
		"raft --crash 1 --crash 2":                                    "",
		"quorum --set params.r=2 --set params.read=1":                 "params.r=2 has no effect",
		"raft --loss 1% --set network={\"loss\":0.5}":                 "has no effect on network.loss",
		"raft --vary network.loss=0,0.1 --set network={\"loss\":0.5}": "has no effect on network.loss",
		"cases.yaml --network wan":                                    "network=wan has no effect",
	} {
		code, out, errs := lightcone(t, strings.Fields(plan+flags+" --out "+t.TempDir())...)
		require.Equal(t, exitPass, code, errs)
		if warning == "" {
			require.NotContains(t, out+errs, "warning", flags)
		}
		require.Contains(t, out+errs, warning, flags)
	}
}

// A saved list of overrides is in the order in which its run applied them.
func TestSavedOverridesKeepTheirOrder(t *testing.T) {
	s, err := experiments.Catalog().ReadSaved("old", "{protocol: raft, nodes: 3, duration: 1s}", nil, []string{"network.loss=20%", "network=lan"})
	require.NoError(t, err)
	require.Nil(t, s.Network.Loss)
}

func TestShownSweepHasTheSamePoints(t *testing.T) {
	long.Only(t, "repeats a sweep")
	writeSweeps(t)
	for _, arguments := range []string{
		"cases.yaml --crash leader --crash 2@1s --loss 1%",
		"protocols.yaml --set clients.timeout=100ms",
		"protocols.yaml --set clients.timeout=50ms --set vary.clients.timeout=[50ms,90ms]",
		"protocols.yaml --set clients.rate=50/s --crash leader",
	} {
		require.NoError(t, os.WriteFile("shown.yaml", []byte(passes(t, "show "+arguments)), 0o644))
		want := plannedPoints(t, arguments)
		for i, got := range plannedPoints(t, "shown.yaml") {
			require.Equal(t, want[i].Document().Plain(), got.Document().Plain(), arguments)
		}
	}

	code, _, errs := lightcone(t, "show", "protocols.yaml", "--expand")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "protocol=abd")
	passes(t, "show protocols.yaml --expand --set vary=null")
}

func digestIn(t *testing.T, out string) string {
	t.Helper()
	digest := regexp.MustCompile(`digest \w{16}`).FindString(out)
	require.NotEmpty(t, digest, out)
	return digest
}

func TestComparisonSavesTheSweepThatItRan(t *testing.T) {
	long.Only(t, "writes reports")
	inEmptyDir(t)
	const flags = " --duration 4s --seeds 2 --network wan --crash leader --set clients.timeout=1s"
	compared := passes(t, "compare raft quorum --out a"+flags)
	require.Equal(t, digestIn(t, compared), digestIn(t, passes(t, "sweep a/study.yaml --out b")))
	require.NotContains(t, passes(t, "compare a b --only-differences"), "faults[", "both have one crash")
}

func TestComparisonVariesReplicasAndParameters(t *testing.T) {
	long.Only(t, "writes a report")
	inEmptyDir(t)
	passes(t, "compare raft primary-backup quorum --duration 2s --seeds 1 --vary nodes=3,5 --vary params.write=2,3 --out a")
	points := plannedPoints(t, "a/study.yaml")
	require.Len(t, points, 12)
	for i, at := range points {
		replicas := []int{3, 5}[i/2%2]
		switch at.Protocol {
		case "raft":
			require.Equal(t, replicas, at.NodeCount())
		case "primary-backup":
			require.Equal(t, replicas+1, at.NodeCount(), "with the view service")
		case "quorum":
			params := at.Params.(*quorum.Params)
			require.Equal(t, replicas, params.Replicas)
			require.Equal(t, replicas/2+1, params.Read)
			require.Equal(t, []int{2, 3}[i%2], params.Write)
		}
	}

	for _, flags := range []string{"--vary nodes=3,x", "--nodes 3 --vary nodes=3,5", "--vary params.none=1,2"} {
		code, _, _ := lightcone(t, strings.Fields("compare raft quorum "+flags)...)
		require.Equal(t, exitUsage, code, flags)
	}
}

func TestHuntKeepsTheNetworkThatAFlagSelects(t *testing.T) {
	long.Only(t, "hunts")
	inEmptyDir(t)
	// A run that reaches the limit prints its settings.
	for _, seed := range []string{"9..9", "10..10", "11..11"} {
		_, out, _ := lightcone(t, strings.Fields("hunt kv --network wan --duration 5s --set limits.events=10 --verbose --seeds "+seed)...)
		require.NotContains(t, out, "network.latency=")
	}
}

func TestSettingsThatMisleadGetAWarning(t *testing.T) {
	long.Only(t, "writes reports")
	inEmptyDir(t)
	const store = "run raft --duration 2s --set "
	for line, want := range map[string]string{
		store + "clients.workload.mix.get=1":                                  "the clients send no writes",
		store + "clients.workload.mix.put=9":                                  "the clients send no reads",
		store + "clients.workload.mix.get=9 --set clients.workload.mix.put=0": "",
		store + "clients.reads=100%":                                          "",
		"run clock-drift --drift 2ms/s,0ms/s --duration 3h":                   "drift faults add to clocks.drift",
		"run clock-drift --drift 2ms/s,0ms/s --duration 3h --set faults=null": "",
	} {
		out := passes(t, line)
		require.Equal(t, want != "", strings.Contains(out, "warning:"), line)
		require.Contains(t, unwrapped(out), want, line)
	}
}

func TestFirstGuessAtTheLossOfAsynchronousReplication(t *testing.T) {
	long.Only(t, "writes a report")
	inEmptyDir(t)
	const text = `{protocol: primary-backup, nodes: 3, duration: 6s, params: {lag: 200ms, replication: async},
  clients: {rate: 100/s, reads: 0%}, faults: [{at: 4s, crash: primary}]}`
	require.NoError(t, os.WriteFile("guess.yaml", []byte(text), 0o644))
	lost := func(flags string) float64 {
		var summary struct {
			Measures []struct {
				ID    string
				Value float64
			}
		}
		require.NoError(t, json.Unmarshal([]byte(passes(t, "run guess.yaml --json "+flags)), &summary))
		for _, m := range summary.Measures {
			if m.ID == "writes_lost" {
				return m.Value
			}
		}
		require.Fail(t, "the run has no metric writes_lost")
		return 0
	}
	const inFlight = 100 * 0.2 // Poisson, so its standard deviation is 4.5
	require.InDelta(t, inFlight, lost("--out async"), 14)
	require.Zero(t, lost("--out sync --set params.replication=sync"))
}
