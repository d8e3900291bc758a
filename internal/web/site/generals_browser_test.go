//go:build browser

package site_test

import (
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func (s served) generals(t *testing.T) {
	t.Run("three fail and four agree", s.threeGenerals)
	t.Run("any general can lie", s.lieButton)
	t.Run("the cursor stops after the decision", s.generalsDecision)
}

func (s served) threeGenerals(t *testing.T) {
	r := s.openStill(t, "#watch=generals")
	ask[bool](r.tab, `$('settings-box').open = true`)
	setNodes := func(count string) {
		ask[bool](r.tab, `$('set-nodes').focus(), $('set-nodes').select(), true`)
		r.keys("#set-nodes", count+kb.Enter)
		ask[bool](r.tab, `(await import('./player.js')).goTo(1e12), true`)
	}
	setNodes("3")
	r.sees("verdict", "violation").sees("narration", "n2 is a traitor.*order to attack.*n1 decided to retreat")
	r.sameAsTheCommand()
	setNodes("4")
	r.sees("verdict", "pass").sees("narration", "n2 is a traitor.*n1 and n3 decided to attack")

	r.visit("#watch=generals&set=nodes=3")
	r.sees("verdict", "violation").sees("headline", "3 generals are too few for 1 traitor")
	ask[bool](r.tab, `scrollTo(0, 0), true`)
	r.screenshot("three-generals")

	// A liar does not move onto another liar, where the two lies would cancel.
	r.visit("#watch=generals&set=faults[]={kind: lie, node: 2, how: twofaced, at: 0s}")
	setNodes("3")
	r.sees("narration", "n1 and n2 are traitors")
}

func (s served) lieButton(t *testing.T) {
	r := s.openStill(t, "#watch=generals")
	r.press("#pick-3")
	r.sees("lie", "Stop lying").act("lie").sees("narration", "n1, n2 and n3 decided to attack")
	assert.NotContains(t, r.text("narration"), "traitor")
	honest := r.digest()

	// The cursor is now after the decision, so only a lie from the start has an effect.
	r.act("lie", 0).sees("verdict", "pass").sees("narration", "n0 is a traitor.*n1, n2 and n3 decided to retreat")
	r.screenshot("lying-commander")
	r.sameAsTheCommand()
	r.press("#undo")
	require.Equal(t, honest, r.digest())
	r.act("lie", 1, 2).sees("verdict", "violation").sees("narration", "n1 and n2 are traitors.*n3 decided to retreat")
	r.act("lie")
	require.Equal(t, honest, r.digest())

	for _, traitor := range []int{1, 2} {
		r.visit("#watch=generals&set=nodes=3&set=faults=null")
		r.act("lie", traitor).sees("verdict", "violation")
		r.visit("#watch=generals&set=nodes=3&set=faults=null&set=params.signatures=true")
		r.act("lie", traitor).sees("verdict", "pass")
	}

	// A store's server lies from the cursor on.
	r.visit("#watch=raft")
	r.act("lie", 0).sees("narration", "n0 is a traitor").sees("node-0", "lies")
	assert.Positive(t, ask[float64](r.tab, `session.runs[0].Scene.Lines.find((l) => l.Text.includes('traitor')).At`))
}

func (s served) generalsDecision(t *testing.T) {
	r := s.openStill(t, "#watch=generals")
	r.act("crash", 0).sees("narration", "n3 is a traitor.*n1 and n2 decided to")
	assert.NotContains(t, r.text("nodes"), "timer in")
	r.screenshot("generals-decision")
}
