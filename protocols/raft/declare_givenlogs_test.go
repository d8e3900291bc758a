package raft_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/exercise/given/raftlogs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/mutants"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

func withLogs(logs []string, terms []int) *raft.Params {
	p := raft.Protocol().Params().(*raft.Params)
	p.Logs = &logs
	if terms != nil {
		p.Terms = &terms
	}
	return p
}

func refusal(logs []string, terms []int) error {
	_, err := raft.Protocol().Build(withLogs(logs, terms), len(logs))
	return err
}

// figure7 has the followers a to f of figure 7 in the Raft paper, and then their leader.
var figure7 = []string{
	"1 1 1 4 4 5 5 6 6",
	"1 1 1 4",
	"1 1 1 4 4 5 5 6 6 6 6",
	"1 1 1 4 4 5 5 6 6 6 7 7",
	"1 1 1 4 4 4 4",
	"1 1 1 2 2 2 3 3 3 3 3",
	"1 1 1 4 4 5 5 6 6 6",
}

func TestElectionsInFigure7(t *testing.T) {
	const a, b, c, d, e, f, leader = 0, 1, 2, 3, 4, 5, 6
	q := raftlogs.Of(withLogs(figure7, nil))
	require.Equal(t, []sim.NodeID{a, c, d, leader}, q.Electable())
	require.Equal(t, []sim.NodeID{a, b, e, f}, q.Voters(a))
	require.Equal(t, []sim.NodeID{a, c, d}, raftlogs.Of(withLogs(figure7[:leader], nil)).Electable())

	// The log of a is the least that a leader can have.
	sentences := strings.Join(q.Sentences(), "\n")
	require.Contains(t, sentences, "has them: term 1 at indexes 1 to 3; term 4 at indexes 4 to 5; term 5 at indexes 6 to 7; term 6 at indexes 8 to 9.")
	require.Contains(t, sentences, "ever be elected: term 2 at indexes 4 to 6; term 3 at indexes 7 to 11; term 4 at indexes 6 to 7.")
	require.Contains(t, sentences, "with and without them can be elected: term 6 at indexes 10 to 11; term 7 at")
}

// In figure 8 of the paper, a majority has the entry of term 2. It is safe only once a majority has the one of term 4 too.
func TestFatesInFigure8(t *testing.T) {
	entry := raftlogs.Log{1, 2}
	require.Equal(t, raftlogs.Losable, raftlogs.Of(withLogs([]string{"1 2 4", "1 2", "1 2", "1", "1 3"}, nil)).Fate(entry))
	require.Equal(t, raftlogs.Safe, raftlogs.Of(withLogs([]string{"1 2 4", "1 2 4", "1 2 4", "1", "1 3"}, nil)).Fate(entry))
}

func TestVotesComeFromTheProtocol(t *testing.T) {
	p := withLogs([]string{"1 2", "1 1 1", "1"}, nil)
	require.Equal(t, []sim.NodeID{0, 1}, raftlogs.Of(p).Electable())
	p.Bug = string(raft.VoteWithoutLogCheck)
	require.Equal(t, []sim.NodeID{0, 1, 2}, raftlogs.Of(p).Electable())
	require.Contains(t, raftlogs.Of(p).Sentences()[0], "planted bug")
}

func TestImpossibleLogsAreRefusedWithTheReason(t *testing.T) {
	for _, c := range []struct {
		logs  []string
		terms []int
		want  string
	}{
		{[]string{"2 1", "", ""}, nil, "params.logs[0]: term 1 after term 2 at index 2"},
		{[]string{"1 x", "0", ""}, nil, `"x" at index 2, want the term of each entry, from 1 to 1000000, as in 1 1 2` + "\nparams.logs[1]"},
		{[]string{"1 2", "1 1 2", ""}, nil, "params.logs[1]: term 2 after [1 1], but n0 has it after [1]"},
		{[]string{"1 2", "1", "1"}, []int{1, 2, 2}, "params.terms[0]: 1, want at least 2"},
		{[]string{"1 2", "1", "1"}, []int{2, 1, 1}, "only n0 in term 2 or later, want at least 2 servers"},
		{[]string{"1 1", "1 1", "1 2"}, []int{2, 2, 2}, "at most 1 of 3 votes, want 2 votes: n0 and n1 had a more up-to-date log"},
		{[]string{"1", "2", "3"}, nil, "entries of term 3, whose leader had no entry"},
		{[]string{"1", "1"}, []int{}, "0 terms, want one for each of the 2 logs"},
	} {
		require.ErrorContains(t, refusal(c.logs, c.terms), c.want)
	}
}

// The logs need a leader of term 3 that has spread an old entry.
func TestDefaultTermsLetTheLogsOccur(t *testing.T) {
	require.Equal(t, []int{2, 2, 2}, raftlogs.Of(withLogs([]string{"1 1", "1", "1 2"}, nil)).Terms)
	require.Equal(t, []int{3, 3, 3}, raftlogs.Of(withLogs([]string{"1 1", "1 1", "1 2"}, nil)).Terms)
}

