package command

import (
	"encoding/json"
	"math"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
)

// meansOf returns the mean of a metric at each point of a sweep.
func meansOf(t *testing.T, arguments, metric string) (means []float64) {
	t.Helper()
	var s sweep.Summary
	require.NoError(t, json.Unmarshal([]byte(passes(t, "sweep "+arguments+" --json --metric "+metric)), &s))
	for _, p := range s.Points {
		for _, m := range p.Measures {
			if m.ID == metric {
				means = append(means, *m.Mean.Value)
			}
		}
	}
	return means
}

func TestMeanOutageIsTheTimeoutLessHalfAPeriod(t *testing.T) {
	long.Only(t, "sweeps many seeds")
	inEmptyDir(t)
	const delay = 0.001
	for _, c := range []struct {
		arguments, metric       string
		timeout, period, delays float64
	}{
		{"primary-backup --duration 4s --crash leader@", "longest_outage", 0.2, 0.05, 8},
		{"--protocol chain-replication --duration 4s --crash 0@", "longest_outage", 0.075, 0.05, 2},
		{"detector --set faults=[] --duration 4s --crash 0@", "detection_time", 0.3, 0.1, 1},
		{"primary-backup --set params.timeout=60s --set params.ping=40s --set clients.rate=1/s --duration 3m --partition primary@1m", "longest_outage", 60, 40, 8},
	} {
		want := c.timeout - c.period/2 + c.delays*delay
		standardError := c.period / math.Sqrt(12*100)
		for _, at := range []string{"2s", "2.005s"} {
			require.InDelta(t, want, meansOf(t, c.arguments+at+" --seeds 100", c.metric)[0], 4*standardError, c.arguments+at)
		}
	}
}

func TestWeakerTimingLowersAvailability(t *testing.T) {
	long.Only(t, "sweeps many seeds")
	inEmptyDir(t)
	for _, metric := range []string{"availability_by_time", "write_availability"} {
		require.IsDecreasing(t, meansOf(t, "raft --vary network=sync,partial,async --seeds 10", metric))
	}
}

func TestEqualServersCostTheSame(t *testing.T) {
	long.Only(t, "sweeps many seeds")
	inEmptyDir(t)
	var ofABD []float64
	for _, pair := range []string{"0,1", "1,2", "3,4"} {
		crash := " --nodes 5 --crash " + pair + "@0s"
		// Two of the ring's five triples have both servers.
		require.InDelta(t, 3.0/5, meansOf(t, "quorum --seeds 10"+crash, "write_availability")[0], 0.02)
		ofABD = append(ofABD, meansOf(t, "abd --duration 4s --seeds 50"+crash, "write_availability")[0])
		require.InDelta(t, ofABD[0], ofABD[len(ofABD)-1], 0.03)
	}
}

func TestDefaultsDecideNoAnswer(t *testing.T) {
	long.Only(t, "runs many sweeps")
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("site-returns.yaml", []byte(`
protocol: quorum
sites: {dc1: 3, dc2: 3}
rtt: 5ms
clients: [dc1]
duration: 10m
params: {read: local-quorum, write: local-quorum}
faults: [{crash: dc1, at: 1m, for: 8m}]`), 0o644))
	const (
		slowBackup = " --set params.timeout=60s --set params.ping=40s --partition leader --seeds 3"
		slowEtcd   = " --set params.election-timeout=1s --set params.heartbeat=100ms --set params.tick=100ms --set params.pre-vote=true" +
			" --set params.check-quorum=true --set params.reads=read-index"
		inAWS = "stress raft --sites us-east-1=1,eu-west-1=1,ap-southeast-2=1,office=0 --seeds 2 --goal us-east-1.put<20ms"
	)
	for _, c := range []struct{ command, has, lacks string }{
		{"compare primary-backup raft --crash leader --seeds 100 --duration 6s", "with raft (no clear difference)", ""},
		{"sweep --protocol paxos --network partial --seeds 10", "10 runs: 10 pass", ""},
		{"sweep --protocol chain-replication --network sync --duration 4s --seeds 10", "10 runs: 10 pass", ""},
		{"sweep --protocol deadlock-detection --network async --seeds 10", "10 runs: 10 pass", ""},
		{"run quorum --network async --loss 1% --duration 3s", "1 % loss, which the model turns into delay", ""},
		{"run abd --loss 1% --duration 3s", "10 keys", "turns into delay"},
		{"compare raft primary-backup quorum --crash 0,1,2 --seeds 3", "median > 1000 ms > 1000 ms > 1000 ms", "(median) is high"},
		{"sweep raft --sites a=2,b=1 --rtt 20ms --crash a --seeds 10 --goal write_latency_p50<100ms", "is missed", ""},
		{"run raft --network partial --duration 30s --set defaults=0.9.0", "median > 1000 ms latency, 99th percentile > 1000 ms", ""},
		{"stress quorum --sites dc.a=2,dc.b=2,dc.c=2 --set params.replicas=3 --seeds 2 --goal survives=zone", "is met", ""},
		{"run quorum --nodes 5 --crash 0,1", "each key on 3 of the 5 servers", ""},
		{"show --protocol paxos --network async --hunt", "held: 0.2", "starved"},
		{"list quorum", "--nodes '5 replicas'", ""},
		{"run site-returns.yaml", "try more keys", "fewer keys"},
		{"sweep etcdraft --sites a=1,b=1,c=1 --rtt 20ms --leader a --duration 20s --seeds 10 --goal latency_p99<100ms" + slowEtcd, "is met", ""},
		{"sweep primary-backup" + slowBackup, "; 12m", "before the failover"},
		{"compare raft primary-backup" + slowBackup, "; 12m", "before the failover"},
		{"sweep primary-backup --duration 1m" + slowBackup, "the run can end before the failover", ""},
		{"stress raft --sites a=1,b=1,c=1 --rtt 100ms --loss 3% --set params.reads=stale --seeds 5 --goal b.get<2ms", "is met", ""},
		{inAWS + " --rtt default=5ms", "is missed", ""},
		{inAWS + " --rtt 5ms", "is met", ""},
		{"compare quorum raft --crash 1", "runs, at protocol=raft: n1 was not the leader", ""},
		{"run raft --crash leader --duration 6s", "1 outage", "was not the leader"},
	} {
		t.Run(c.command, func(t *testing.T) {
			_, out, errs := lightcone(t, strings.Fields(c.command)...)
			out = strings.Join(strings.Fields(out), " ")
			require.Contains(t, out, c.has, errs)
			if c.lacks != "" {
				require.NotContains(t, out, c.lacks)
			}
		})
	}
}
