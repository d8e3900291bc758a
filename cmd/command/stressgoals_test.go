package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/deployment"
	"lightcone/internal/testkit/long"
)

// stressOutput runs stress, and returns its exit code and its output without line breaks.
func stressOutput(t *testing.T, arguments string) (code int, text string) {
	t.Helper()
	code, out, errs := lightcone(t, shellWords("stress "+arguments)...)
	return code, strings.Join(strings.Fields(out+errs), " ")
}

func TestGoalsOfStressReadEveryRowAndNote(t *testing.T) {
	long.Only(t, "runs stress for each case")
	const (
		threeSites  = "raft --sites a=1,b=1,c=1 --rtt 20ms "
		etcdOptions = " --rtt 10ms --clients a,c --set params.pre-vote=true --set params.check-quorum=true"
		witnessed   = "primary-backup --sites a=1,b=1,c=witness --rtt 120ms "
		localQuorum = " --read local-quorum --write local-quorum"
		// Each key has three of the six servers of a site, so the loss of two leaves some keys without a local quorum.
		ring = "cassandra --sites dc1=6,dc2=6 --rtt 40ms --set params.replicas=6" + localQuorum + " "
		// Without this, cassandra gives no verdict once a site loses its majority.
		anySiteServes = "--set not-modeled=[] "
	)
	for _, c := range []struct {
		name, arguments string
		code            int
		pattern         string
	}{
		{"violation in a further case", "primary-backup --set params.bug=stale-promotion --goal lost_writes<=0",
			exitFailed, `is missed: it violates .* Violates .* repeat the violation: lightcone run`},
		{"violation without a goal", "primary-backup --set params.bug=stale-promotion", exitFailed, `repeat the violation`},
		{"violation outside the assumptions", `raft --set "faults=[{kind: disk-lost, nodes: [0, 1, 2], at: 1s, for: 0s}]"`,
			exitPass, `given violation`},

		{"given faults take the majority for 20s", "raft --crash 0@10s+20s --crash 1@10s+20s --goal rto<1s",
			exitFailed, `2\d(\.\d)? s in the worst run \(with the given faults, seed [12]\)`},
		{"given faults miss a mean", "raft --crash 0@10s+20s --crash 1@10s+20s --goal outage<1s", exitFailed, `the mean of the longest outage`},
		{"given faults last", "raft --crash 0,1 --goal rto<1h", exitFailed, `unbounded; with the given faults`},
		{"given faults lose writes", `quorum --set "faults=[{kind: disk-lost, nodes: [0, 1, 2], at: 1s, for: 0s}]" --goal stale_reads<=0`,
			exitFailed, `the worst case is the given faults`},
		{"given fault has no effect", "raft --crash candidate --goal rto<1h", exitUndecided, `with the given faults`},
		{"too few operations to tell", ring + "--crash 0,1 --goal survives=given", exitUndecided, `too few ran`},
		{"an outage hides that", ring + anySiteServes + "--crash 0,1,2,3,4,5,6,7,8,9,10,11@5s+3s --crash 0,2@20s --goal rto<1m",
			exitFailed, `unbounded`},
		{"a periodic fault hides that",
			ring + `--set "faults=[{kind: crash, nodes: [0, 1], at: 5s}, {kind: pause, node: 8, at: 5s, every: 5s, for: 1ms}]" --goal rto<5s`,
			exitFailed, `unbounded`},
		{"periodic crash of a replica", `quorum --set "faults=[{kind: crash, node: 1, at: 5s, every: 5s, for: 2s}]" --goal survives=given`,
			exitPass, `is met`},
		{"periodic crash of a follower", `raft --set "faults=[{kind: crash, node: follower, at: 5s, every: 5s, for: 2s}]" --goal rto<2s`,
			exitPass, `is met`},
		{"an outage hides an idle fault", "raft --crash 0,1@10s+5s --crash candidate@40s --goal rto<1h", exitUndecided, `with the given faults`},
		{"outages keep recurring", `raft --set "faults=[{kind: deafen, node: 1, at: 5s}]" --goal rto<2s`, exitUndecided, `keep recurring`},
		{"they lose no write", `raft --set "faults=[{kind: deafen, node: 1, at: 5s}]" --goal lost_writes<=0`, exitPass, `is met`},
		{"fatal loss and a cut", "raft --crash 0,1 --partition 2 --goal lost_writes<=0", exitUndecided, `which writes are left`},
		{"fatal fault without a loss", `raft --set "faults=[{kind: deafen, node: leader, at: 5s}]" --goal rpo<1s`, exitPass, `is met`},
		{"goal that asks for an outage", "raft --crash 0,1 --goal rto>1s", exitPass, `unbounded`},
		{"lossy network outside the assumptions", "--protocol chain-replication --loss 2%", exitPass, `assum`},
		{"fatal loss", "raft --sites a=2,b=1 --rtt 20ms --goal rto<1h", exitFailed, `unbounded; with a lost`},
		{"cut of the only site with clients", threeSites + "--clients a --goal rto<5s", exitPass, `leaving out the cut of site a`},

		{"hidden risk", "patroni --crash leader --goal survives=given", exitUndecided, `is undecided: the setup hides a risk`},
		{"risk with a lag", "patroni --crash leader --lag 500ms --goal survives=given", exitFailed, `writes lost`},
		{"setting without effect", "primary-backup --acks 1 --goal lost_writes<=0", exitUndecided, `warning: params.acks has no effect`},
		{"fault hits a client", threeSites + "--crash a --crash n5 --goal survives=given", exitUndecided, `n5 is a client`},

		{"link to the last site", "raft --sites a=2,b=2,c=1" + etcdOptions + " --goal survives=site-link-cut", exitFailed, `clients in c`},
		{"link to the second site", "raft --sites a=2,c=1,b=2" + etcdOptions + " --goal survives=site-link-cut", exitFailed, `clients in c`},
		{"hang without a failover",
			`patroni --replication sync --set "faults=[{kind: disk-full, node: primary, at: 10s, for: 80s}]" --goal survives=given`,
			exitFailed, `down until the repair`},
		{"stale reads", "cassandra --sites a=3,b=3 --rtt 30ms" + localQuorum + " --goal survives=site-link-cut",
			exitPass, `site-link-cut up, with \d+ % stale reads`},
		{"assumed disk", witnessed + "--goal survives=follower-disk-slow", exitPass, `1ms .* set disk.latency`},
		{"given disk", witnessed + "--set disk.latency=5ms --goal survives=follower-disk-slow", exitFailed, `slow: writes take`},

		{"recurring crash", `raft --set "faults=[{kind: crash, node: leader, at: 5s, every: 30s, for: 2s}]" --goal survives=given`,
			exitPass, `is met`},
		{"faults outlast the duration",
			`kafka --set "faults=[{kind: crash, nodes: [3,4,5], at: 20s, for: 20s, stagger: 60s}]" --goal survives=given`, exitPass, `is met`},
	} {
		t.Run(c.name, func(t *testing.T) {
			inEmptyDir(t)
			code, text := stressOutput(t, c.arguments+" --seeds 2")
			require.Equal(t, c.code, code, text)
			require.Regexp(t, c.pattern, text)
		})
	}
}

