//go:build browser

package site_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
)

// openLow opens a link in the window of a small laptop.
func (s served) openLow(t *testing.T, fragment string) reader {
	r := reader{s.open(t, fragment)}
	r.resize(1366, 650)
	r.drawn()
	return r
}

// onScreen reports whether the top and the bottom of an element are in the window, and under nothing else.
func (r reader) onScreen(selector string) bool {
	r.drawn()
	return ask[bool](r.tab, `[document.querySelector(%q)].every((e) => {
		const { left, right, top, bottom } = e.getBoundingClientRect();
		return [top + 2, bottom - 2].every((y) => e.contains(document.elementFromPoint((left + right) / 2, y)));
	})`, selector)
}

// visit follows a link within the tab, which keeps its compiled engine.
func (r reader) visit(fragment string) {
	ask[bool](r.tab, `await new Promise((done) => {
		addEventListener('hashchange', () => done(true), { once: true });
		location.hash = %q;
	})`, fragment)
	r.await(`!('stale' in document.body.dataset)`)
	r.idle()
}

// digestOfRun returns the digest of "lightcone run" with some arguments.
func digestOfRun(t *testing.T, args ...string) string {
	var summary struct{ Digest string }
	out := lightcone(t, slices.Concat([]string{"run", "--json", "--out", t.TempDir()}, args)...)
	require.NoError(t, json.Unmarshal([]byte(out), &summary))
	return summary.Digest
}

// sixActions uses no scrolling. Opening the menu and choosing from it count as two actions.
func (s served) sixActions(t *testing.T) {
	for _, screen := range [][2]int64{{1366, 650}, {390, 844}} {
		r := reader{s.open(t, "#start")}
		r.resize(screen[0], screen[1])
		require.True(t, r.onScreen("#scenario"))
		ask[bool](r.tab, `$('scenario').value = 'raft', $('scenario').dispatchEvent(new Event('change'))`)
		r.idle()
		r.press(`#models [value="asynchronous"]`)
		r.sees("delays", "^Asynchronous")
		r.act("cut", r.leader()).sees("narration", "became leader.*still believes it is leader")
		r.pressAt("#drift", 0.66)
		r.sees("drift-value", "±10 %").sees("sentence", "The clocks were up to")
		r.screenshot(fmt.Sprint("six-actions-", screen[0]))
		r.sameAsTheCommand()
		require.True(t, ask[bool](r.tab, `document.documentElement.scrollWidth <= innerWidth`))
	}
}

// conditions uses only the keyboard.
func (s served) conditions(t *testing.T) {
	r := s.openLow(t, welcome)
	seen := map[string]bool{r.digest(): true}
	changes := func(selector, key string) {
		t.Helper()
		r.keys(selector, key)
		require.False(t, seen[r.digest()], "%s changes nothing: %s", selector, r.text("sentence"))
		seen[r.digest()] = true
	}
	for _, id := range []string{"drift", "loss"} {
		for range ask[int](r.tab, `Number($(%q).max)`, id) {
			changes("#"+id, kb.ArrowRight)
		}
		r.sees(id+"-value", "50 %").keys("#"+id, kb.Home)
		require.NotContains(t, r.value("source"), id)
	}
	r.keys("#drift", kb.ArrowRight+kb.ArrowRight)
	r.keys("#loss", kb.ArrowRight+kb.ArrowRight)
	for _, m := range []struct{ model, plot string }{
		{"synchronous", "^Synchronous: .*Δ = 30ms"},
		{"asynchronous", "^Asynchronous"},
		{"partially-synchronous", "GST = 3s"}, // a third of the run
	} {
		changes(fmt.Sprintf("#models [value=%q]", m.model), kb.Enter)
		r.sees("delays", m.plot)
	}
	r.sameAsTheCommand()
	r.noBarriers()

	const positions = `[$('models').querySelector('[aria-pressed="true"]').value, $('drift').ariaValueText, $('loss').ariaValueText, $('loss').value]`
	other := s.open(t, r.link())
	require.Equal(t, []string{"partially-synchronous", "±1 %", "5 % late, not lost", "2"}, ask[[]string](other, positions))
	require.Equal(t, r.digest(), other.digest())

	r = s.openLow(t, "#name=raft-wan") // the models keep the delays between its regions
	for _, model := range []string{"asynchronous", "partially-synchronous"} {
		changes(fmt.Sprintf("#models [value=%q]", model), kb.Enter)
		require.Contains(t, r.value("source"), "matrix")
	}
}

