package scenario

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/testkit/long"
	"lightcone/protocols"
	"lightcone/sim"
)

// From 5 s on, only n4 can reach a majority. With Pre-Vote alone, it keeps hearing from the old leader, which can
// commit nothing, and so it never starts an election. Section 6.2 of Ongaro's dissertation fixes this with what is
// called check-quorum here.
const bridged = `protocol: raft
params: {pre-vote: true}
nodes: 5
duration: 30s
clients: {count: 1, timeout: 300ms, deadline: 2s, retry: {policy: fixed, base: 20ms}, tokens: true, workload: {loop: open, rate: 10/s}}
faults:
- {kind: partition, name: a, from: [0], to: [1, 2, 3], at: 5s}
- {kind: partition, name: b, from: [1], to: [2, 3], at: 5s}
- {kind: partition, name: c, from: [2], to: [3], at: 5s}
`

func TestAServiceThatStandsStillFalls(t *testing.T) {
	o := executed(t, planned(t, bridged))
	v := verdictNamed(t, o, CheckProgress)
	require.Equal(t, sim.Liveness, v.Verdict, v.Detail)
	require.Contains(t, v.Detail, "no server could serve from about 5s to the end of the run at 30s")
	require.Equal(t, sim.Liveness, o.Overall())
	require.Equal(t, sim.Time(30e9), o.Result.Now, "the run goes on")

	o = executed(t, planned(t, bridged, "faults[0].for=20s", "faults[1].for=20s", "faults[2].for=20s"))
	require.Regexp(t, "from about 5s to 25(.[0-9])?s,", verdictNamed(t, o, CheckProgress).Detail, "all is healed at 25 s")

	o = executed(t, planned(t, bridged, "params.check-quorum=true"))
	require.Equal(t, sim.Pass, verdictNamed(t, o, CheckProgress).Verdict)
}

// Progress is not required while too few servers work, or if messages take longer than the election timeout.
func TestNoProgressIsOwed(t *testing.T) {
	o := executed(t, planned(t, bridged, "faults=[{kind: crash, nodes: [0, 1, 2], at: 5s}]"))
	for _, v := range o.Verdicts {
		require.NotEqual(t, CheckProgress, v.Name, "%s: three of five are down all the time", v.Detail)
	}
	o = executed(t, planned(t, bridged, "faults=[]", "network.latency=400ms", "params.pre-vote=false"))
	v := verdictNamed(t, o, CheckProgress)
	require.Equal(t, sim.Unseen, v.Verdict)
	require.Contains(t, v.Detail, "100% of the messages between servers are lost or take longer than 75ms")
	o = executed(t, planned(t, bridged, "faults=[]", "checks=[progress]", "duration=5s"))
	require.Equal(t, sim.Unseen, verdictNamed(t, o, CheckProgress).Verdict, "asked for, and too short to tell")
}

// A server that is up but responds to no client makes no progress, whatever state it reports.
func TestClientsInVainAreNoProgress(t *testing.T) {
	const text = `protocol: kv
nodes: 1
duration: 40s
network: {latency: 60ms}
clients: {count: 2, timeout: 100ms, workload: {loop: open, rate: 10/s, mix: {get: 1}}}
`
	o := executed(t, planned(t, text))
	require.Equal(t, sim.Pass, verdictNamed(t, o, CheckProgress).Verdict, "answers that come too late for clients are answers")
	o = executed(t, planned(t, text, "network.loss=1"))
	require.Equal(t, sim.Unseen, verdictNamed(t, o, CheckProgress).Verdict)
}

// A heal must refer to an existing fault.
func TestHealsOfWhatIsThere(t *testing.T) {
	_, err := known.Read("a.yaml", []byte(bridged), "faults[2].name=bridge", `faults[3]={kind: heal, name: brigde, at: 9s}`, `faults[4]={kind: heal, name: a, at: 1s}`)
	require.ErrorContains(t, err, `$.faults[3].name: got "brigde", want the name of a partition or disturbance: one of a, b, bridge; nearest is bridge`)
	require.ErrorContains(t, err, `$.faults[4].at: got "1s", want at least 5s, when a begins`)
}

