package primarybackup

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

// campaigning returns witness 0 after it has won the pre-vote, with its ballot. The others have promised ballot 20.
func campaigning(t *testing.T, witnesses int) (*witness, *simtest.Recorder, uint64) {
	c := Config{Servers: witnesses + 2, Witnesses: witnesses}
	w := New(c, 0).(*witness)
	r := simtest.Record(t, w, 0, c.Servers)
	r.Init()
	r.Timeout(leaderless{})
	for id := 1; id <= witnesses/2; id++ {
		r.Receive(sim.NodeID(id), support{Promised: 20})
	}
	require.Greater(t, w.ballot, uint64(20))
	return w, r, w.ballot
}

// A new leader proposes the register with the highest ballot and round among its votes, in whichever order they arrive.
func TestWitnessAdoptsTheLatestRegisterAmongItsVotes(t *testing.T) {
	accepted := func(ballot, round uint64, n Number) accept {
		return accept{Ballot: ballot, Round: round, Register: register{View: View{Number: n}, Issued: n}}
	}
	latest := accepted(12, 4, 7)
	for place := range 3 {
		votes := slices.Insert([]accept{accepted(11, 9, 8), accepted(12, 3, 6)}, place, latest)
		_, r, ballot := campaigning(t, 5)
		var did simtest.Effects
		for i, a := range votes {
			require.Empty(t, did.Sends, "%d votes of 5 are no majority", i)
			did = r.Receive(sim.NodeID(i+1), vote{ballot, a})
		}
		require.Len(t, did.Sends, 5)
		require.Equal(t, accept{Ballot: ballot, Round: 1, Register: latest.Register}, did.Sends[0].Message)
	}
}

// An elected witness starts the view service, and later postpones stepping down, only when a majority has accepted a
// new round. Repeated confirmations count once.
func TestWitnessLeadsOnlyWhileAMajorityConfirms(t *testing.T) {
	for _, witnesses := range []int{2, 3, 4, 5} {
		majority := sim.NodeID(witnesses/2 + 1)
		w, r, ballot := campaigning(t, witnesses)
		for id := range majority {
			r.Receive(id, vote{ballot, w.disk.Accepted})
		}
		for round := uint64(1); round <= 2; round++ {
			confirmation := accepted{ballot, round}
			for id := range majority - 1 {
				require.Zero(t, r.Receive(id, confirmation), "round %d, %d of %d", round, id+1, witnesses)
				require.Zero(t, r.Receive(id, confirmation), "a copy")
			}
			did := r.Receive(majority-1, confirmation)
			require.Contains(t, did.Stopped, leaderless{})
			require.NotNil(t, w.service)
			r.Timeout(heartbeat{ballot})
		}
	}
}

// following returns witness 0 of five, just after its start.
func following(t *testing.T) (*witness, *simtest.Recorder) {
	w := New(Config{Servers: 7, Witnesses: 5}, 0).(*witness)
	r := simtest.Record(t, w, 0, 7)
	r.Init()
	return w, r
}

func TestWitnessSupportsAPreVoteOnlyAfterItHasLostItsLeader(t *testing.T) {
	w, r := following(t)
	r.Receive(1, accept{Ballot: 6, Round: 1})
	r.Sleep(w.cfg.WitnessTimeout - 1)
	require.Empty(t, r.Receive(2, preVote{}).Sends)
	r.Sleep(1)
	require.Equal(t, []support{{Promised: 6}}, sentTo[support](r.Receive(2, preVote{}), 2))
}

func TestPreVoteNeedsAMajorityOfDifferentWitnesses(t *testing.T) {
	_, r := following(t)
	r.Timeout(leaderless{})
	for range 3 {
		require.Zero(t, r.Receive(1, support{}))
	}
	require.Len(t, sentTo[campaign](r.Receive(2, support{}), 1), 1)
}

// A voter gives the candidate a whole timeout to win. A campaign that it refuses postpones nothing.
func TestVotePostponesTheVotersOwnElection(t *testing.T) {
	w, r := following(t)
	did := r.Receive(1, campaign{Ballot: 11})
	require.Equal(t, []any{leaderless{}}, did.Stopped)
	require.Len(t, did.Timers, 1)
	require.GreaterOrEqual(t, did.Timers[0].After, w.cfg.WitnessTimeout)
	require.Zero(t, r.Receive(2, campaign{Ballot: 7}))
}

func TestClonedWitnessesCountVotesIndependently(t *testing.T) {
	w, r, ballot := campaigning(t, 9)
	for id := range sim.NodeID(3) { // the list of voters then has room for a fourth
		r.Receive(id, vote{Ballot: ballot})
	}
	clone := w.Clone().(*witness)
	r.Receive(3, vote{Ballot: ballot})
	simtest.Record(t, clone, 0, w.cfg.Servers).Receive(4, vote{Ballot: ballot})
	require.Equal(t, []sim.NodeID{0, 1, 2, 3}, w.voters)
	require.Equal(t, []sim.NodeID{0, 1, 2, 4}, clone.voters)
}

// However long the election took, the winner has a whole timeout to get its first round accepted.
func TestOnlyTheDecidingVotePostponesTheCandidatesNextElection(t *testing.T) {
	_, r, ballot := campaigning(t, 3)
	require.Zero(t, r.Receive(0, vote{Ballot: ballot}))
	require.Equal(t, []any{leaderless{}}, r.Receive(1, vote{Ballot: ballot}).Stopped)
}
