package runlog

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/measure"
)

func reports(at sim.Time, id sim.NodeID, role string) sim.Event {
	return sim.Event{Time: at, Kind: sim.BadgeSet, Node: id, Role: role}
}

func happens(at sim.Time, id sim.NodeID, kind sim.Kind) sim.Event {
	return sim.Event{Time: at, Kind: kind, Node: id}
}

func (l *Log) see(events ...sim.Event) *Log {
	for i := range events {
		l.Observe(&events[i])
	}
	return l
}

// The cases are the cells of the table in the package comment.
func TestMeaningsOfTheLeader(t *testing.T) {
	for name, c := range map[string]struct {
		event               sim.Event
		lastElected, leader sim.NodeID
		leads, overlaps     bool
	}{
		"a crash":          {event: happens(2, 0, sim.Crashed), lastElected: 0, leader: 0},
		"a successor":      {event: reports(2, 1, "leader"), lastElected: 1, leader: 1, leads: true, overlaps: true},
		"a change of role": {event: reports(2, 0, "follower"), lastElected: 0, leader: sim.Nobody},
		"a new status":     {event: reports(2, 0, "leader"), lastElected: 0, leader: 0, leads: true},
	} {
		l := New("leader").see(reports(1, 0, "leader"), c.event)
		require.Equal(t, sim.Nobody, l.LastElected(0), name)
		require.Equal(t, c.lastElected, l.LastElected(2), name)
		require.Equal(t, c.leader, l.Leader(), name)
		require.True(t, l.Leads(0, 1), name)
		require.Equal(t, c.leads, l.Leads(0, 2), name)
		require.Equal(t, c.overlaps, l.LongestOverlap(9).Length() > 0, name)
	}
}

func TestDeposedLeaderIsNotElectedByANewStatus(t *testing.T) {
	l := New("leader").see(reports(1, 0, "leader"), reports(2, 1, "leader"), reports(3, 0, "leader"))
	require.Equal(t, []Takeover{{0, 1}, {1, 2}}, l.Takeovers())
	require.Equal(t, Change{FormerRole: "leader", Predecessor: 1}, l.LastChange())
}

func TestRestartedLeaderIsNoNewLeader(t *testing.T) {
	l := New("leader").see(reports(1, 0, "leader"), happens(2, 0, sim.Paused), happens(3, 0, sim.Crashed))
	require.Empty(t, l.Role(0))
	l.see(happens(4, 0, sim.Recovered), reports(4, 0, "leader"))
	require.False(t, l.IsStopped(0), "the crash has ended the pause")
	require.Equal(t, Change{Predecessor: 0, TakesLead: true}, l.LastChange())
	require.Len(t, l.Takeovers(), 1)
	require.Equal(t, sim.Time(2), l.FirstFault())
}

// Each instant has one event, after which the test counts the running leaders of each group.
func TestLongestOverlapAgreesWithCounting(t *testing.T) {
	const nodes, end = 6, 60
	groupOf := func(id sim.NodeID) int { return int(id) / 3 }
	overlaps := 0
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		l := New("leader")
		l.GroupOf = groupOf
		var leads, isDown, isPaused [nodes]bool
		var length [2]sim.Time // of the current overlap of each group
		var longest sim.Time
		for now := range sim.Time(end) {
			id := sim.NodeID(r.IntN(nodes))
			switch choice := r.IntN(5); {
			case isDown[id]:
				isDown[id] = false
				l.see(happens(now, id, sim.Recovered))
			case choice == 0:
				isDown[id], isPaused[id], leads[id] = true, false, false
				l.see(happens(now, id, sim.Crashed))
			case isPaused[id]:
				isPaused[id] = false
				l.see(happens(now, id, sim.Resumed))
			case choice == 1:
				isPaused[id] = true
				l.see(happens(now, id, sim.Paused))
			default:
				leads[id] = choice > 2
				l.see(reports(now, id, map[bool]string{true: "leader", false: "follower"}[leads[id]]))
			}
			var acting [2]int
			for id := range sim.NodeID(nodes) {
				if leads[id] && !isPaused[id] {
					acting[groupOf(id)]++
				}
			}
			for group := range length {
				length[group]++
				if acting[group] < 2 {
					length[group] = 0
				}
				longest = max(longest, length[group])
			}
		}
		require.Equal(t, measure.Span{To: longest}.Length(), l.LongestOverlap(end).Length(), "seed %d", seed)
		overlaps += min(int(longest), 1)
	}
	require.Greater(t, overlaps, 100)
}
