package timeline

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// pose is a state of a poser.
type pose struct {
	role    string
	term    int
	log     []uint64 // nil for a process without a log
	commit  uint64
	summary string
}

// poser takes each of its poses at its time, in milliseconds.
type poser struct {
	pose
	poses map[int]pose `summary:"-"`
}

func (*poser) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p *poser) Timeout(_ *sim.Env, at any)              { p.pose = p.poses[at.(int)] }
func (p *poser) Badge() (role, text string)              { return p.role, fmt.Sprint("term ", p.term) }

func (p *poser) Init(env *sim.Env) {
	p.pose = p.poses[0]
	for at := 1; at < 1000; at++ {
		if _, found := p.poses[at]; found {
			env.After(time.Duration(at)*time.Millisecond, at)
		}
	}
}

func (p *poser) Inspect() sim.State {
	if p.role == "broken" {
		panic("no state to show")
	}
	state := sim.State{Summary: p.summary}
	if p.log != nil {
		entry := func(i uint64) sim.LogEntry { return sim.LogEntry{Term: p.log[i-1], Text: "x"} }
		state.Log = &sim.Log{First: 1, Last: uint64(len(p.log)), Commit: p.commit, Entry: entry}
	}
	return state
}

// posing returns the summary of a run that fails once a node reaches term 9.
func posing(t *testing.T, nodes ...map[int]pose) string {
	return summary(t, posers(nodes...))
}

// posers returns the system of posing.
func posers(nodes ...map[int]pose) sim.Config {
	check := func(v sim.View) error {
		for id := range sim.NodeID(len(nodes)) {
			if p, isUp := v.Process(id).(*poser); isUp && p.term == 9 {
				return errors.New("term 9")
			}
		}
		return nil
	}
	return sim.Config{
		Nodes:      len(nodes),
		New:        func(id sim.NodeID) sim.Process { return &poser{poses: nodes[id]} },
		Properties: []sim.Property{{Name: "below term 9", Check: check}},
	}
}

func TestTableShowsLeadersCommitsAndLosses(t *testing.T) {
	start := pose{role: "follower", log: []uint64{}}
	text := posing(t, map[int]pose{
		0:  start,
		10: {role: "leader", term: 1, log: []uint64{1}},
		11: {role: "leader", term: 1, log: []uint64{1, 1}, commit: 1},
		12: {role: "leader", term: 1, log: []uint64{1, 1, 1}, commit: 2},
		30: {role: "follower", term: 2, log: []uint64{1, 2}, commit: 1},
		40: {role: "follower", term: 9, log: []uint64{1, 2, 2, 2, 2}, commit: 1},
	}, map[int]pose{
		0:  start,
		20: {role: "leader", term: 2, log: []uint64{1, 2}},
	})
	require.Contains(t, text, strings.Join([]string{
		"roles and logs (F follower, L leader; the term of each entry from index 1 on; [committed]):",
		"                               n0          n1",
		"  10ms     n0 becomes leader   L1 1        F0 -",
		"  12ms     n0 commits to 2     L1 [1 1] 1  F0 -",
		"  20ms     n1 becomes leader   L1 [1 1] 1  L2 1 2",
		"  30ms     n0 replaces from 2  F2 [1] 2    L2 1 2",
		"  40ms     at the failure      F9 [1] 2×4  L2 1 2",
		"steps:",
	}, "\n"))
}

func TestTableKeepsOnlyItsLastRows(t *testing.T) {
	poses := map[int]pose{0: {role: "follower"}, 900: {role: "follower", term: 9}}
	for i := 1; i <= 20; i++ {
		poses[20*i] = pose{role: "leader", term: 10 + i, log: []uint64{1}}
		poses[20*i+10] = pose{role: "follower", term: 10 + i, log: []uint64{1}}
	}
	table, _, _ := strings.Cut(posing(t, poses), "steps:")
	require.Equal(t, 2+maxLogRows, strings.Count(table, "\n"))
	require.Contains(t, table, "L30")
}

func TestOneLeaderNeedsNoTable(t *testing.T) {
	text := posing(t, map[int]pose{10: {role: "leader", term: 1, log: []uint64{1}}, 20: {role: "leader", term: 9, log: []uint64{1}}})
	require.NotContains(t, text, "roles")
}

func TestLastStatesHaveTheWordsOfInspect(t *testing.T) {
	waiting := map[int]pose{0: {role: "acceptor", term: 1, summary: "cannot decide"}}
	text := posing(t, map[int]pose{20: {role: "proposer", term: 9, summary: "gave up"}}, waiting, waiting)
	require.Contains(t, text, "state at the failure:\n  n0: proposer (term 9); gave up\n  n1 and n2: acceptor (term 1); cannot decide\n")
}

