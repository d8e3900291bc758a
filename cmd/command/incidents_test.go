package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/deployment"
	"lightcone/internal/testkit/long"
)

// amongIncidents changes to a directory with the scenarios that follow public incidents.
func amongIncidents(t *testing.T) {
	t.Helper()
	dir, err := filepath.Abs("testdata/incidents")
	require.NoError(t, err)
	inEmptyDir(t)
	require.NoError(t, os.CopyFS(".", os.DirFS(dir)))
}

func harmsOf(p *deployment.Point) map[string]deployment.Harm {
	harms := map[string]deployment.Harm{}
	for _, row := range p.Further {
		harms[row.Name] = row.Harm
	}
	return harms
}

func TestStressShowsPublicIncidents(t *testing.T) {
	long.Only(t, "runs stress eight times")
	amongIncidents(t)
	for arguments, want := range map[string]string{
		"slow-primary-disk.yaml":   `leader-disk-slow +down: the primary is never replaced`,
		"hung-disk.yaml":           `leader-disk-hangs +down`,
		"coast-partition.yaml":     `Acknowledged writes are lost`,
		"old-primary-returns.yaml": `successor-fails +down: no backup`,
		"empty-replicas.yaml":      `given +writes lost.*reads miss data`,
		"repair-overload.yaml":     `given +down until the repair`,
		"two-hosts.yaml":           `but not of site a or site b`,
		"quorum --nodes 5":         `n0 and n1 lost: .* 2 of the 5 key ranges.*\nn0 and n2 lost: .* 1 of the 5 key ranges`,
	} {
		require.Regexp(t, want, outputOf(t, "stress --seeds 4 "+arguments))
	}
}

func TestRunExplainsPartialFailures(t *testing.T) {
	long.Only(t, "has many runs of a minute")
	amongIncidents(t)
	const (
		sites    = " --sites a=1,b=1,c=1 --rtt 20ms --leader a"
		transfer = "{kind: ask, node: leader, operation: transfer, at: 30s}"
		wipe     = "{kind: disk-lost, node: 2, at: 10s, for: 1s}"
	)
	for _, c := range []struct {
		scenario, faults, text string
		isSaid                 bool
	}{
		{"raft" + sites, "{partition: [a, b], at: 20s}", "kept moving the leader back", true},
		{"raft" + sites, "{crash: a, at: 20s, every: 5s, for: 1s}", "kept moving", false},
		{"raft", "{kind: deafen, node: leader, at: 20s}", "check-quorum", true},
		{"raft", "{kind: deafen, node: follower, at: 20s}", "one of the followers (n", true},
		{"slow-primary-disk.yaml", "{kind: disk-slow, node: leader, factor: 200, at: 20s}, " + transfer, "a transfer failed", true},
		{"slow-primary-disk.yaml", transfer, "a transfer failed", false},
		{"quorum", wipe, "violation", false},
		{"raft --leader 0", wipe, "n2 never caught up", true},
		{"primary-backup", wipe, "never caught up", false},
		{"etcd", "{kind: crash, nodes: [0, 1, 2], at: 20s, for: 2s, stagger: 5s}", "for 2s, 5s apart", true},
		{"etcd", "{kind: isolate, node: 1, at: 20s, every: 4s, for: 2s}", "every 4s for 2s, from 20s", true},
	} {
		_, out, errs := lightcone(t, append(strings.Fields("run "+c.scenario), "--set", "faults=["+c.faults+"]")...)
		require.Contains(t, out, "digest", errs)
		require.Equal(t, c.isSaid, strings.Contains(out, c.text), "%q in\n%s", c.text, out)
	}
}

func TestDeadBackupsDoNotSlowThePrimary(t *testing.T) {
	long.Only(t, "has three runs of a minute")
	inEmptyDir(t)
	const store = "primary-backup --nodes 5 --set params.replication=async --set processor.byte=5us"
	latency := func(arguments string) float64 { return metricsOfRun(t, store+arguments)["latency, median"] }
	healthy := latency("")
	require.Less(t, latency(" --crash 2,3@2s"), 1.1*healthy)
	require.Greater(t, latency(" --crash 2,3@2s --set params.empty-probes=false"), 3*healthy)
}

// Howard and Abraham, "Raft does not Guarantee Liveness in the face of Network Faults" (2020).
func TestFurtherCasesShowWhatRaftsOptionsCure(t *testing.T) {
	long.Only(t, "compares four deployments of each Raft")
	inEmptyDir(t)
	for _, protocol := range []string{"raft", "etcdraft"} {
		for _, p := range deploymentsOf(t, protocol+" --vary params.check-quorum=false,true --vary params.pre-vote=false,true") {
			deafLeader, flappingFollower := deployment.Down, deployment.Unstable
			if strings.Contains(p.Label, "check-quorum=true") {
				deafLeader = deployment.NoHarm
			}
			if strings.Contains(p.Label, "pre-vote=true") {
				flappingFollower = deployment.NoHarm
			}
			require.Equal(t, deafLeader, harmsOf(p)["leader-cannot-receive"], "%s %s", protocol, p.Label)
			require.Equal(t, flappingFollower, harmsOf(p)["follower-links-flap"], "%s %s", protocol, p.Label)
		}
	}
}