func TestExactlyTheUnreachableLogsAreRefused(t *testing.T) {
	lastTerm := byte(long.Size(2, 3))
	entries := tier.Size(2, 2, 3)
	reachable := map[abstractRaft]bool{}
	for state := range explore(abstractRaft{servers: 3}, func(r abstractRaft) []abstractRaft { return r.steps(lastTerm, entries) }) {
		reachable[state.durable()] = true
	}

	// One server's states, including logs whose terms decrease. The checks treat all servers alike, so one order of them is enough.
	var servers []abstractRaft
	for _, log := range allLogs(lastTerm, entries) {
		for term := range lastTerm + 1 {
			servers = append(servers, abstractRaft{terms: [7]byte{term}, logs: [7]string{log}})
		}
	}
	for i, a := range servers {
		for j, b := range servers[:i+1] {
			for _, c := range servers[:j+1] {
				state := abstractRaft{servers: 3, terms: [7]byte{a.terms[0], b.terms[0], c.terms[0]}, logs: [7]string{a.logs[0], b.logs[0], c.logs[0]}}
				logs, terms := state.given()
				if _, err := raftlogs.Parse(logs, terms, 3); (err == nil) != reachable[state] {
					t.Fatalf("logs %q with terms %v: reachable is %t, but the error is %v", logs, terms, reachable[state], err)
				}
			}
		}
	}
	t.Logf("%d states are reachable", len(reachable))
}

func allLogs(lastTerm byte, entries int) []string {
	logs := []string{""}
	for i := 0; len(logs[i]) < entries; i++ {
		for term := range lastTerm {
			logs = append(logs, logs[i]+fmt.Sprint(term+1))
		}
	}
	return logs
}

// election runs a cluster in which only one server's timer fires. It returns the servers that have granted it a vote, and the
// servers at the end.
func election(t *testing.T, p *raft.Params, candidate sim.NodeID) (voters []sim.NodeID, servers []*raft.Process) {
	nodes := len(*p.Logs)
	eager, err := raft.Protocol().Build(p, nodes)
	require.NoError(t, err)
	slow := *p
	slow.ElectionMin, slow.ElectionMax = time.Hour, time.Hour
	patient, err := raft.Protocol().Build(&slow, nodes)
	require.NoError(t, err)

	votes := &grantedVotes{candidate}
	w, err := sim.New(sim.Config{
		Nodes: nodes,
		New: func(id sim.NodeID) sim.Process {
			if id == candidate {
				return eager.New(id)
			}
			return patient.New(id)
		},
		Network:    sim.ConstantDelay(ms),
		Properties: eager.Properties,
		Observers:  []sim.Observer{votes},
		Until:      sim.Time(1500 * ms),
	})
	require.NoError(t, err)
	w.Run()
	require.NoError(t, w.Err())
	for id := range sim.NodeID(nodes) {
		servers = append(servers, w.View().Process(id).(*raft.Process))
	}
	return slices.Compact(slices.Sorted(slices.Values(*votes))), servers
}

type grantedVotes []sim.NodeID

func (g *grantedVotes) Observe(e *sim.Event) {
	if reply, ok := e.Value.(raft.RequestVoteReply); ok && reply.Granted && e.Kind == sim.Send {
		*g = append(*g, e.Node)
	}
}

func TestAnswerAgreesWithElectionsThatAreRun(t *testing.T) {
	elected, refused := 0, 0
	for seed := range uint64(long.Size(20, 500)) {
		logs, terms := randomRaft(seed, 3+int(seed%4), 6).given()
		if seed%2 == 0 {
			terms = nil
		}
		require.NoError(t, refusal(logs, terms), "%q %v", logs, terms)
		p := withLogs(logs, terms)
		q := raftlogs.Of(p)
		for candidate := range sim.NodeID(len(logs)) {
			voters, servers := election(t, p, candidate)
			about := fmt.Sprintf("%v with %q %v", candidate, logs, terms)
			require.Equal(t, slices.Contains(q.Electable(), candidate), servers[candidate].Leader(), about)
			if terms == nil { // otherwise the election may be over before a voter's term allows its vote
				require.Equal(t, q.Voters(candidate), voters, about)
			}
			if !servers[candidate].Leader() {
				refused++
				continue
			}
			elected++
			require.GreaterOrEqual(t, int(servers[candidate].Term()), q.EarliestTerm(candidate), about)
			for id, log := range q.Logs { // the run goes on from the given logs, and keeps what is safe
				require.Equal(t, raft.Index(len(q.Logs[candidate])+1), servers[id].Committed(), about)
				for i, term := range log {
					isKept := i < len(q.Logs[candidate]) && servers[id].Entry(raft.Index(i+1)).Term == raft.Term(term)
					fate := q.Fate(log[:i+1])
					if fate != raftlogs.Losable {
						require.Equal(t, fate != raftlogs.Doomed && fate != raftlogs.Outvoted, isKept, about)
					}
				}
			}
		}
	}
	require.Positive(t, min(elected, refused))
	t.Logf("%d candidates were elected, and %d were not", elected, refused)
}

