//go:build browser

package site_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// agreement covers the facts that the page shows in several places, and the work that it must not lose.
func (s served) agreement(t *testing.T) {
	t.Run("details and timestamps", s.detailsOfTimestamps)
	t.Run("a fault has one time in both runs", s.faultTimes)
	t.Run("a click in the second run", s.clickInSecondRun)
	t.Run("a forged value", s.forgedValue)
	t.Run("a write without a quorum", s.writeWithoutQuorum)
	t.Run("a refused file changes nothing", s.refusedFile)
	t.Run("Back returns to the last run", s.backToLastRun)
	t.Run("a step starts where it says", s.startOfAStep)
	t.Run("no verdict before a prediction", s.verdictAfterPrediction)
	t.Run("a hunt folds its clocks away", s.clocksOfAHunt)
	t.Run("a promotion is told once", s.promotionOnce)
}

// dot is an event with a timestamp, and what the details say when it is selected.
type dot struct {
	Text, Stamp string
	Counts      []int // of its causes, its effects and the others
	Marking     []int // by dot
}

func (r reader) dots() []dot {
	return ask[[]dot](r.tab, `[`+stage+`].flatMap((v) => {
		const text = (i, part) => v.r.strings[v.r.values[v.r.value[i]][part]];
		const dots = [...v.r.kind.keys()].filter((i) => text(i, 0) === 'given.Stamped');
		return dots.map((i) => {
			v.select(i);
			const Counts = [...v.dom.details.querySelectorAll('.count strong')].map((e) => Number(e.textContent));
			return { Text: text(i, 1), Stamp: v.dom.details.querySelector('.vector').textContent, Counts, Marking: dots.map((j) => v.cls[j]) };
		});
	})`)
}

func (d dot) clock() (entries []int) {
	for _, digits := range regexp.MustCompile(`\d+`).FindAllString(strings.Split(d.Stamp, "@")[0], -1) {
		n, _ := strconv.Atoi(digits)
		entries = append(entries, n)
	}
	return entries
}

func (s served) detailsOfTimestamps(t *testing.T) {
	r := s.openStill(t, "#watch=vector")
	for seed := 1; seed <= 10; seed++ {
		protocol, restarts := []string{"vector", "lamport"}[seed%2], seed > 4
		fragment := fmt.Sprintf("#protocol=%s&seed=%d&set=duration=600ms", protocol, seed)
		if restarts {
			fragment += "&set=faults[]={kind: crash, node: 1, at: 200ms, for: 50ms}"
		}
		r.visit(fragment)
		dots := r.dots()
		require.Greater(t, len(dots), 5, fragment)
		for _, d := range dots {
			require.True(t, strings.HasSuffix(d.Text, strings.TrimPrefix(d.Stamp, "Timestamp ")), "%s: %+v", fragment, d)
			var counts [4]int
			for j, class := range d.Marking {
				counts[class]++
				if class == past {
					require.True(t, isAtMost(dots[j].clock(), d.clock()), "%s: %s is a cause of %s", fragment, dots[j].Text, d.Text)
				}
			}
			require.Equal(t, []int{counts[past], counts[future], counts[concurrent]}, d.Counts, "%s: %s", fragment, d.Text)
			if protocol == "vector" {
				sum := 0
				for _, entry := range d.clock() {
					sum += entry
				}
				require.Equal(t, sum-1, d.Counts[0], "%s: %s", fragment, d.Text)
			}
		}
	}
}

// compareWith adds the run of another protocol.
func (r reader) compareWith(protocol string) {
	ask[bool](r.tab, `$('compare-protocol').value = %q, $('compare-protocol-go').click(), true`, protocol)
	r.idle()
}

func (s served) faultTimes(t *testing.T) {
	stores := []string{"primary-backup", "raft", "quorum", "abd", "etcdraft", "kv"}
	r := s.openStill(t, "#watch=raft")
	for _, first := range stores[:len(stores)-1] {
		r.visit("#watch=" + first)
		n := 0
		if first == "primary-backup" { // n0 is its view service, which the other stores lack
			n = 1
		}
		r.act("write", n).act("crash", n).act("crash", n).act("pause", n).act("pause", n).act("move", n)
		r.act("cut", n).act("heal").act("link", n, n+1)
		for _, second := range stores {
			if second == first {
				continue
			}
			r.compareWith(second)
			if second == "kv" { // its only server has no partner for a link
				r.sees("field-error", "no counterpart in kv")
				continue
			}
			times := ask[[][]float64](r.tab, `(await import('./player.js')).player.stages.map(({ r }) =>
				[...new Set([...r.time].filter((_, i) => r.kind[i] >= 13 && r.kind[i] <= 20))])`)
			require.NotEmpty(t, times[1], "%s and %s: %s", first, second, r.text("notice"))
			require.Equal(t, times[0], times[1], "%s and %s", first, second)
		}
	}
}