func TestSummarySurvivesAPanicInInspect(t *testing.T) {
	require.Contains(t, posing(t, map[int]pose{20: {role: "broken", term: 9}}), "is broken (term 9)")
}

func TestLongLogKeepsItsEnd(t *testing.T) {
	log := &logView{first: 1, commit: 5, entries: []sim.LogEntry{{Term: 1}, {Term: 2}, {Term: 3}, {Term: 4}, {Term: 5}, {}, {Term: 7}}}
	require.Equal(t, "[1 2 3 4 5] _ 7", log.text(1, 15))
	require.Equal(t, "(to 4) [5] _ 7", log.text(1, 14))
}

func TestRolesWithOneInitialStayApart(t *testing.T) {
	roles := []string{"follower", "leader", "looking"}
	require.Equal(t, "F", abbreviation("follower", roles))
	require.Equal(t, "Le", abbreviation("leader", roles))
	require.Equal(t, "Lo", abbreviation("looking", roles))
}

func TestEntriesOfTermZeroAreNoGaps(t *testing.T) {
	text := posing(t, map[int]pose{
		10: {role: "primary", log: []uint64{0, 0, 0}, commit: 2},
		30: {role: "backup", term: 9, log: []uint64{0}},
	}, map[int]pose{20: {role: "primary", term: 1, log: []uint64{0}}})
	require.Contains(t, text, "P0 [0 0] 0")
	require.Contains(t, text, "n0 loses from 2")
}

func TestOnlyAWholeNumberCountsAsATerm(t *testing.T) {
	for status, want := range map[string]string{"A1 A2": "F", "of n0, term 4": "F4", "view 3, idle": "F3", "2.1": "F2.1", "...": "F"} {
		state := nodeState{role: "follower", status: status}
		require.Equal(t, want, state.cell(map[string]string{"follower": "F"}, 1, 20), status)
	}
}

func TestLateWatcherInventsNoRow(t *testing.T) {
	cfg := posers(map[int]pose{
		10: {role: "leader", term: 1, log: []uint64{1}, commit: 1},
		30: {role: "leader", term: 9, log: []uint64{1}, commit: 1},
	}, map[int]pose{20: {role: "leader", term: 2, log: []uint64{2}}})
	watchLastTwoSteps := func(_, last uint64) *Watcher { return NewWatcher(last-1, last) }
	text := strings.Join(failingRunWith(t, cfg, watchLastTwoSteps).Lines(), "\n")
	require.Regexp(t, `20ms +n1 becomes leader +L1 \[1\] +L2 2\n +30ms +at the failure`, text)
}

func TestRestartedNodeHasNoRoleUntilItReportsOne(t *testing.T) {
	w := NewWatcher(0, 3)
	w.Observe(&sim.Event{ID: 1, Kind: sim.BadgeSet, Role: "leader", Text: "term 1"})
	w.Observe(&sim.Event{ID: 2, Kind: sim.Crashed})
	w.Observe(&sim.Event{ID: 3, Kind: sim.Init})
	require.Zero(t, w.history.nodes[0])
	require.Empty(t, w.lastBadges(1))
}

func TestEmptyLogMayStartAtZero(t *testing.T) {
	log := &sim.Log{Entry: func(uint64) sim.LogEntry { panic("the log is empty") }}
	log.Last = log.First - 1
	require.Equal(t, "-", viewOf(log).text(1, 10))
}

func TestPanicInInspectShowsNoEarlierState(t *testing.T) {
	breaking := map[int]pose{10: {role: "leader", term: 1, log: []uint64{1}}, 30: {role: "broken", term: 9}}
	require.Contains(t, posing(t, breaking), "n0: broken (term 9); Inspect panicked\n")

	text := posing(t, breaking, map[int]pose{20: {role: "leader", term: 2, log: []uint64{2}}})
	require.Regexp(t, `at the failure +B9 \? +L2 2`, text)
}

func TestLastRowHasTheTimeOfTheFailure(t *testing.T) {
	cfg := posers(
		map[int]pose{10: {role: "leader", term: 1, log: []uint64{1}}},
		map[int]pose{20: {role: "leader", term: 2, log: []uint64{2}}},
		map[int]pose{70: {role: "client", term: 9}},
	)
	cfg.Servers = 2
	require.Regexp(t, `70ms +at the failure`, summary(t, cfg))
}
