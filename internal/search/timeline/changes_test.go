package timeline

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/trace"
)

var anyDelivery = trace.Event{Kind: sim.Deliver}

func TestStepTellsWhatMatters(t *testing.T) {
	type instance struct {
		Ballot, Seq int
		Deps        [3]int
	}
	type state struct {
		records map[int]instance
		round   *instance
		voters  []sim.NodeID
		next    []int
		calls   int `explore:"-"`
	}
	tells := func(before, after state) string {
		h := &handler{Event: &anyDelivery, changes: snapshotOf(after).changesFrom(snapshotOf(before))}
		return fmt.Sprint(h.worthTelling())
	}
	old := instance{Ballot: 1, Seq: 2}
	raised := instance{Ballot: 3, Seq: 2, Deps: [3]int{0, 4, 0}}

	require.Equal(t, "[records[7]={Ballot:3 Seq:2 Deps:[0 4 0]}]", tells(state{}, state{records: map[int]instance{7: raised}}))
	require.Equal(t, "[round={Ballot:3 Seq:2 Deps:[0 4 0]}]", tells(state{round: &old}, state{round: &raised}))
	require.Equal(t, "[records[7].Ballot 1→3 records[7].Deps[1] 0→4]",
		tells(state{records: map[int]instance{7: old}}, state{records: map[int]instance{7: raised}}))
	require.Equal(t, "[voters gains n0]", tells(state{}, state{voters: []sim.NodeID{0}}))
	require.Equal(t, "[voters gains [n1 n2]]", tells(state{}, state{voters: []sim.NodeID{1, 2}}))
	require.Equal(t, "[]", tells(state{}, state{next: make([]int, 3), calls: 1}))
}

func TestStepsAboutTheInstanceOfTheFailureStandOut(t *testing.T) {
	prepare := func(id string) *handler {
		return &handler{Event: &anyDelivery, changes: []change{{place: place{path: ".records[" + id + "].Promised"}}}}
	}
	all := []*handler{prepare("n2.1"), prepare("n2.12"), prepare("3"), prepare("n1")}
	(&Run{Failure: "n1 decided 3 for n2.1"}).findSubjects(all)
	var subjects []string
	for _, h := range all {
		subjects = append(subjects, h.subject)
	}
	require.Equal(t, []string{"n2.1", "", "", ""}, subjects)
}