func TestSlowBackupSlowsOnlySynchronousReplication(t *testing.T) {
	long.Only(t, "compares two deployments twice")
	inEmptyDir(t)
	for _, layout := range []string{" --nodes 4", " --sites a=1,b=1,c=1,d=witness --rtt 40ms"} {
		points := deploymentsOf(t, "primary-backup --vary params.replication=sync,semi-sync"+layout)
		require.Equal(t, deployment.Slow, harmsOf(points[0])["follower-disk-slow"])
		require.Equal(t, deployment.NoHarm, harmsOf(points[1])["follower-disk-slow"])
	}
}

func TestOnlyAGoalLetsAFurtherCaseDecideTheExitCode(t *testing.T) {
	long.Only(t, "runs stress six times")
	inEmptyDir(t)
	for arguments, want := range map[string]int{
		"--crash 0,1 --goal survives=server":    exitPass,
		"--crash 0,1 --goal survives=given":     exitFailed,
		"--goal survives=leader-cannot-receive": exitFailed,
		"--goal survives=follower-disk-slow":    exitPass,
		"--goal survives=site-returns":          exitUndecided,
	} {
		code, out, errs := lightcone(t, strings.Fields("stress raft --seeds 2 "+arguments)...)
		require.Equal(t, want, code, out+errs)
	}
	out := outputOf(t, "stress raft --seeds 2 --sites a=2,b=2,c=2 --sites a=3,b=3,c=3 --rtt 2ms --crash a --crash n5 --goal survives=given")
	require.Contains(t, out, "survives=given is met at a=3,b=3,c=3")
}

func TestCommandOfAFurtherCaseRepeatsItsRun(t *testing.T) {
	long.Only(t, "repeats each case")
	inEmptyDir(t)
	for _, store := range []string{"raft", "primary-backup --leader b", "cassandra"} {
		repeated := 0
		for _, row := range deploymentsOf(t, store+" --sites a=1,b=1,c=1 --rtt 10ms --crash b@10s+2s")[0].Further {
			if row.Harm == deployment.Unmodeled {
				require.Empty(t, row.Command, "a case that is not modeled has no run")
				continue
			}
			_, out, errs := lightcone(t, slices.Concat(shellWords(row.Command)[1:], []string{"--data-only"})...)
			require.Contains(t, out, row.Digest, "%s\n%s", row.Command, errs)
			repeated++
		}
		require.NotZero(t, repeated, store)
	}
}

func TestVerdictOnTheGivenFaults(t *testing.T) {
	long.Only(t, "runs stress twelve times")
	inEmptyDir(t)
	const twoSites = "raft --sites a=2,b=1 --rtt 10ms"
	for _, c := range []struct {
		store, faults string
		want          deployment.Harm
	}{
		{"raft", "{crash: 0, at: 1s, every: 4s, for: 3s}, {crash: 1, at: 1s, for: 8s}", deployment.DownUntilRepair},
		{"raft", "{kind: deafen, node: follower, at: 1s, for: 10s}", deployment.Unstable},
		{"raft", "{kind: disk-slow, nodes: [0, 1, 2], factor: 100, at: 1s, for: 10s}", deployment.Slow},
		{"raft", "{crash: candidate, at: 1s}", deployment.Unknown},
		{"raft --nodes 5", "{crash: [0, 1], at: 1s, for: 100ms}", deployment.NoHarm},
		{"raft", "{crash: [0, 1], at: 1s, for: 100ms}", deployment.DownUntilRepair},
		{twoSites, "{partition: a}", deployment.SiteDown},
		{twoSites, "{partition: b, at: 1s, for: 100ms}, {partition: a, at: 2s}", deployment.SiteDown},
		{twoSites, "{crash: candidate, at: 1s}, {partition: b, at: 9s, for: 10ms}", deployment.Unknown},
		{"raft --sites a=1,b=1,c=1 --rtt 10ms", "{partition: [b, c]}", deployment.NoHarm},
		{twoSites, "{partition: b}", deployment.NoHarm},
		{"quorum", "{kind: disk-lost, nodes: [0, 1, 2], at: 1s, for: 0s}", deployment.WritesLost},
	} {
		p := deploymentsOf(t, c.store, "--set", "faults=["+c.faults+"]")[0]
		require.Equal(t, c.want, harmsOf(p)["given"], "%s with %s", c.store, c.faults)
	}
}
