//go:build browser

package site_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// truth covers the pictures and headlines that must agree with their runs.
func (s served) truth(t *testing.T) {
	t.Run("the marking agrees with vector clocks", s.markingOfPairs)
	t.Run("a crash cuts a broadcast short", s.crashInBroadcast)
	t.Run("a lucky run", s.luckyRun)
	t.Run("the advice on generals", s.adviceOnGenerals)
	t.Run("a follower returns", s.returningFollower)
	t.Run("Berkeley's adjustments", s.berkeleyAdjustments)
	t.Run("a pasted scenario keeps its timing", s.pastedTiming)
	t.Run("a tour's link has a seed", s.tourWithSeed)
}

// markedEvent is an event of the diagram, with the marking of all events when it is selected.
type markedEvent struct {
	Kind    sim.Kind
	Node    int
	Link    int
	Text    string
	IsDot   bool
	Marking []int
}

// The classes of a marking, as in viewer/causality.js.
const concurrent, past, future, selected = 0, 1, 2, 3

// markedEvents selects each of the first events of the diagram in turn.
func (r reader) markedEvents(most int) []markedEvent {
	return ask[[]markedEvent](r.tab, `[`+stage+`].flatMap((v) => [...v.r.kind.keys()].slice(0, %[1]d).map((i) => {
		v.sel = i;
		v.light();
		const [type, text] = v.r.values[v.r.value[i]].map((s) => v.r.strings[s]), IsDot = v.r.given ? type === 'given.Stamped' : v.r.node[i] >= 0;
		return { Kind: v.r.kind[i], Node: v.r.node[i], Link: v.r.link[i], Text: text, IsDot, Marking: [...v.cls.slice(0, %[1]d)] };
	}))`, most)
}

// vectorClocks counts the dots of each lane in the past of each dot. A dot of a textbook's diagram stands for its whole handler,
// wherever its note is recorded.
func vectorClocks(events []markedEvent, isTextbook bool) map[int][]int {
	const lanes = 16
	now := make([][lanes]int, lanes)
	clocks := map[int][]int{}
	sent := map[int][lanes]int{}
	for i, e := range events {
		if e.Node < 0 {
			continue
		}
		clock := &now[e.Node]
		for lane := range lanes {
			if e.Kind == sim.Deliver {
				clock[lane] = max(clock[lane], sent[e.Link][lane])
			}
		}
		if isTextbook && e.Kind.Handler() || !isTextbook {
			clock[e.Node]++
		}
		sent[i] = *clock
		clocks[i] = slices.Clone(clock[:])
	}
	return clocks
}

func isAtMost(a, b []int) bool {
	for lane := range a {
		if a[lane] > b[lane] {
			return false
		}
	}
	return true
}

func (s served) markingOfPairs(t *testing.T) {
	for fragment, isTextbook := range map[string]bool{
		"#watch=vector":  true,
		"#watch=lamport": true,
		"#watch=raft&set=disk.latency=25ms&set=trace.level=full&set=clients=2&set=duration=3s": false,
	} {
		r := s.openStill(t, fragment)
		events := r.markedEvents(600)
		clocks := vectorClocks(events, isTextbook)
		counts := map[int]int{}
		for a, from := range events {
			for b, to := range events {
				if !from.IsDot || !to.IsDot {
					continue
				}
				want := concurrent
				switch {
				case a == b:
					want = selected
				case isAtMost(clocks[a], clocks[b]):
					want = future
				case isAtMost(clocks[b], clocks[a]):
					want = past
				}
				counts[want]++
				if from.Marking[b] != want {
					require.Equal(t, want, from.Marking[b], "%s: event %d (%s), seen from %d (%s)", fragment, b, to.Text, a, from.Text)
				}
			}
		}
		t.Log(fragment, counts)
		require.Positive(t, counts[concurrent])
		require.Positive(t, counts[future])
	}
	r := s.openStill(t, "#watch=vector")
	r.clickEvent("a").screenshot("effects-of-a-send")
}