func (s served) lowWindow(t *testing.T) {
	r := s.openLow(t, welcome)
	for _, selector := range []string{"#conditions", "#stage-0", "#ring", "#play", "#picks", "#crash", "#undo"} {
		assert.True(t, r.onScreen(selector), selector)
	}
	r.press("#crash")
	r.sees("sentence", "Select a node first")
	require.True(t, r.onScreen("#sentence"))

	ask[bool](r.tab, `$('settings-box').open = true, scrollTo(0, 200), true`)
	require.True(t, r.onScreen("#conditions") && r.onScreen("#crash"))
	r.press("#more")
	ask[bool](r.tab, `scrollTo(0, 1e6), $('share').click(), true`)
	r.await(`$('notice').querySelector('input')`)
	require.True(t, r.onScreen("#notice"), "far below the diagram")
}

func (s served) fieldErrors(t *testing.T) {
	r := s.openLow(t, welcome)
	ask[bool](r.tab, `document.querySelectorAll('#settings-box, #settings details').forEach((d) => { d.open = true; }), true`)
	enter := func(id, value string) {
		ask[bool](r.tab, `$(%[1]q).focus(), $(%[1]q).select(), true`, id)
		r.keys(fmt.Sprintf("[id=%q]", id), value+kb.Enter)
	}
	before := r.digest()
	for _, c := range []struct{ id, value, want string }{
		{"set-clocks.drift", "100000", `^clocks.drift: got 100000, a number without a unit, .*50ppm$`},
		{"set-network.timing", "<b>late</b>", `got "<b>late</b>"`},
		{"seed", "x", "want a whole number"},
	} {
		enter(c.id, c.value)
		r.sees("field-error", c.want)
		require.True(t, r.onScreen("#field-error") && r.onScreen("[aria-invalid]"), c.id)
		require.Equal(t, c.id, ask[string](r.tab, `document.querySelector('[aria-invalid]').id`))
		require.Equal(t, before, r.digest())
	}
	r.noBarriers()

	r.keys(`#models [value="asynchronous"]`, kb.Enter)
	require.False(t, ask[bool](r.tab, `Boolean(document.querySelector('#field-error, [aria-invalid]'))`))
	async := r.digest()
	for _, value := range []string{"asynchronous", "{model: asynchronous}"} {
		r.keys("#undo", kb.Enter)
		require.Equal(t, before, r.digest())
		enter("set-network.timing", value)
		require.Equal(t, async, r.digest(), value)
	}
}

// timesDuring returns each time at which the cursor stands, from the press of a button until the page is idle.
func (r reader) timesDuring(button, until string) []float64 {
	ask[bool](r.tab, `(window.times = [], (await import('./player.js')).player.moved.push(() => times.push(session.now)), true)`)
	r.press(button)
	r.await(until)
	r.idle()
	return slices.Compact(ask[[]float64](r.tab, `times`))
}

