package command

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments"
	"lightcone/internal/deployment"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/pingpong"
)

var realSystems = []string{"etcd", "patroni", "redis-sentinel", "kafka", "cassandra", "cockroachdb"}

// deploymentsOf runs stress with two seeds.
func deploymentsOf(t *testing.T, arguments string, more ...string) []*deployment.Point {
	t.Helper()
	out := printed(t, append(strings.Fields("stress --seeds 2 --json "+arguments), more...)...)
	var r deployment.Results
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	return r.Points
}

func rowNamed(t *testing.T, p *deployment.Point, name string) *deployment.Row {
	t.Helper()
	i := slices.IndexFunc(p.Cases, func(row *deployment.Row) bool { return row.Name == name })
	require.GreaterOrEqual(t, i, 0, "no case %q", name)
	return p.Cases[i]
}

func TestRealSystemsTakeTheUsualFlags(t *testing.T) {
	long.Only(t, "runs each system five times")
	inEmptyDir(t)
	for _, name := range realSystems {
		require.Contains(t, outputOf(t, "list systems"), name)
		require.Contains(t, outputOf(t, "show "+name), "Left out")
		for _, command := range []string{"run --nodes 5", "run --network wan", "run --sites a=1,b=1,c=1 --rtt 20ms", "sweep --seeds 2"} {
			require.Contains(t, outputOf(t, command+" "+name), "This is a model of how", "%s %s", command, name)
		}
	}
}

func TestOwnFileWinsOverARealSystem(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("etcd", []byte("protocol: quorum\nnodes: 3\nnetwork: lan\nduration: 1s\n"), 0o600))
	require.Contains(t, outputOf(t, "show etcd"), "protocol: quorum")
}

func TestRealSystemsBehaveAsDocumented(t *testing.T) {
	long.Only(t, "runs stress with long timers")
	inEmptyDir(t)
	const threeSites = " --sites a=1+witness,b=1+witness,c=witness --rtt 2ms"

	t.Run("a broker's session of 9 s ends 7 to 9 s after its crash", func(t *testing.T) {
		kafka := deploymentsOf(t, "kafka")[0]
		require.InDelta(t, 8, rowNamed(t, kafka, "primary lost").Outage.Mean, 1.1)
	})
	t.Run("Patroni survives any of three sites", func(t *testing.T) {
		patroni := deploymentsOf(t, "patroni --failures site=8h/5y"+threeSites)[0]
		require.Equal(t, deployment.Site, patroni.Survives)
		require.Less(t, patroni.Downtime.Total.Mean, 60.0)
		require.Equal(t, 1.0, rowNamed(t, patroni, "a cut off").Sites[0].Put.Failed, "the lease ends the writes")
		require.NotEqual(t, deployment.Down, harmsOf(patroni)["leader-cannot-receive"])
	})
	t.Run("the primary can move to a standby that was not named", func(t *testing.T) {
		patroni := deploymentsOf(t, "patroni --sites a=1+witness,b=1+witness,c=1+witness --rtt 20ms --set params.replication=sync --leader c")[0]
		require.Equal(t, []string{"c"}, patroni.Cases[0].Leaders)
	})
	t.Run("a site with two of three witnesses is needed", func(t *testing.T) {
		patroni := deploymentsOf(t, "patroni --sites a=1+witness+witness,b=1+witness --rtt 2ms")[0]
		require.Equal(t, deployment.No, rowNamed(t, patroni, "a lost").Survives)
		require.Equal(t, deployment.Yes, rowNamed(t, patroni, "b lost").Survives)
	})
	t.Run("Cassandra's quorums give no stale reads", func(t *testing.T) {
		cassandra := deploymentsOf(t, "cassandra --sites dc1=3,dc2=3 --rtt 80ms --set params.read=local-quorum --set params.write=each-quorum")[0]
		require.Zero(t, rowNamed(t, cassandra, "n1 lost").StaleReads)
	})
}

// metricsOfRun returns the metrics of a run by their names.
func metricsOfRun(t *testing.T, arguments string, more ...string) map[string]float64 {
	t.Helper()
	var summary struct {
		Measures []struct {
			Name  string
			Value float64
		}
	}
	_, out, errs := lightcone(t, append(strings.Fields("run --json --data-only "+arguments), more...)...)
	require.NoError(t, json.Unmarshal([]byte(out), &summary), errs)
	values := map[string]float64{}
	for _, m := range summary.Measures {
		values[m.Name] = m.Value
	}
	require.NotEmpty(t, values)
	return values
}

func TestEtcdReplacesALeaderOnlyIfItMust(t *testing.T) {
	long.Only(t, "runs three minutes of etcd")
	inEmptyDir(t)
	returns := metricsOfRun(t, "etcd --sites a=1,b=1,c=1 --rtt 20ms --leader a --partition c@20s+10s")
	require.Contains(t, returns, "longest outage")
	require.Zero(t, returns["longest outage"])

	const stall = "faults=[{kind: disk-slow, node: leader, factor: 2500, at: 20s, for: 10s}]"
	require.InDelta(t, 1.7, metricsOfRun(t, "etcd --set disk.latency=2ms --set", stall)["longest outage"], 0.9)
	require.Greater(t, metricsOfRun(t, "etcd --set params.blocking-sync=false --set disk.latency=2ms --set", stall)["longest outage"], 9.0)
}

func TestHintsRepairCassandraOrAreNamedAsIneffective(t *testing.T) {
	long.Only(t, "runs six servers for a minute")
	inEmptyDir(t)
	const cut = "cassandra --sites a=3,b=3 --rtt 40ms --set params.read=local-quorum --set params.write=local-quorum " +
		"--partition a/b@10s+5s --set clients.workload.keys.count=1000"
	require.Less(t, metricsOfRun(t, cut)["entries that differ"], 5.0) // the last writes are on their way
	require.Greater(t, metricsOfRun(t, cut+" --set params.hand-off=0s")["entries that differ"], 20.0)
	require.Contains(t, outputOf(t, "run "+cut+" --set params.hand-off=5s"), "params.hand-off")
}

func TestArbiterPointsToStrictReplication(t *testing.T) {
	_, _, errs := lightcone(t, strings.Fields("stress raft --sites a=1,b=1,c=arbiter --rtt 2ms")...)
	require.Contains(t, errs, "strict")
}

func TestOwnProtocolWinsOverARealSystem(t *testing.T) {
	own := pingpong.Protocol()
	own.Name = "kafka"
	catalog, err := experiments.With(own)
	require.NoError(t, err)
	var out strings.Builder
	require.Equal(t, exitPass, Run(catalog, []string{"show", "kafka"}, &out, &out), out.String())
	require.Contains(t, out.String(), "protocol: kafka")
}

// The reference has the same requests and a healthy disk, so its cost is linear. A search of the queue at each step made
// the ratio grow with the run.
func TestHungDiskCostsLittleMoreThanAHealthyOne(t *testing.T) {
	long.Only(t, "compares CPU times")
	inEmptyDir(t)
	cost := func(fault string) time.Duration {
		start := cli.CPUTime()
		metricsOfRun(t, "etcd --set params.blocking-sync=false --set disk.latency=2ms --duration 2m --set", "faults=["+fault+"]")
		return cli.CPUTime() - start
	}
	healthy := cost("")
	hung := cost("{kind: disk-full, node: leader, at: 20s}")
	t.Logf("healthy %v, hung %v", healthy, hung)
	require.LessOrEqual(t, hung, 15*healthy)
}
