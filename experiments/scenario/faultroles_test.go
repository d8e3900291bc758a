package scenario

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/measure"
)

const elected = "protocol: raft\nnodes: 5\nduration: 5s\nclients: {count: 3, timeout: 500ms, sticky: true, retry: {policy: exponential, base: 50ms}, workload: {}}\nnetwork: {latency: 5ms}\n"

// leads tracks the leader by observing badges.
type leads struct{ since []measure.Reign }

func (l *leads) Wants(k sim.Kind) bool { return k == sim.BadgeSet }
func (l *leads) Observe(e *sim.Event) {
	if e.Role == "leader" {
		l.since = append(l.since, measure.Reign{Node: e.Node, From: e.Time, To: 0})
	}
}

// at returns the node that last became leader before the given time.
func (l *leads) at(t sim.Time) sim.NodeID {
	who := sim.Nobody
	for _, r := range l.since {
		if r.From < t {
			who = r.Node
		}
	}
	return who
}

// For every fault kind and seed, a fault on the leader hits the node that leads at that moment, and its repair applies
// to the same node.
func TestFaultsOfTheLeader(t *testing.T) {
	for _, form := range protocolForms() {
		if !slices.Contains(form.Takes, "node") || slices.Contains([]string{"recover", "resume", "errors"}, form.Name) { // Raft returns no errors
			continue
		}
		text := "faults: [{kind: " + form.Name + ", at: 2s, node: leader" + comma(strings.ReplaceAll(degrees[form.Name], "peers: [0]", "peers: [follower]"))
		if slices.Contains(form.Takes, "for") {
			text += ", for: 1s"
		}
		for seed := uint64(1); seed <= 3; seed++ {
			s, err := known.Read("leader.yaml", []byte(elected+text+"}]\n"))
			require.NoError(t, err)
			p, err := s.Plan(seed)
			require.NoError(t, err)
			led := &leads{}
			p.Config.Observers = append(p.Config.Observers, led)
			o, err := p.Execute(Execution{Quick: true})
			require.NoError(t, err)
			did := o.Plan.Happened()
			require.NotEmpty(t, did, form.Name)
			require.Equal(t, sim.Time(2e9), did[0].Time)
			require.Contains(t, strings.Fields(strings.NewReplacer("{", " ", "}", " ").Replace(did[0].Action.String())), led.at(2e9).String(), "%s, seed %d", form.Name, seed)
			if undo := fault.Undo(did[0].Action); undo != nil && slices.Contains(form.Takes, "for") {
				require.Equal(t, sim.At{Time: 3e9, Action: undo}, did[1])
			}
		}
	}
}

// Crashing the leader by role gives the same run, down to the last message, as crashing that node by number.
func TestTheLeaderByNumber(t *testing.T) {
	run := func(who string, x Execution) *Outcome {
		o, err := planned(t, elected+"faults: [{kind: pause, node: "+who+", at: 2s, for: 1s}]\n").Execute(x)
		require.NoError(t, err)
		return o
	}
	byRole := run("leader", Execution{Record: true})
	node := strings.TrimPrefix(byRole.Plan.Happened()[0].Action.String(), "pause n")
	require.Equal(t, run(node, Execution{}).Result.Stats, byRole.Result.Stats)
	require.Equal(t, byRole.Result.Digest, run("leader", Execution{Quick: true}).Result.Digest, "whoever observes")
	require.Equal(t, byRole.Result.Digest, run("leader", Execution{Strict: true}).Result.Digest)
}

