package command

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestSweptGoalReadsAllThatTheRunsShow(t *testing.T) {
	const threeSites = " --sites a=1,b=1,c=1 --rtt 10ms"
	const witnessSites = " --sites a=1,b=1,c=witness --rtt 20ms"
	for _, c := range []struct {
		name, command  string
		judgment, line string
		isQuick        bool
	}{
		{"most runs have no outage", "etcd" + threeSites + " --crash a --duration 20s --seeds 10 --goal rto<800ms", "missed", "in the worst run", false},
		{"their mean says too little", "etcd" + threeSites + " --crash a --duration 20s --seeds 30 --goal failover<800ms", "undecided", "that have one", false},
		{"the mean is within the bound", "etcd --crash leader --duration 20s --seeds 30 --goal rto<1.4s", "missed", "ask for longest_outage<1.4s", false},
		{"a mean is called a mean", "etcd --set decides=null --crash leader --duration 20s --seeds 30 --goal longest_outage<1.4s", "met", "the mean of", false},
		{"a client crashes", "raft --crash 3 --duration 3s --seeds 5 --goal rto<10ms", "undecided", "n3 is a client", true},
		{"a witness crashes", "primary-backup --replication async --crash 0 --duration 10s --seeds 5 --goal rpo<100ms", "undecided", "name that site", false},
		{"the witness's site crashes", "primary-backup" + witnessSites + " --crash c --duration 10s --seeds 5 --goal rto<1s", "met", "", false},
		{"one site gets nothing", "primary-backup" + witnessSites + " --partition a/b --seeds 5 --goal availability>99%", "undecided", "the clients in b", false},
		{"the goal is on that site", "primary-backup" + witnessSites + " --partition a/b@50s --seeds 5 --goal b.put<1s", "undecided", "the clients in b", false},
		{"the goal is on another site", "primary-backup" + witnessSites + " --partition a/b@20s --seeds 5 --goal a.put<1s", "met", "", false},
		{"a lease outlasts the run", "patroni --crash 0,1@30s --duration 40s --seeds 5 --goal availability>50%", "undecided", "raise the duration", false},
		{"the service ends down", "raft --crash 0,1@55s --seeds 5 --goal availability>90%", "undecided", "end the fault", false},
		{"the service has recovered", "raft --crash 0,1@20s+5s --duration 1m --seeds 5 --goal availability>90%", "met", "", false},
		{"a setting has no effect", "primary-backup --set params.drift-bound=5 --crash leader --duration 5s --seeds 5 --goal rto<5s", "undecided", "remove the setting", false},
		{"it has none at any point", "primary-backup --set params.acks=1 --vary params.replication=async,sync --duration 5s --seeds 5 --goal put<1s", "undecided", "params.acks", false},
		{"one replica is too fast", "primary-backup --nodes 2 --latency 10ms --crash 1@2s+1s --duration 8s --seeds 5 --goal put<30ms", "undecided", "only one replica", false},
		{"no run has an outage", "raft --crash follower --seeds 10 --goal availability>90%", "met", "", false},
		{"too few runs have none", "raft --crash follower --seeds 5 --duration 5s --goal availability>99.9%", "undecided", "too rare", false},
		{"a cut is idle", "raft" + threeSites + " --leader a --partition b/c --seeds 5 --duration 12s --goal rto<2s", "met", "", false},
		{"another fault is idle", "raft --set faults=[{kind:disk-slow,node:0,factor:2,at:2s}] --seeds 5 --duration 4s --goal rto<2s", "undecided", "no effect", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !c.isQuick {
				long.Only(t, "it is a whole sweep")
			}
			t.Parallel()
			args := strings.Fields("sweep " + c.command)
			for i := range args {
				args[i] = strings.ReplaceAll(args[i], ":", ": ") // YAML needs the space
			}
			a := askForGoal(t, args)
			require.Equal(t, c.judgment, a.Goal.Judgment, a.Goal.Line)
			require.Contains(t, a.Goal.Line, c.line)
			require.NotContains(t, a.Goal.Line, "violates")
		})
	}
}

func TestUndecidedRunsAreNotCalledFailed(t *testing.T) {
	long.Only(t, "it is a whole sweep")
	inEmptyDir(t)
	code, out, _ := lightcone(t, strings.Fields(
		"sweep raft --nodes 5 --crash leader --latency 5ms..10ms --vary params.election-max=150ms,300ms --seeds 5 --duration 10s")...)
	require.Equal(t, exitUndecided, code)
	require.NotContains(t, out, "failed")
	notes := notePattern.FindAllString(out, -1)
	require.Len(t, notes, 1, out)
	require.Regexp(t, `(?s)no leader was ever established.*150ms`, notes[0])
}
