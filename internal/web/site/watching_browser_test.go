//go:build browser

package site_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// watching covers a student's first experiments with a protocol.
func (s served) watching(t *testing.T) {
	t.Run("first views", s.firstViews)
	t.Run("a write to a minority", s.minorityWrite)
	t.Run("a stale read", s.staleRead)
	t.Run("the switch changes only timing", s.onlyTiming)
	t.Run("a comparison by role", s.comparisonByRole)
	t.Run("stamps", s.everyStamp)
	t.Run("the state is visible", s.visibleState)
	t.Run("links to starters", s.linksToStarters)
}

// openStill is like openLow, for a reader who wants no motion. No replay then delays the next action.
func (s served) openStill(t *testing.T, fragment string) reader {
	r := s.openLow(t, fragment)
	r.reduceMotion()
	return r
}

// arrowWidths returns the width in pixels of each arrow that is drawn, and wholly in view.
func (r reader) arrowWidths() []float64 {
	r.drawn()
	return ask[[]float64](r.tab, `[`+stage+`].flatMap(({ labels, w }) => labels.arrows.filter((a) => a.x0 >= 0 && a.x1 <= w).map((a) => a.x1 - a.x0))`)
}

func (r reader) widestArrow() float64 { return slices.Max(append(r.arrowWidths(), 0)) }

func (r reader) leader() int {
	return ask[int](r.tab, `[...$('picks').children].findIndex((pick) => pick.textContent.includes('♛'))`)
}

// crashReceiver crashes the next server that would get a message, and checks that it gets none. The digest would change even with
// a crash that comes too late to matter.
func (r reader) crashReceiver(name string) {
	now := ask[float64](r.tab, `session.now`)
	receivers := func() []int {
		return ask[[]int](r.tab, `[`+stage+`].flatMap(({ r, scene }) => scene.messages
			.filter((m) => !m.lost && r.time[m.end] > %v + 1000 && r.to[m.end] < session.runs[0].Reading.Servers).map((m) => r.to[m.end]))`, now)
	}
	before := receivers()
	require.NotEmpty(r, before, "%s is over at the cursor", name)
	ask[bool](r.tab, `(await import('./acts.js')).showNodes(%d), $('crash').click(), true`, before[0])
	r.idle()
	assert.NotContains(r, receivers(), before[0], name)
}

func (s served) firstViews(t *testing.T) {
	r := s.openStill(t, "#start")
	for _, name := range ask[[]string](r.tab, `[...$('starters').querySelectorAll('a')].map((a) => a.textContent)`) {
		r.visit("#watch=" + name)
		if name == "idle" || name == "checkpoint" { // they send no messages
			continue
		}
		assert.Equal(t, "pass", r.text("verdict"), name)
		if name == "services" {
			r.press("#view-diagram")
		}
		opening := ask[float64](r.tab, `session.now`)
		if ask[bool](r.tab, `!$('requesting').hidden`) {
			assert.Contains(t, r.text("headline"), "No client sends a request", name)
			r.act("write", max(r.leader(), 0))
			assert.Contains(t, r.text("requests"), "succeeded", name)
		}
		assert.GreaterOrEqual(t, r.widestArrow(), 20.0, name)
		r.screenshot("watch-" + name)
		ask[bool](r.tab, `(await import('./player.js')).goTo(%v), true`, opening)
		r.crashReceiver(name)
	}
}

func (s served) minorityWrite(t *testing.T) {
	r := s.openStill(t, "#watch=raft")
	old := r.leader()
	card := fmt.Sprint("#node-", old)
	r.act("cut", old).act("write").sees("requests", "timed out")
	require.Equal(t, []string{"committed no-op", "uncommitted x=A"}, r.logOf(card))
	r.act("heal").sees("narration", "overwrote its uncommitted entry")
	require.Equal(t, []string{"committed no-op", "committed was x=A no-op"}, r.logOf(card))
	r.screenshot("minority-write")
	r.act("read", r.leader()).sees("requests", "returned nothing$")
	r.sameAsTheCommand()
}

// staleRead takes seven actions: two numbers, two servers and three buttons.
func (s served) staleRead(t *testing.T) {
	r := s.openStill(t, "#watch=quorum")
	r.sees("overlap", "> N")
	r.enter(`#quorums [name="params.read"]`, "1")
	r.enter(`#quorums [name="params.write"]`, "1")
	r.act("cut", 0).act("write").act("read", 1).sees("requests", "stale").sees("overlap", "≤ N")
	r.screenshot("stale-read")
	r.noBarriers()
	r.enter(`#quorums [name="params.replicas"]`, "5")
	r.sees("picks", "n4")
	r.enter(`#quorums [name="params.read"]`, "7")
	r.sees("field-error", "7")
}

func (s served) onlyTiming(t *testing.T) {
	r := s.openStill(t, "#start")
	for _, link := range []string{"#protocol=chandy-lamport", "#protocol=lamport-mutex", "#watch=chandy-lamport", "#watch=lamport-mutex"} {
		r.visit(link)
		original := r.digest()
		for _, model := range []string{"synchronous", "partially-synchronous", "asynchronous", ""} {
			r.press(fmt.Sprintf("#models [value=%q]", model))
			assert.Equal(t, "pass", r.text("verdict"), "%s %s", link, model)
		}
		assert.Equal(t, original, r.digest(), link)
	}
	r.visit("#protocol=lamport-mutex&set=network=1ms..90ms")
	r.sees("headline", "failed.*outside the assumptions.*FIFO")

	r.visit("#watch=raft&set=network.loss=0.5")
	r.sees("loss-value", "^50 %$").press(`#models [value="synchronous"]`)
	r.sees("loss-value", "50 % late, not lost")

	r.visit("#watch=raft&set=network=async")
	original := r.digest()
	r.press(`#models [value="synchronous"]`)
	r = s.openStill(t, r.link())
	r.press(`#models [value=""]`)
	assert.Equal(t, original, r.digest(), "a scenario's own model comes back")
}