// The plan keeps the role in repros and during shrinking. Result files name the node.
func TestRolesInFiles(t *testing.T) {
	o := executed(t, planned(t, elected+"availability: {}\nfaults:\n- {kind: crash, node: leader, at: 2s, for: 1s}\n- {kind: pause, node: 4, at: 4s}\n"))
	require.Equal(t, "2s crash leader for 1s\n4s pause n4\n", o.Plan.Faults.String())
	hit := o.Plan.Happened()[0].Action.String()
	files, err := o.ResultFiles()
	require.NoError(t, err)
	found := 0
	for _, f := range files {
		switch f.Name {
		case "faults.txt":
			found++
			require.Equal(t, "2s crash leader for 1s  # 2s "+hit+"\n4s pause n4\n", string(f.Data))
			again, err := fault.ParsePlan(string(f.Data))
			require.NoError(t, err)
			require.Equal(t, o.Plan.Faults, again)
		case "outages.csv":
			found++
			require.Contains(t, string(f.Data), hit)
		}
	}
	require.Equal(t, 2, found)

	r, err := known.ReadRepro("repro.json", o.Repro().JSON())
	require.NoError(t, err)
	p, err := r.Plan()
	require.NoError(t, err)
	require.Nil(t, r.Compare(executed(t, p)))
	require.NoError(t, p.Without("2s crash leader for 1s"))
	require.Equal(t, "4s pause n4\n", p.Faults.String())
}

func TestNobodyHasTheRole(t *testing.T) {
	o := executed(t, planned(t, elected+"params: {pre-vote: false}\nfaults: [{kind: crash, node: precandidate, at: 1s}, {kind: crash, node: leader, at: 0s, for: 1s}]\n"))
	require.Contains(t, o.Notes(), `"1s crash precandidate" never happened: no node had the role from that time on`)
	did := o.Plan.Happened()
	require.Greater(t, did[0].Time, sim.Time(0), "the crash of the leader has waited for one")
	require.Equal(t, did[0].Time.Add(time.Second), did[1].Time)
}

func TestRoleErrors(t *testing.T) {
	for text, want := range map[string]string{
		"faults: [{kind: crash, node: leadr, at: 1s}]":                              `r.yaml:6:30: $.faults[0].node: got "leadr", want the number of a node, from 0, or a role of raft: one of leader, follower, candidate, precandidate; nearest is leader`,
		"faults: [{kind: crash, nodes: [0, master], at: 1s}]":                       `$.faults[0].nodes[1]: got "master"`,
		"clocks: {steps: [{at: 1s, by: 1s, nodes: [leader]}]}":                      `$.clocks.steps[0].nodes[0]: got "leader", want the number of a node`,
		"faults: [{kind: crash, node: 7s, at: 1s}]":                                 "want the number of a node, from 0",
		"faults: [{kind: partition, from: [leader], to: [leader], at: 1s}]":         "got a node on both sides",
		"faults: [{kind: crash, every: 2s}]":                                        "want the duration of each fault",
		"faults: [{kind: crash, every: 2s, for: 2s}]":                               "want more than 0s and less than every (2s)",
		"faults: [{kind: crash, every: 0s, for: 2s}]":                               "want more than 0s",
		"faults: [{kind: crash, every: 2s, up: 1s, for: 1s}]":                       "got up together with every",
		"faults: [{kind: crash, every: 2s, for: 1s, down: 1s}]":                     "got for and down",
		"faults: [{kind: crash, every: 2s, for: 1s, crews: 1}]":                     "got crews together with every",
		"faults: [{kind: stop, every: 2s}]":                                         "got the key every with kind stop",
		"faults: [{kind: crash, trace: \"node,from,to\\nn0,1s,2s\\n\", every: 1s}]": "got every together with a trace",
	} {
		_, err := known.Read("r.yaml", []byte(elected+text+"\n"))
		require.ErrorContains(t, err, want, text)
	}
	_, err := known.Read("r.yaml", []byte("protocol: idle\nnodes: 2\nfaults: [{kind: crash, node: follower, at: 1s}]\n"))
	require.ErrorContains(t, err, "from 0: idle has no roles")
}

func TestMissedFaultsAreOneNote(t *testing.T) {
	o := executed(t, planned(t, elected+"params: {pre-vote: false}\nfaults: [{kind: isolate, node: precandidate, up: exponential(mean=100ms), down: 10ms}]\n"))
	require.Equal(t, []string{"a fault on precandidate was not injected, since no node had the role from then on"}, o.ReservationKinds())
	require.Len(t, o.Reservations(), 1)
}