// Clients with long timeouts make too few attempts for many to fail. From 5 s on, the leader receives no messages but
// stays leader. The omission is not quite total, so only the clients can show the stall.
const patient = `protocol: raft
nodes: 5
network: {latency: 2ms}
clients: {count: 3, timeout: 5s, workload: {think: 10ms}}
duration: 60s
faults: [{kind: omit-receive, node: leader, p: 0.9999999, at: 5s}]
`

func TestPatientClientsInVainAreNoProgress(t *testing.T) {
	long.Only(t, "long runs of a store")
	for _, sets := range [][]string{nil, {"clients.count=1"}, {"clients.timeout=10s"}} {
		v := verdictNamed(t, executed(t, planned(t, patient, sets...)), CheckProgress)
		require.Equal(t, sim.Liveness, v.Verdict, "%v: %s", sets, v.Detail)
		require.Contains(t, v.Detail, "no client got a response from about 5s to the end of the run at 1m0s")
	}
	v := verdictNamed(t, executed(t, planned(t, patient, "clients.timeout=1h")), CheckProgress)
	require.Equal(t, sim.Unseen, v.Verdict, "who asks once cannot tell a lost answer from a service that stands still")
	require.NotEqual(t, sim.Liveness, verdictNamed(t, executed(t, planned(t, patient, "faults=[{kind: stop, nodes: [0, 1], at: 5s}]", "network.loss=0.1", "duration=300s")), CheckProgress).Verdict,
		"some messages are lost, and nobody asks again")
}

// Clients that no server can reach are not evidence that the service has stalled.
func TestClientsThatCannotBeServed(t *testing.T) {
	const text = "protocol: raft\nnodes: 5\nduration: 40s\nclients: {count: 1, timeout: 300ms, workload: {loop: open, rate: 10/s}}\n"
	for _, sets := range [][]string{
		{"faults=[{kind: omit-receive, node: 5, p: 1, at: 3s}]"},
		{"faults=[{kind: stop, nodes: [3, 4], at: 3s}]", "regions=[e, e, e, w, w]", "clients.regions=[w]", "clients.near=true"},
	} {
		v := verdictNamed(t, executed(t, planned(t, text, sets...)), CheckProgress)
		require.Equal(t, sim.Pass, v.Verdict, "%v: %s", sets, v.Detail)
	}
}

// A protocol's timeouts assume a certain disk speed, so progress is not required on slow disks.
func TestNothingIsPromisedOnSlowDisks(t *testing.T) {
	long.Only(t, "long runs of a store")
	const text = "protocol: raft\nnodes: 3\nduration: 40s\ndisk: {latency: 150ms}\nclients: {count: 2, timeout: 1s, workload: {loop: open, rate: 10/s}}\n"
	v := verdictNamed(t, executed(t, planned(t, text)), CheckProgress)
	require.Equal(t, sim.Unseen, v.Verdict)
	require.Contains(t, v.Detail, "100% of the disk writes take longer than 75ms")
	require.Equal(t, sim.Pass, verdictNamed(t, executed(t, planned(t, text, "disk.latency=5ms")), CheckProgress).Verdict)
	v = verdictNamed(t, executed(t, planned(t, text, "protocol=abd", "disk=null", "network.latency=300ms")), CheckProgress)
	require.Equal(t, sim.Unseen, v.Verdict, "four messages take longer than a server waits for them: %s", v.Detail)
}

// It is a scenario error if the protocol rejects every request that the clients make.
func TestClientsAskWhatIsServed(t *testing.T) {
	const text = "protocol: abd\nnodes: 3\nduration: 2s\nclients: {count: 2, timeout: 1s, workload: {loop: open, rate: 10/s}}\n"
	for _, protocol := range []string{"abd", "quorum"} {
		_, err := known.Read("a.yaml", []byte(text), "protocol="+protocol, "clients.tokens=true")
		require.ErrorContains(t, err, "$.clients.tokens: got tokens with "+protocol)
		_, err = known.Read("a.yaml", []byte(text), "protocol="+protocol, "clients.workload.mix={append: 1}")
		require.ErrorContains(t, err, "$.clients.workload.mix: got only operations that "+protocol+" refuses")
		require.Positive(t, len(scenarioOf(t, text, "protocol="+protocol, "clients.workload.mix={append: 1, get: 1}").Name))
	}
}

