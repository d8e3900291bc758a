//go:build browser

package site_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// causes covers the headlines that say why a first experiment went as it did.
func (s served) causes(t *testing.T) {
	t.Run("needless elections", s.needlessElections)
	t.Run("a write that a failover loses", s.writeLostInFailover)
	t.Run("a newer write that loses", s.newerWriteLoses)
	t.Run("quorums that do not overlap", s.disjointQuorums)
	t.Run("a cut that has not mattered yet", s.idleCut)
	t.Run("blocked participants", s.blockedParticipants)
	t.Run("rounds of floodset", s.floodsetRounds)
	t.Run("a false suspicion", s.falseSuspicion)
}

func (r reader) headlineIsRed() bool { return ask[bool](r.tab, `$('headline').className === 'bad'`) }

func (s served) needlessElections(t *testing.T) {
	r := s.openStill(t, "#watch=raft")
	r.press(`#models [value="synchronous"]`)
	r.sees("headline", "^No needless election")

	r.press(`#models [value="partially-synchronous"]`)
	r.sees("sentence", "a message arrives that was delayed")

	r.press(`#models [value="asynchronous"]`)
	r.sees("narration", `set out to replace the leader n\d, which was still running`)
	r.sees("nodes", "candidate").sees("headline", "Safety holds, but progress suffers")
	r.screenshot("lesson-raft-async")
	elections := r.number("headline", "^# more elections, and nobody crashed")
	// Each election has its own term, and the first leader had term 1.
	ask[bool](r.tab, `(await import('./player.js')).goTo(session.runs[0].Scene.To), true`)
	lastTerm := ask[float64](r.tab, `Math.max(...[...$('nodes').textContent.matchAll(/term\s*(\d+)/g)].map((m) => Number(m[1])))`)
	assert.Equal(t, lastTerm-1, elections)
}

func (s served) writeLostInFailover(t *testing.T) {
	r := s.openStill(t, "#watch=primary-backup&set=params.replication=async")
	r.act("write", 1).act("crash").act("read", 2)
	r.sees("headline", "^The failover lost the write x=A: n1 acknowledged it")
	r.sees("requests", "since the failover lost a write")
	assert.NotContains(t, r.text("headline"), "check")
	r.screenshot("lesson-lost-write")
}

func (s served) newerWriteLoses(t *testing.T) {
	r := s.openStill(t, "#watch=quorum")
	r.act("move", 0).act("write").act("write", 1).act("read")
	r.sees("headline", "^The older write x=A has the later timestamp.*discards the write x=B")
	r.screenshot("lesson-last-write-wins")
}

func (s served) disjointQuorums(t *testing.T) {
	r := s.openStill(t, "#watch=quorum")
	r.enter(`#quorums [name="params.read"]`, "1")
	r.enter(`#quorums [name="params.write"]`, "1")
	r.act("cut", 0).act("write").act("read", 1).sees("headline", "the quorums need not overlap")
	r.screenshot("lesson-quorums")
}

func (s served) idleCut(t *testing.T) {
	r := s.openStill(t, "#watch=quorum").act("cut", 0)
	require.False(t, r.headlineIsRed())
	assert.NotRegexp(t, "did not finish|no effect|omit-receive", r.text("headline")+r.text("sentence"))
	r.screenshot("idle-cut")
}

func (s served) blockedParticipants(t *testing.T) {
	r := s.openStill(t, "#watch=two-phase-commit").act("crash", 0)
	r.sees("headline", "blocked until the coordinator n0 returns")
	assert.NotContains(t, r.text("headline")+r.text("sentence"), "after recovery")
	r.screenshot("lesson-blocked")
	r.act("crash", 0) // it now reads Restart
	require.False(t, r.headlineIsRed())
}

func (s served) floodsetRounds(t *testing.T) {
	r := s.openStill(t, "#name=floodset")
	require.False(t, r.headlineIsRed())
	r.screenshot("lesson-floodset-three-rounds")
	r.visit("#name=floodset&set=params.rounds=2")
	require.True(t, r.headlineIsRed())
	r.sees("headline", "despite 2 crashes takes 3 rounds")
	r.screenshot("lesson-floodset-two-rounds")
}

func (s served) falseSuspicion(t *testing.T) {
	r := s.openStill(t, "#watch=detector")
	r.press(`#models [value="asynchronous"]`)
	r.sees("headline", "falsely suspected").sees("sentence", "a node that is still running is suspected")
	r.screenshot("lesson-detector")
}
