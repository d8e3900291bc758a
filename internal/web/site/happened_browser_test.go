//go:build browser

package site_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// onlyWhatHappened covers the sentences, labels and controls that must not claim more than the run shows.
func (s served) onlyWhatHappened(t *testing.T) {
	t.Run("the highlighting follows the vectors across restarts", s.vectorsAcrossRestarts)
	t.Run("a lost clock is named", s.lostClock)
	t.Run("an answer is no timeout, and an overwrite has a label", s.uncertainWrite)
	t.Run("both protocols get an action, or neither", s.equalActions)
	t.Run("only the delay that ended is named", s.endedDelay)
	t.Run("the whole run and the cursor", s.wholeRunAndCursor)
	t.Run("a click on an event selects no node", s.clickOnEvent)
	t.Run("each step back shows", s.stepsBack)
	t.Run("the menu keeps the focus", s.menuByKeys)
}

// relationOf returns the marking that the vector of another event must have while an event is selected.
func relationOf(own, other []int) int {
	switch {
	case slices.Equal(own, other):
		return selected
	case isAtMost(other, own):
		return past
	case isAtMost(own, other):
		return future
	}
	return concurrent
}

// mismatches counts the pairs of events whose highlighting differs from the order of their drawn vectors.
func mismatches(dots []dot) (n int) {
	for _, d := range dots {
		for j, marking := range d.Marking {
			if marking != relationOf(d.clock(), dots[j].clock()) {
				n++
			}
		}
	}
	return n
}

func (s served) vectorsAcrossRestarts(t *testing.T) {
	r := s.openStill(t, "#watch=vector")
	pairs, caught := 0, 0
	for seed := range uint64(10) {
		random := rand.New(rand.NewPCG(seed, 0))
		nodes := 2 + random.IntN(4)
		start := []string{"protocol", "watch"}[seed%2] // the second records no writes
		fragment := fmt.Sprintf("#%s=vector&seed=%d&set=nodes=%d&set=duration=300ms", start, seed, nodes)
		for restart := range 1 + random.IntN(3) {
			at := 40 + 70*restart + random.IntN(30)
			fragment += fmt.Sprintf("&set=faults[]={kind: crash, node: %d, at: %dms, for: %dms}", random.IntN(nodes), at, 1+random.IntN(30))
		}
		r.visit(fragment)
		dots := r.dots()
		require.Greater(t, len(dots), 20, fragment)
		require.Zero(t, mismatches(dots), fragment)
		require.NotContains(t, r.text("headline"), "logical clock", fragment)
		pairs += len(dots) * len(dots)

		// The same comparison must catch clocks that start again.
		r.visit(fragment + "&set=params.durable=false")
		caught += min(mismatches(r.dots()), 1)
		r.sees("headline", `n\d restarted without its logical clock`)
	}
	t.Logf("%d pairs agree; with volatile clocks, %d of 10 executions disagree", pairs, caught)
	require.Equal(t, 10, caught)
}

func (s served) lostClock(t *testing.T) {
	r := s.openStill(t, "#watch=vector")
	r.drag(38e6)
	r.act("crash", 1).act("crash", 1)
	require.Zero(t, mismatches(r.dots()))
	r.sameAsTheCommand()

	const restart = "&set=duration=300ms&set=faults=[{kind: crash, node: 1, at: 150ms, for: 10ms}]"
	for _, protocol := range []string{"lamport", "hlc"} {
		r.visit("#protocol=" + protocol + restart)
		require.NotContains(t, r.text("headline"), "logical clock", protocol)
		r.visit("#protocol=" + protocol + restart + "&set=params.durable=false")
		r.sees("headline", "^At 160ms, n1 restarted without its logical clock")
	}
	r.visit("#protocol=vector" + restart + "&set=disk.latency=40ms") // the crash loses the writes in flight
	r.sees("headline", "n1 restarted (with an old value of|without) its logical clock")
	r.visit("#v=0.13.0&protocol=vector" + restart) // the link keeps its run
	r.sees("headline", "n1 restarted without its logical clock")
}