func (s served) clickInSecondRun(t *testing.T) {
	r := s.openStill(t, "#watch=primary-backup")
	r.act("write", 1).act("crash", 1).compareWith("raft")
	r.sees("headline", "^With primary-backup: .* With raft: |^In both runs: ")
	ask[bool](r.tab, `[(await import('./player.js')).player.stages[1]].map((v) => (v.host.pointed(v, session.now, 2), true))[0]`)
	r.sees("sentence", "Select a node in the first run")
	before := r.digest()
	r.press("#crash")
	require.Equal(t, before, r.digest())
}

func (s served) forgedValue(t *testing.T) {
	r := s.openStill(t, "#watch=quorum")
	r.act("lie", 0).act("write", 0).act("read", 0)
	r.sees("requests", "returned a value that nobody wrote").sees("headline", "1 returned a value that nobody wrote")
	require.NotContains(t, r.text("headline"), "No check fails")
}

func (s served) writeWithoutQuorum(t *testing.T) {
	r := s.openStill(t, "#tour=quorum-reads&step=4&set=params.write=3")
	r.sees("headline", "1 got the answer “uncertain”")
	require.NotContains(t, r.text("headline"), "had not finished")
}

func (s served) refusedFile(t *testing.T) {
	r := s.openStill(t, "#tour=quorum-reads&step=2")
	before := r.digest()
	ask[bool](r.tab, `$('source').value = 'my own text', true`)
	for _, file := range []struct{ name, text, want string }{
		{"summary.json", `{"scenario": "raft", "digest": "00"}`, "open the repro.json"},
		{"empty.yaml", "\n", "an empty file"},
		{"other.yaml", "name: my-chart\n", "without the key protocol"},
		{"wrong.yaml", "protocol: raft\nnodes: many\n", "cannot be run"},
		{"unused.csv", "a,b\n1,2\n", "does not name"},
	} {
		r.choose(file.name, file.text)
		require.Contains(t, r.text("notice"), file.want)
		require.Equal(t, "my own text", r.value("source"))
		require.Equal(t, before, r.digest())
		require.True(t, r.shows("tour"))
	}
}

func (s served) backToLastRun(t *testing.T) {
	r := s.openStill(t, "#watch=raft")
	changed := r.act("crash", 0).digest()
	ask[bool](r.tab, `$('scenario').value = 'quorum', $('scenario').dispatchEvent(new Event('change')), true`)
	r.await(fmt.Sprintf(`document.body.dataset.digest !== %q`, changed))
	ask[bool](r.tab, `history.back(), true`)
	r.await(fmt.Sprintf(`document.body.dataset.digest === %q`, changed))
}

// The last event of this step comes well before its moment.
func (s served) startOfAStep(t *testing.T) {
	r := s.openStill(t, "#tour=quorum-reads&step=1")
	window := ask[[]float64](r.tab, stage+`.times()`)
	require.InDelta(t, 0, window[0], 1e3)
	require.Greater(t, window[1], 70e6)
}

func (s served) verdictAfterPrediction(t *testing.T) {
	r := s.openStill(t, "#tour=failure-models&step=7")
	isShown := func() bool { return ask[bool](r.tab, `$('headline').checkVisibility({ visibilityProperty: true })`) }
	// A teacher's step may open with the run of a cell.
	ask[bool](r.tab, `await (await import('./session.js')).change({
		Source: (await import('./engine.js')).contents.Tours.find((t) => t.Name === 'failure-models').Steps[6].Table.Rows[0].Sources[0] })`)
	r.idle()
	require.True(t, r.headlineIsRed())
	require.False(t, isShown())

	r.press("#tour-table tbody button")
	require.True(t, r.headlineIsRed())
	require.True(t, isShown())
}

func (s served) clocksOfAHunt(t *testing.T) {
	r := s.openStill(t, "#name=quorum-hunt&set=duration=2s")
	require.NotNil(t, ask[any](r.tab, `session.runs[0].Overview.Clocks.Worst`), "some message seems to go back in time")
	require.Zero(t, ask[int](r.tab, `$('overview').children.length`))
	require.Equal(t, 1, ask[int](r.tab, `$('clock-errors').children.length`))
}

func (s served) promotionOnce(t *testing.T) {
	r := s.openStill(t, "#watch=primary-backup&set=faults=[{kind: crash, node: 1, at: 500ms}]")
	r.sees("narration", "appointed by the view service")
	require.Equal(t, 1, strings.Count(r.text("narration"), "became primary"))
}