// Each key has three of the six servers of a site, so the loss of two leaves some keys without a local quorum.
func TestLossIsNotSurvivedIfSomeOperationsKeepFailing(t *testing.T) {
	long.Only(t, "stresses twelve servers")
	inEmptyDir(t)
	p := deploymentsOf(t, "cassandra --sites dc1=6,dc2=6 --rtt 40ms --set params.replicas=6 "+
		"--set params.read=LOCAL_QUORUM --set params.write=LOCAL_QUORUM")[0]
	require.Equal(t, deployment.No, rowNamed(t, p, "n0 and n1 lost").Survives)
	require.Equal(t, deployment.Yes, rowNamed(t, p, "n0 lost").Survives)
}

// A majority is left after any single fault, and the bounds are many times the timers.
func TestSoundDeploymentsMeetGenerousGoals(t *testing.T) {
	long.Only(t, "runs stress for each deployment")
	const goals = " --seeds 5 --goal survives=server --goal rto<5m --goal outage<5m --goal rpo<1s --goal lost_writes<=0 --goal put<5s"
	for _, arguments := range []string{
		"raft --loss 5%",
		"raft --nodes 5 --crash leader --goal survives=given",
		"raft --sites a=2,b=2,c=1 --rtt 30ms --loss 1% --crash a --goal survives=site --goal survives=given",
		"etcd --sites a=1,b=1,c=1 --rtt 20ms --partition a@10s+20s --goal survives=given",
		"primary-backup --sites a=1,b=1,c=witness --rtt 10ms --crash c --goal survives=given",
		"primary-backup --loss 1%",
		"quorum --loss 1%",
		"abd --loss 2%",
		"kafka",
	} {
		t.Run(arguments, func(t *testing.T) {
			inEmptyDir(t)
			code, text := stressOutput(t, arguments+goals)
			require.Equal(t, exitPass, code, text)
		})
	}
}

func TestStressWarnsOfTheGoalsOfAFileThatNeedASweep(t *testing.T) {
	long.Only(t, "runs stress twice")
	inEmptyDir(t)
	const file = "{protocol: raft, nodes: 3, clients: 3, faults: [{crash: leader, at: 10s}], duration: 20s, seeds: 2, goals: [latency_p99<500ms]}"
	require.NoError(t, os.WriteFile("mixed.yaml", []byte(file), 0o644))
	code, text := stressOutput(t, "mixed.yaml")
	require.Equal(t, exitPass, code, text)
	require.Contains(t, text, "warning: stress has not judged latency_p99<500ms")

	code, text = stressOutput(t, "mixed.yaml --set goals=[latency_p99<500ms,rto<1ms]")
	require.Equal(t, exitFailed, code, text)
	require.Regexp(t, "The goal rto<1ms is missed.* has not judged latency_p99<500ms", text)
}