func (s served) comparisonByRole(t *testing.T) {
	for _, c := range [][2]string{{"#protocol=raft", "primary-backup"}, {"#watch=raft", "primary-backup"}, {"#watch=primary-backup", "raft"}} {
		r := s.openStill(t, c[0])
		r.act("cut", r.leader())
		ask[bool](r.tab, `$('compare-box').open = true, $('compare-protocol').value = %q, true`, c[1])
		r.keys("#compare-protocol-go", kb.Enter)
		const hitsLeaders = `session.runs.map(({ Cast: { Actions: [cut] } }) => cut.Leader === cut.Targets.find((t) => t.Key === 'from').Nodes[0])`
		require.Equal(t, []bool{true, true}, ask[[]bool](r.tab, hitsLeaders), c)
		assert.Regexp(t, "partition separated.*(became leader|was appointed)", ask[string](r.tab, `session.runs[1].Scene.Lines.map((l) => l.Text).join()`))
		r.screenshot("compare-" + c[1])

		const second = `session.runs[1].Digest`
		require.Equal(t, ask[string](r.tab, second), ask[string](s.open(t, r.link()), second))
		if c[1] == "primary-backup" { // an older link keeps its node numbers
			older := s.open(t, strings.Replace(r.link(), "&match=roles", "", 1))
			require.True(t, ask[bool](older, `session.runs[0].Reading.Faults[0] === session.runs[1].Reading.Faults[0]`))
		}
	}
}

func (s served) everyStamp(t *testing.T) {
	r := s.openStill(t, "#start")
	for _, link := range []string{"#protocol=vector", "#watch=vector", "#watch=lamport", "#watch=hlc", "#watch=clocks"} {
		r.visit(link)
		r.drawn()
		stamps := ask[[]string](r.tab, `[`+stage+`].flatMap(({ r, u0, u1, scale }) => [...r.value].flatMap((v, i) =>
			r.strings[r.values[v][0]] === 'given.Stamped' && u0 <= scale.u[i] && scale.u[i] <= u1 ? [r.strings[r.values[v][1]]] : []))`)
		assert.Greater(t, len(stamps), 5, link)
		assert.Subset(t, ask[[]string](r.tab, `frames[0].lightcone.labels().map((l) => l.text)`), stamps, link)
	}
}

func (s served) visibleState(t *testing.T) {
	for _, link := range []string{"#protocol=raft", "#watch=raft"} {
		r := s.openStill(t, link)
		r.press(`#models [value="asynchronous"]`)
		r.act("cut", 2)
		r.pressAt("#drift", 0.83)
		r.screenshot("state-1366")
		assert.True(t, r.onScreen("#log"), link)

		r.resize(390, 750)
		r.drawn()
		r.screenshot("state-390")
		assert.True(t, r.onScreen("#log"), link)
		ask[bool](r.tab, `$('log').scrollIntoView(), true`) // the logs and the lanes fit on one screen
		r.drawn()
		assert.True(t, ask[bool](r.tab, `[`+stage+`.r].every((r) => [0, 1, 2].every((node) => {
			const y = $('stage-0').getBoundingClientRect().top + frames[0].lightcone.point(r.node.indexOf(node))[1];
			return document.elementFromPoint(200, y + 10) === $('stage-0');
		}))`), link)
	}
	r := s.openStill(t, "#start")
	for _, name := range []string{"two-phase-commit", "quorum", "vector"} {
		r.resize(1366, 650)
		r.visit("#watch=" + name)
		assert.True(t, r.onScreen("#node-0") && r.onScreen("#node-2"), name)
		r.resize(390, 750)
		r.screenshot("phone-" + name)
	}
}

// Such a link keeps the starter's run, with its load and its fast network.
func (s served) linksToStarters(t *testing.T) {
	r := s.openStill(t, "#protocol=raft")
	r.act("cut", r.leader()).act("write").sees("requests", `sent to n2, answered by n[01]: succeeded`)
	r.sees("results", `elections1\D`)

	r.visit("#protocol=raft&set=clients.requests[]={at: 300ms, to: 2, operation: put}")
	assert.NotContains(t, r.text("headline"), "None succeeded", "the clients start only at 1 s")
	r.visit("#protocol=raft&set=faults[]={crash: [0, 1], at: 5s, for: 3s}")
	r.sees("headline", "None succeeded for 3")

	r.visit("#protocol=quorum")
	r.act("write", 0)
	assert.Greater(t, r.widestArrow(), 50.0)
	assert.True(t, r.onScreen("#quorums"))

	r.visit("#protocol=two-phase-commit")
	assert.Len(t, r.arrowWidths(), ask[int](r.tab, stage+`.scene.messages.length`), "both phases are in view")
	r.act("crash", 0).sees("headline", "blocked")
}