func (s served) replay(t *testing.T) {
	r := s.openLow(t, welcome)
	leader := strings.Replace(r.crowned()[0], "node", "pick", 1)
	r.press(leader)
	crash := ask[float64](r.tab, `session.now`)
	times := r.timesDuring("#crash", "true")
	require.InDelta(t, crash, times[0], 1000, "a fault comes at the next microsecond")
	require.Greater(t, len(times), 3)
	require.IsIncreasing(t, times)
	r.sees("narration", "became leader").sees("play", "Play")
	require.Contains(t, ask[string](r.tab, `location.hash`), fmt.Sprintf("at=%.0f&", times[len(times)-1]))

	// The third step starts at 970ms, and shows 1600ms.
	r.visit("#tour=raft-elections&step=2")
	times = r.timesDuring("#tour-next", `session.now === 1600e6`)
	require.Equal(t, 970e6, times[0])
	require.Greater(t, len(times), 3)
	require.Equal(t, "#tour=raft-elections&step=3", ask[string](r.tab, `location.hash`))

	r.reduceMotion()
	require.Equal(t, []float64{2300e6}, r.timesDuring("#tour-next", `session.now === 2300e6`))
}

func (s served) starters(t *testing.T) {
	r := s.openLow(t, "#start")
	for _, word := range []string{"Raft", "Lamport", "Vector", "quorum"} {
		r.sees("topics", word)
	}
	listed := ask[[]string](r.tab, `[...$('starters').querySelectorAll('a')].map((a) => a.textContent)`)
	for _, p := range experiments.Catalog().Protocols() {
		if p.Starter.Needs == "" {
			require.Contains(t, listed, p.Name)
		}
	}
	for _, name := range []string{"raft", "quorum", "vector", "primary-backup"} {
		r.visit("#name=" + name)
		require.Equal(t, []string{digestOfRun(t, name), name, ""}, []string{r.digest(), r.value("scenario"), r.text("notice")})
	}

	// The name of a classic stands for its own scenario, as in the command and in older links.
	r.visit("#name=paxos")
	require.Equal(t, digestOfRun(t, "paxos"), r.digest())
	r.visit("#protocol=paxos")
	require.Equal(t, digestOfRun(t, "--protocol", "paxos"), r.digest())
}

func (s served) otherProtocol(t *testing.T) {
	r := s.openLow(t, "#name=raft&set=duration=6s&set=faults[]={crash: leader}")
	offered := ask[[]string](r.tab, `[...$('compare-protocol').options].map((o) => o.value)`)
	require.NotContains(t, offered, "raft")
	require.NotContains(t, offered, "vector", "it serves no clients")
	r.keys("#compare-box summary", kb.Enter)
	for _, c := range []struct{ name, nodes string }{{"etcdraft", "3"}, {"primary-backup", "4"}} { // etcdraft has another engine
		require.Contains(t, offered, c.name)
		ask[string](r.tab, `$('compare-protocol').value = %q`, c.name)
		r.keys("#compare-protocol-go", kb.Enter)
		r.sees("caption-0", "^protocol = raft: pass").sees("caption-1", "^protocol = "+c.name)
		want := digestOfRun(t, c.name, "--nodes", c.nodes, "--duration", "6s", "--crash", "leader")
		require.Equal(t, want, ask[string](r.tab, `session.runs[1].Digest`))
	}
	r.screenshot("another-protocol")
	r.noBarriers()
	require.Contains(t, s.open(t, r.link()).text("caption-1"), "primary-backup")
}

func (s served) tourViolation(t *testing.T) {
	r := s.openLow(t, "#tour=failure-models&step=4")
	r.act("crash", 2).sees("headline", "^The promise is broken: n1 obeys retreat")
	r.screenshot("violation")
	shown := ask[string](r.tab, `$('screen').innerText + JSON.stringify(session.runs[0].Stage)`)
	require.NotContains(t, shown, "IC2")
	require.Equal(t, 1, strings.Count(shown, "n1 obeys retreat"))

	r.visit("#name=generals&set=nodes=3&set=faults=[{kind: lie, node: 2, how: corrupt, at: 0s}]")
	r.sees("results", "IC2")
	require.NotContains(t, r.text("headline"), "The promise is broken")
}

func (r reader) reduceMotion() {
	require.NoError(r, r.page.Prefer("prefers-reduced-motion", "reduce"))
}
