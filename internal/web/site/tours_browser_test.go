//go:build browser

package site_test

import (
	"os"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// follow presses Enter on a link or a button, and waits until the page shows the step that a fragment names.
func (p tab) follow(selector, fragment string) {
	p.Helper()
	p.keys(selector, kb.Enter)
	p.await(`location.hash === '` + fragment + `' && $('tour-place').textContent.startsWith('Step ` + fragment[len(fragment)-1:] + `') && $('tour-changed').hidden`)
	p.idle()
}

func (p tab) link() string {
	p.click("#share")
	p.await(`$('notice').querySelector('input')`)
	return ask[string](p, `location.hash`)
}

func (s served) tour(t *testing.T) {
	p := s.open(t, "#start")
	p.resize(390, 844)
	require.False(t, ask[bool](p, `performance.getEntriesByType('resource').some((r) => r.name.includes('.wasm'))`), "the start page loads no engine")
	require.GreaterOrEqual(t, ask[int](p, `$('topics').querySelectorAll('a').length`), 10)
	require.Greater(t, ask[int](p, `$('all-scenarios').querySelectorAll('a').length`), 100)
	p.noBarriers()

	p.follow(`a[href*="raft-replication"]`, "#tour=raft-replication&step=1")
	for _, step := range []string{"2", "3", "4"} {
		ask[bool](p, `$('more').click(), true`)
		p.follow("#tour-next", "#tour=raft-replication&step="+step)
		require.Equal(t, "false", ask[string](p, `$('more').ariaPressed`), "the details would hide the logs")
	}
	require.Contains(t, p.text("narration"), "n0 overwrote its uncommitted entry 3 (x=B)")
	require.Equal(t, 390, ask[int](p, `document.documentElement.scrollWidth`))
	p.sameAsTheCommand()
	p.noBarriers()

	step := p.digest()
	require.False(t, ask[bool](p, `$('crash').checkVisibility()`), "the step does not mention it")
	p.keys("#tour-all", kb.Enter)
	p.keys("#node-1", " ")
	p.keys("#crash", kb.Enter)
	require.False(t, ask[bool](p, `$('tour-changed').hidden`))
	other := s.open(t, p.link())
	require.Equal(t, []string{p.digest(), "Step 4 of 5"}, []string{other.digest(), other.text("tour-place")})
	other.follow("#tour-reset", "#tour=raft-replication&step=4")
	require.Equal(t, step, other.digest())
	other.follow("#tour-next", "#tour=raft-replication&step=5")
	other.keys("#tour-next", kb.Enter)
	other.await(`!$('start').hidden`)
	ask[bool](other, `history.back(), true`)
	other.await(`$('start').hidden && $('tour-place').textContent === 'Step 5 of 5'`)

	require.Contains(t, s.open(t, "#tour=none").text("notice"), "or a tour that this page does not have")
}

func (s served) divergence(t *testing.T) {
	p := s.open(t, welcome+"&compare=faults[0]=null&set=faults=[{kind: crash, node: 1, at: 7s}]")
	require.Contains(t, p.text("divergence-says"), "In the first run, n1 crashes")
	require.Equal(t, 7e9, ask[float64](p, `session.now`))
	p.keys("#time", kb.Home)
	p.click("#divergence-go")
	require.Equal(t, 7e9, ask[float64](p, `session.now`))

	p.keys("#compare-box summary", kb.Enter)
	ask[bool](p, `$('compare-key').value = 'params.heartbeat', $('compare-value').value = '50ms', true`)
	p.click("#compare-go")
	require.Contains(t, p.text("divergence-says"), "50ms later")
	require.Less(t, ask[float64](p, `session.now`), 1e9)
	p.click("#compare-end")
	require.True(t, ask[bool](p, `$('divergence').hidden`))
}

func (s served) minimized(t *testing.T) {
	p := s.open(t, welcome)
	p.keys("#hunt-box summary", kb.Enter)
	p.await(`$('bugs-left').querySelector('a')`)
	require.Equal(t, 1, ask[int](p, `$('bug').length`), "no bug shows without clients and faults")
	p.keys("#bugs-left a", kb.Enter)
	p.await(`$('bug').length > 1`)
	ask[bool](p, `$('bug').value = 'commit-not-clamped', $('bug').onchange(), true`)
	require.Contains(t, p.text("bug-about"), "also sets params.max-batch=1")

	ask[bool](p, `$('bug').value = 'local-reads', $('hunt-go').click(), true`)
	p.await(`$('hunt-progress').textContent.includes('Smallest failure so far') && ($('hunt-go').click(), true)`)
	p.await(`$('story').querySelector('img')?.naturalWidth`)
	require.Contains(t, p.text("hunt-says"), "before you stopped")
	p.click("#show-minimized")
	require.Equal(t, "violation", p.text("verdict"))
	t.Chdir(t.TempDir())
	repro := ask[string](p, `session.runs[0].Repro`)
	require.Contains(t, repro, `"edits"`)
	require.NoError(t, os.WriteFile("repro.json", []byte(repro), 0o644))
	require.Contains(t, lightcone(t, "replay", "repro.json"), p.digest())

	want, other := p.digest(), s.open(t, p.link())
	require.Equal(t, []string{want, ""}, []string{other.digest(), other.text("notice")})
	other.keys("#time", kb.Home)
	other.await(`session.runs[0].Stage.head.from === 0`) // recording the start would clear the notice
	other.idle()
	other.click("#node-0")
	other.click("#crash")
	require.Contains(t, other.text("notice"), "a hunt has fixed the faults")
	other.keys("#seed", "77"+kb.Enter)
	require.NotContains(t, ask[string](other, `location.hash`), "changes=")
	other.choose("repro.json", repro)
	require.Equal(t, []string{want, ""}, []string{other.digest(), other.text("notice")})
}

func (s served) delayedMessage(t *testing.T) {
	r := reader{s.open(t, "#tour=vector-clocks&step=2")}
	r.resize(1366, 768)
	r.press("#tour-all")
	r.drawn()
	r.press("#delay")
	r.sees("sentence", "Select a message first")

	// The message from a now arrives at 100ms, after n1 has sent f, so e comes last on its lane and n2 never hears of a.
	r.clickArrow(0, 1, 52e6, 0.5).act("delay").sees("sentence", "You delay the message from n0 to n1 by 50ms")
	r.screenshot("delayed")
	require.Equal(t, 100e6, ask[float64](r.tab, stage+`.r.time[%d]`, r.givenEvent("e")))
	r.seesStamps("e: [1 3 1]")
	r.drag(101e6)
	r.sees("node-1", `\[1 3 1\]`).sees("node-2", `\[0 2 3\]`)
	r.sameAsTheCommand()

	r.enter("#delay-by", "soon")
	r.clickEvent("g").press("#delay")
	r.sees("sentence", "a positive number with a unit")
}