func TestFatesAgreeWithAnExhaustiveSearch(t *testing.T) {
	counts := map[raftlogs.Fate]int{}
	check := func(r abstractRaft) {
		logs, _ := r.given()
		q := raftlogs.Of(withLogs(logs, nil))
		for s, log := range q.Logs {
			for i := range log {
				fate := q.Fate(log[:i+1])
				counts[fate]++
				if fate != raftlogs.Undecided {
					require.Equal(t, r.canLose(r.logs[s][:i+1]), fate != raftlogs.Safe, "index %d of n%d in %q", i+1, s, logs)
				}
			}
		}
	}
	// The next leader has the first entry of term 1. But it can replace the entry of term 4, and then n2 votes for n3.
	check(abstractRaft{servers: 5, logs: [7]string{"115", "115", "14", "2", ""}})
	require.Positive(t, counts[raftlogs.LosableLater])
	for seed := range uint64(long.Size(20, 500)) {
		check(randomRaft(seed, 3+int(seed%3), 3))
	}
	require.Positive(t, min(counts[raftlogs.Safe], counts[raftlogs.Losable]))
	require.LessOrEqual(t, 100*counts[raftlogs.Undecided], counts[raftlogs.Safe])
	t.Log(counts)
}

func TestDoomedEntriesAndStopsAgreeWithAnExhaustiveSearch(t *testing.T) {
	counts := map[raftlogs.Fate]int{}
	check := func(r abstractRaft, stopped int) {
		var faults []sim.At
		for i := range stopped {
			faults = append(faults, sim.At{Action: sim.Crash{Node: sim.NodeID(r.servers - 1 - i)}})
		}
		logs, _ := r.given()
		q := raftlogs.Of(withLogs(logs, nil), faults...)
		for s, log := range q.Logs {
			for i := range log {
				has := func(log string) bool { return strings.HasPrefix(log, r.logs[s][:i+1]) }
				lacks := func(log string) bool { return !has(log) }
				about := fmt.Sprintf("index %d of n%d in %q with %d stopped", i+1, s, logs, stopped)
				fate := q.Fate(log[:i+1])
				counts[fate]++
				if fate != raftlogs.Outvoted {
					require.Equal(t, r.canElect(stopped, has), fate != raftlogs.Doomed, about)
				}
				if fate != raftlogs.Undecided {
					require.Equal(t, r.canElect(stopped, lacks), fate != raftlogs.Safe, about)
				}
			}
		}
	}
	// n3 cannot be elected now, but its entry is not doomed: n2 votes for it after losing the entry of term 4.
	check(abstractRaft{servers: 5, logs: [7]string{"115", "115", "14", "2", ""}}, 0)
	require.Equal(t, 1, counts[raftlogs.Outvoted])
	for seed := range uint64(long.Size(20, 500)) {
		check(randomRaft(seed, 3+int(seed%3), 3), int(seed%2))
	}
	require.Greater(t, counts[raftlogs.Doomed], counts[raftlogs.Outvoted])
	t.Log(counts)
}

func TestGivenLogsSurviveACrashAtTheStart(t *testing.T) {
	in, err := raft.Protocol().Build(withLogs([]string{"1 2"}, nil), 1)
	require.NoError(t, err)
	restart := sim.Schedule{{Time: 1, Action: sim.Crash{Node: 0}}, {Time: 2, Action: sim.Recover{Node: 0}}}
	w, err := sim.New(sim.Config{Nodes: 1, New: in.New, Faults: []sim.Fault{restart}, Until: 3})
	require.NoError(t, err)
	w.Run()
	require.Equal(t, raft.Index(2), w.View().Process(0).(*raft.Process).Last())
}

func FuzzGivenLogs(f *testing.F) {
	mutants.Add(f, strings.Join(figure7, ","), 0)
	mutants.Add(f, "1 1,1 1,1 2", 3)
	f.Fuzz(func(t *testing.T, text string, term int) {
		logs := strings.Split(text, ",")
		var terms []int
		if term != 0 {
			terms = slices.Repeat([]int{term}, len(logs))
		}
		if q := raftlogs.Of(withLogs(logs, terms)); q != nil {
			require.NotEmpty(t, q.Electable(), "the most up-to-date log can always win")
			require.NotContains(t, string(q.SVG(false)), "elected by")
			require.Contains(t, string(q.SVG(true)), "elected by")
		}
	})
}