func (s served) crashInBroadcast(t *testing.T) {
	r := s.openStill(t, "#watch=floodset&set=params.rounds=1")
	r.act("crash", 0).sees("verdict", "violation").sees("headline", "Agreement despite 1 crash takes 2 rounds, not 1")
	r.sees("sentence", "in the middle of its broadcast, which reaches only n1")
	r.screenshot("crash-in-a-broadcast")
	r.sameAsTheCommand()

	r.visit("#watch=floodset")
	r.act("crash", 0).sees("verdict", "pass")
}

func (s served) luckyRun(t *testing.T) {
	r := s.openStill(t, "#watch=floodset")
	r.press(`#models [value="asynchronous"]`)
	r.sees("verdict", "pass").sees("headline", "only by luck: the run is outside the assumptions of floodset")
	r.screenshot("lucky-floodset")
	r.enter("#seed", fmt.Sprint(r.number("headline", "Seed # fails")))
	r.sees("verdict", "violation").sees("headline", "a slow node was taken for a crashed one")

	r.visit("#watch=generals&set=faults=null")
	r.press(`#models [value="asynchronous"]`)
	r.sees("headline", "a late order was taken for a missing one")
}

func (s served) adviceOnGenerals(t *testing.T) {
	r := s.openStill(t, "#watch=generals")
	r.act("lie", 0).sees("headline", "takes 7 generals and m = 2")
	ask[bool](r.tab, `$('settings-box').open = true`)
	r.fill("#set-nodes", "7")
	r.sees("headline", "too few rounds for 2 traitors, which takes m = 2")
	r.fill(`[id="set-params.m"]`, "2")
	r.sees("verdict", "pass")
	assert.NotContains(t, r.text("headline"), "luck")

	r = s.openStill(t, "#watch=generals")
	r.act("lie", 1).sees("headline", `luck: the run is outside the assumptions of generals \(at most 1 faulty node\)`)
}

// fill types a value into a field that may be off screen.
func (r reader) fill(selector, value string) {
	ask[bool](r.tab, `[document.querySelector(%q)].map((field) => (field.focus(), field.select(), true))[0]`, selector)
	r.keys(selector, value+"\r")
}

func (s served) returningFollower(t *testing.T) {
	r := s.openStill(t, "#watch=raft")
	r.act("cut", (r.leader()+1)%3)
	r.drag(3e9)
	r.act("heal").sees("headline", `went up to term \d+ while it was cut off, which forced the leader n\d to step down. Pre-vote prevents that`)
	r.screenshot("returning-follower")
}

func (s served) berkeleyAdjustments(t *testing.T) {
	r := s.openStill(t, "#watch=idle&set=clocks.sync=berkeley&set=clocks.offset=[0s, 25m, -10m]")
	r.sees("headline", `^The first average is \+5m, which adjusts n0 by \+5m, n1 by -20m and n2 by \+15m`)
	assert.Less(t, ask[float64](r.tab, stage+`.times()[1]`), 60e9)
	assert.Less(t, ask[float64](r.tab, `session.runs[0].Overview.Clocks.Until`), 1e9)
	r.screenshot("berkeley")
}

func (s served) pastedTiming(t *testing.T) {
	r := s.openStill(t, "#watch=paxos")
	r.press(`#models [value="asynchronous"]`)
	const mine = "{protocol: pingpong, nodes: 2, duration: 1s, network: {latency: 5ms, timing: {model: synchronous, delta: 20ms}}}"
	ask[bool](r.tab, `$('source').value = %q, $('run').click(), true`, mine)
	r.idle()
	r.press(`#models [value="asynchronous"]`)
	r.press(`#models [value=""]`)
	assert.Contains(t, ask[string](r.tab, `session.runs[0].Reading.Values['network.timing'] ?? ''`), "delta: 20ms")
}

func (s served) tourWithSeed(t *testing.T) {
	r := s.openStill(t, "#tour=timing-models&step=1&seed=7&compare=nodes=5")
	assert.Equal(t, []string{"7", "nodes=5"}, ask[[]string](r.tab, `[session.state.Seed, session.state.other]`))
}
