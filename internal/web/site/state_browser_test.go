//go:build browser

package site_test

import (
	"fmt"
	"math"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// logOf returns the cells of a node's row in the log table, each as its class and its text.
func (p tab) logOf(node string) []string {
	return ask[[]string](p, `[...$('log').tBodies[0].rows[%s].querySelectorAll('td')].slice(0, -1).map((c) =>
		[c.classList[0], ...[...c.querySelectorAll('del')].map((d) => 'was ' + d.textContent), c.querySelector('span')?.textContent].join(' ').trim())`,
		strings.TrimPrefix(node, "#node-"))
}

// overwritten uses only the keyboard.
func (s served) overwritten(t *testing.T) {
	p := s.open(t, welcome)
	old := p.crowned()[0]
	act := func(button string) {
		t.Helper()
		p.keys(old, " ")
		p.keys(button, kb.Enter)
	}
	act("#write")
	require.Contains(t, p.text("requests"), "succeeded")
	require.Equal(t, []string{"committed no-op", "committed x=A"}, p.logOf(old))
	act("#cut")
	require.Len(t, p.crowned(), 2)
	require.Contains(t, p.text("narration"), "cannot commit without a majority")
	act("#write")
	require.Contains(t, p.text("requests"), "timed out")
	require.Equal(t, []string{"committed no-op", "committed x=A", "uncommitted x=B"}, p.logOf(old))
	p.noBarriers()
	p.keys("#heal", kb.Enter)
	healed := []string{"committed no-op", "committed x=A", "committed was x=B no-op"}
	require.Equal(t, healed, p.logOf(old))
	require.Contains(t, p.text("narration"), "overwrote its uncommitted entry 3")
	p.noBarriers()
	p.sameAsTheCommand()

	p.keys("#share", kb.Enter)
	p.await(`$('notice').querySelector('input')`)
	other := s.open(t, strings.TrimPrefix(ask[string](p, `$('notice').querySelector('input').value`), s.url))
	require.Equal(t, p.digest(), other.digest())
	require.Equal(t, healed, other.logOf(old))
}

// All five election timers fire within 1 ms, so each server votes for itself and refuses the other four.
func (s served) refusedVote(t *testing.T) {
	p := s.open(t, welcome+"&set=params.election-min=300ms&set=params.election-max=301ms&set=network.latency=20ms&at=330000000")
	require.Contains(t, p.text("flying"), "20 × Vote (refused)")
	require.Equal(t, 20, ask[int](p, `$('ring').querySelectorAll('.refusal').length`))
}

// hue returns the angle on the color wheel, in degrees, of a color variable in a window's style sheet.
func (p tab) hue(window, variable string) float64 {
	color := ask[string](p, `getComputedStyle(%s.document.documentElement).getPropertyValue(%q)`, window, variable)
	var r, g, b int
	_, err := fmt.Sscanf(color, "#%02x%02x%02x", &r, &g, &b)
	require.NoError(p, err, variable)
	return math.Atan2(math.Sqrt(3)*float64(g-b), float64(2*r-g-b)) * 180 / math.Pi
}

func (s served) termHues(t *testing.T) {
	const minDegrees = 30
	p := s.open(t, welcome)
	for _, scheme := range []string{"light", "dark"} {
		require.NoError(t, p.page.Prefer("prefers-color-scheme", scheme))
		require.Equal(t, p.hue("frames[0]", "--role-1"), p.hue("window", "--up"), scheme)
		require.Equal(t, p.hue("frames[0]", "--crash"), p.hue("window", "--down"), scheme)
		for _, term := range []string{"--term-1", "--term-2", "--term-3", "--term-4", "--term-5"} { // term 0 is gray
			for _, role := range []string{"--leads", "--role-1", "--role-2", "--role-3"} {
				apart := math.Remainder(p.hue("window", term)-p.hue("frames[0]", role), 360)
				require.Greater(t, math.Abs(apart), float64(minDegrees), "%s and %s, %s", term, role, scheme)
			}
		}
	}
}

// The scenario's identifiers are 8, 21, 32, 42, 51, 56 and 26.
func (s served) chordRing(t *testing.T) {
	p := s.open(t, "#name=chord")
	const downTheRightSide = `[...$('ring').querySelectorAll('.server:has(.start) .name')]
		.sort((a, b) => a.getAttribute('y') - b.getAttribute('y')).map((name) => name.textContent)`
	want := []string{"n0", "n1", "n6", "n2"}
	require.Equal(t, want, ask[[]string](p, downTheRightSide))
	require.NotRegexp(t, `N\d`, p.text("run-page"), "a node has one name")
	p.click("#node-6")
	p.click("#crash")
	require.Equal(t, want, ask[[]string](p, downTheRightSide), "a node that is down keeps its place")
}

func (s served) sites(t *testing.T) {
	p := s.open(t, welcome)
	p.paste(`protocol: raft
regions: [us-east-1, us-west-2]
nodes: 3
network: {matrix: aws}
duration: 3s
clients: 2
faults: [{partition: [1, 4], at: 0s}]`)
	p.await(`$('ring').querySelector('.site')`)
	p.idle()
	require.Equal(t, []string{"node-0", "node-2", "node-3", "node-1", "node-4"}, ask[[]string](p, `[...$('nodes').children].map((chip) => chip.id)`))
	require.ElementsMatch(t, []string{"us-east-1", "cut off from us-west-2", "us-west-2", "cut off from us-east-1"},
		ask[[]string](p, `[...$('ring').querySelectorAll('.site text')].map((words) => words.textContent)`))
	p.noBarriers()
}

func (s served) system(t *testing.T) {
	p := s.open(t, "#name=dead-or-slow")
	visible := func(id string) bool { return ask[bool](p, `$(%q).checkVisibility()`, id) }
	require.Equal(t, []bool{true, false}, []bool{visible("system"), visible("stages")})
	require.Equal(t, 2, ask[int](p, `$('system').querySelectorAll('img').length`))
	p.noBarriers()
	p.keys("#view-diagram", kb.Enter)
	require.Equal(t, []bool{false, true}, []bool{visible("system"), visible("stages")})
}

// The files in testdata/0.2.0 have the digests that version 0.2.0 computed.
func (s served) released(t *testing.T) {
	link, err := os.ReadFile("testdata/0.2.0/link.txt")
	require.NoError(t, err)
	p := s.open(t, strings.TrimSpace(string(link)))
	require.Contains(t, string(link), "digest="+p.digest())
	require.Contains(t, p.text("notice"), "The run is the same.")
	require.Contains(t, p.text("narration"), "still believes it is leader")
	open := func(file string) string {
		repro, err := os.ReadFile(file)
		require.NoError(t, err)
		p.choose("repro.json", string(repro))
		return string(repro)
	}
	unchanged := open("../../../cmd/command/testdata/released/0.2.0/repro.json")
	require.Contains(t, unchanged, `"digest": "`+p.digest(), p.text("notice"))

	// This run of Raft loses messages, and so reaches a correction of 0.8.0.
	open("testdata/0.2.0/minimized.json")
	require.Contains(t, p.text("notice"), "they run differently here")
}