func (s served) uncertainWrite(t *testing.T) {
	r := s.openStill(t, welcome)
	r.resize(1366, 768)
	leader := r.leader()
	r.act("write", leader).act("cut", leader).act("write", leader)
	r.sees("requests", "x=B.*: timed out$").sees("headline", "1 of 2 client operations succeeded; 1 timed out\\.")

	// The deposed leader answers once the network heals.
	write := ask[struct{ At, End float64 }](r.tab, `session.runs[0].Scene.Requests[1]`)
	r.drag((write.At + write.End) / 2)
	r.act("heal")
	require.Less(t, ask[float64](r.tab, `session.runs[0].Scene.Requests[1].End`), write.End)
	require.Equal(t, "got the answer “uncertain”", ask[string](r.tab, `session.runs[0].Scene.Requests[1].Result`))
	r.sees("headline", "1 of 2 client operations succeeded; 1 got the answer “uncertain”\\.")

	r.drawn()
	r.screenshot("overwrite")
	labels := ask[[]string](r.tab, `frames[0].lightcone.labels().map((l) => l.text)`)
	require.Contains(t, labels, fmt.Sprintf("n%d overwrites entry 3 (x=B)", leader))
}

// crashes returns the number of crashes in each run.
func (r reader) crashes() []int {
	return ask[[]int](r.tab, `(await import('./player.js')).player.stages.slice(0, session.runs.length).map((v) => v.scene.gaps.length)`)
}

func (s served) equalActions(t *testing.T) {
	const viewService, primary = 0, 1
	r := s.openStill(t, "#watch=primary-backup")
	r.compareWith("raft")
	before := r.digest()
	for _, chosen := range [][]int{{viewService}, {viewService, primary}} {
		r.press(fmt.Sprint("#pick-", chosen[len(chosen)-1]))
		for _, button := range []string{"write", "crash", "pause", "move"} {
			require.Equal(t, "true", ask[string](r.tab, `$(%q).ariaDisabled`, button), "%s of %v", button, chosen)
			r.press("#" + button)
			r.sees("sentence", "raft has no node with the role of n0")
			require.Equal(t, before, r.digest())
		}
	}
	r.screenshot("no-counterpart")
	r.act("crash", viewService) // deselects it
	require.Equal(t, []int{1, 1}, r.crashes())

	const crashOfBoth = "#watch=primary-backup&set=faults=[{kind: crash, nodes: [0, 1], at: 1s}]"
	r.visit(crashOfBoth)
	r.compareWith("raft")
	r.sees("field-error", "The action at 1s needs a node that has no counterpart in raft")
	require.Equal(t, []int{2}, r.crashes())

	r.visit(crashOfBoth + "&compare=raft&match=roles")
	r.sees("headline", "^These runs are not comparable: raft has no node for the action at 1s")
}

func (s served) endedDelay(t *testing.T) {
	r := s.openStill(t, "#tour=failure-models&step=6")
	r.clickArrow(0, 2, 30e6, 0.8).act("delay")
	said := ask[string](r.tab, `JSON.stringify([session.runs[0].Scene.Lines, session.runs[0].Stage.strings])`)
	require.Contains(t, said, "ceased to add a delay of 50ms to the messages from n0 to n2")
	require.NotRegexp(t, "to normal|cease. to add a delay of 20ms", said)
}

func (s served) wholeRunAndCursor(t *testing.T) {
	r := s.openStill(t, "#watch=quorum")
	r.act("write", 0).act("read", 1)
	read := ask[struct{ At, End float64 }](r.tab, `session.runs[0].Scene.Requests[1]`)
	ask[bool](r.tab, `(await import('./player.js')).goTo(%v), true`, (read.At+read.End)/2)
	r.sees("headline", "^2 of 2").sees("requests", "pending at "+r.text("clock")+"$")
	require.Equal(t, `"Whole run: "`, ask[string](r.tab, `getComputedStyle($('headline'), '::before').content`))
	r.screenshot("whole-run")
}

func (s served) clickOnEvent(t *testing.T) {
	r := s.openStill(t, "#watch=vector")
	r.clickEvent("d").sees("event", "^n1 ")
	r.act("crash", 2)
	require.Equal(t, []int{2}, ask[[]int](r.tab, stage+`.nodes().flatMap((n, j) => n.down ? [j] : [])`))
}

func (s served) stepsBack(t *testing.T) {
	r := s.openStill(t, "#tour=failure-models&step=1")
	for _, want := range []string{"n3's timer", "n2's timer", "n1's timer", "n3 receives", "n2 receives", "n1 receives"} {
		r.press("#back")
		r.sees("event", "^"+want)
	}
}

func (s served) menuByKeys(t *testing.T) {
	p := s.open(t, "#start")
	p.keys("#scenario", kb.ArrowDown)
	require.Equal(t, []string{"0", "scenario"}, ask[[]string](p, `[$('scenario').value, document.activeElement.id]`))
	p.keys("#scenario", kb.End)
	require.Equal(t, []any{"", "scenario", true}, ask[[]any](p, `[$('scenario').value, document.activeElement.id, $('source-box').open]`))
}