// For every protocol that serves clients, Entry.Refuses matches what the servers actually reject.
func TestRefusals(t *testing.T) {
	for _, e := range protocols.Catalog() {
		for _, kind := range []string{"get", "put", "append", "cas", "delete", "tokens"} {
			if !e.Serves {
				continue
			}
			text := "protocol: " + e.Name + "\nnodes: 3\nduration: 2s\nclients: {count: 2, timeout: 300ms, workload: {loop: open, rate: 20/s}}\nchecks: []\n"
			set := "clients.workload.mix={" + kind + ": 1}"
			if kind == "tokens" {
				set = "clients.tokens=true"
			}
			s, err := known.Read("a.yaml", []byte(text), set)
			if slices.Contains(e.Refuses, kind) {
				require.Error(t, err, "%s %s", e.Name, kind)
				continue
			}
			require.NoError(t, err, "%s %s", e.Name, kind)
			p, err := s.Plan(1)
			require.NoError(t, err)
			require.False(t, executed(t, p).Silent(), "%s answers no %s", e.Name, kind)
		}
	}
}

// A check that had nothing to check does not count as passed.
func TestChecksWithNothingToJudge(t *testing.T) {
	const text = "protocol: kv\nnodes: 1\nduration: 2s\nclients: {count: 2, timeout: 300ms, workload: {loop: open, rate: 20/s}}\nchecks: [effects-once, convergence, linearizable]\n"
	for mix, want := range map[string][3]sim.Verdict{
		"{get: 1}":            {sim.Unseen, sim.Unseen, sim.Pass},
		"{put: 1}":            {sim.Unseen, sim.Pass, sim.Unseen},
		"{append: 1, get: 1}": {sim.Pass, sim.Pass, sim.Pass},
	} {
		o := executed(t, planned(t, text, "clients.workload.mix="+mix))
		for i, name := range []string{"effects-once", "convergence", "linearizable"} {
			v := verdictNamed(t, o, name)
			if v.Verdict == sim.Undecided { // clients are still writing
				continue
			}
			require.Equal(t, want[i], v.Verdict, "%s %s: %s", mix, name, v.Detail)
		}
		require.Equal(t, sim.Pass, o.Overall())
		require.Equal(t, sim.Pass, o.InAll())
	}
}

// Clients never get a response to operations that the protocol rejects, and a note explains why.
func TestNotesOfRefusedOperations(t *testing.T) {
	const text = "protocol: quorum\nnodes: 3\nduration: 5s\nclients: {count: 2, timeout: 300ms, retry: {policy: fixed, base: 50ms}, workload: {think: 10ms, mix: {append: 1, get: 9}}}\n"
	o := executed(t, planned(t, text))
	require.Contains(t, o.Notes(), "quorum refuses every append, but clients send some: these operations count as not served")
	require.Empty(t, executed(t, planned(t, text, "clients.workload.mix={put: 1, delete: 1}")).Notes())
}

func TestAnOutageThatLastsBoundsTheTimeToRepair(t *testing.T) {
	const text = "protocol: idle\nnodes: 1\nduration: 100s\navailability: {works: n0}\nfaults: [{kind: crash, node: 0, at: 10s, for: 2s}, {kind: crash, node: 0, at: 40s, for: %s}]\n"
	open := measureNamed(t, executed(t, planned(t, fmt.Sprintf(text, "90s"))), result.MTTRName)
	require.Equal(t, (2+60)/2.0, open.Value)
	require.True(t, open.Above)
	ended := measureNamed(t, executed(t, planned(t, fmt.Sprintf(text, "30s"))), result.MTTRName)
	require.Equal(t, (2+30)/2.0, ended.Value)
	require.False(t, ended.Above)
}
