//go:build browser

package site_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// experiment follows the Try of a step, and checks the outcome that the text promises.
type experiment struct {
	words  string // a part of the Try, so that a rewritten Try needs a look at its test
	follow func(r reader)
}

var tries = map[string][]experiment{
	"clock-drift":     clockDriftTries,
	"timing-models":   timingModelTries,
	"safe-failover":   safeFailoverTries,
	"series-parallel": seriesParallelTries,
	"raft-elections": {
		{"least time left. Then press Play", func(r reader) {
			first := ask[int](r.tab, `[...$('nodes').children].map((n, j) => [parseFloat(n.textContent.match(/ in ([\d.]+)ms/)[1]), j]).sort((a, b) => a[0] - b[0])[0][1]`)
			r.playUntil("narration", fmt.Sprintf("n%d became leader", first))
		}},
		{"another seed", func(r reader) {
			winners := map[string]bool{}
			for seed := 3; len(winners) < 2; seed++ {
				require.Less(r, seed, 10)
				r.enter("#seed", strconv.Itoa(seed))
				winners[regexp.MustCompile(`n\d became leader`).FindString(r.text("narration"))] = true
			}
			require.NotContains(r, winners, "")
		}},
		{"Select n4 and press Cut off", func(r reader) { r.act("cut", 4).sees("narration", `n[123] became leader \(term [3-9]\)`) }},
		{"Select n1 and press Crash", func(r reader) {
			r.act("crash", 1).sees("sentence", "No node becomes leader").sees("node-4", "leader, term 2").sees("node-1", "down")
		}},
		{"Select n2 and press Restart", func(r reader) { r.act("crash", 2).sees("narration", "n[012] became leader") }},
		{"starts term 3", func(r reader) {
			r.sees("ring", "candidateterm 2○●[○●]{3}.*candidateterm 2○○[○●]●")
			require.Equal(r, 4+1, strings.Count(r.text("ring-box"), "●"), "two votes each, and the key")
			r.playUntil("narration", `became leader \(term 3\)`)
		}},
	},
	"raft-replication": {
		{"Select a follower and press Write", func(r reader) {
			r.act("write", 2).sees("requests", "x=B, sent to n2, answered by n0: succeeded")
			require.Contains(r, r.logOf("#node-0"), "committed x=B")
		}},
		{"Select n4 and press Read", func(r reader) { r.act("read", 4).sees("requests", "sent to n4: returned A") }},
		{"Select n4 and press Write", func(r reader) {
			r.act("write", 4).sees("requests", "x=C, sent to n4: succeeded")
			colors := ask[[]string](r.tab, `[...$('log').tBodies[0].rows[4].querySelectorAll('.committed'), ...$('ring').querySelectorAll('.body')].map((e) =>
				getComputedStyle(e)[e.tagName === 'TD' ? 'backgroundColor' : 'fill'])`)
			first, second := colors[0], colors[2]
			require.NotEqual(r, first, second)
			require.Equal(r, []string{first, first, second, second, first, second, second, second, second}, colors, "n4's entries, and then the nodes")
			// n4 has never heard from n0, so it still assumes what it did when it was elected with two entries.
			ask[bool](r.tab, `$('indexes').click(), true`)
			require.Equal(r, []string{"3", "0"}, ask[[]string](r.tab, `[...$('log').tBodies[0].rows[0].cells].slice(-2).map((c) => c.textContent)`))
		}},
		{"Drag the time slider", func(r reader) {
			r.drag(2100e6)
			require.Equal(r, "uncommitted x=B", r.logOf("#node-0")[2])
			r.drag(2600e6)
			require.Equal(r, "committed was x=B no-op", r.logOf("#node-0")[2])
		}},
		{"Now crash n3 too", func(r reader) {
			r.act("crash", 1, 2).act("write", 4).sees("requests", "x=C, sent to n4: succeeded")
			r.act("crash", 3).act("write", 4).sees("requests", "x=D, sent to n4: timed out")
			r.sees("headline", "^3 of 5 client operations succeeded; 2 timed out").sees("results", `availability60\D`)
		}},
	},
	"paxos": {
		{"Step back with ‹", func(r reader) {
			r.sees("narration", "n0's message to n1 is lost").stepUntil("#back", "event", "(?i)receives promise")
		}},
		{"Compare what n1 and n2", func(r reader) {
			r.sees("node-2", `\bA\b`)
			require.NotRegexp(r, `\bA\b`, r.text("node-1"))
		}},
		{"select n2 and press Crash", func(r reader) {
			r.drag(40e6)
			r.act("crash", 2).drag(1e12)
			require.NotContains(r, r.text("nodes"), "learnt")
			r.sees("node-1", "proposer")
		}},
	},
	"quorum-reads": {
		{"Select any replica and press Read", func(r reader) {
			for node := range 3 {
				r.act("read", node).sees("requests", fmt.Sprintf("sent to n%d: returned A$", node))
			}
		}},
		{"Compare the value of x", func(r reader) { r.sees("node-0", "x: B").sees("node-1", "x: B").sees("node-2", "x: A") }},
		{"Select n0 and press Read", func(r reader) { r.act("read", 0).sees("requests", "stale.*sent to n0: returned B$") }},
		{"Set write to 1 and read to 3", func(r reader) {
			r.set("params.write", "1").set("params.read", "3").sees("requests", "sent to n2: returned B$").sees("narration", "R=3")
		}},
		{"Select n0 and press Read", func(r reader) { r.act("read", 0).sees("requests", "sent to n0: returned B$") }},
	},
	"split-brain": {
		{"Select n0 and press Crash", func(r reader) {
			r.act("crash", 0)
			require.Equal(r, []string{"#node-1"}, r.crowned())
			require.Contains(r, r.logOf("#node-1"), "committed x=A")
		}},
		{"do the same for n1", func(r reader) {
			r.act("write", 0).act("write", 1).sees("log", "n0.*x=B.*n1.*x=C")
			require.NotContains(r, r.logOf("#node-0"), "committed x=C")
			require.NotContains(r, r.logOf("#node-1"), "committed x=B")
		}},
		{"press Write, then press Heal", func(r reader) {
			r.act("write", 0).sees("requests", "x=C, sent to n0: succeeded")
			require.Equal(r, "true", ask[string](r.tab, `$('node-0').ariaPressed`), "an action keeps the selection")
			r.act("heal").sees("narration", `n0 (overwrote|discarded) its committed entr.*x=C`)
			require.Equal(r, "was x=C", r.logOf("#node-0")[2])
		}},
	},
	"two-phase-commit": {
		{"press Lose message", func(r reader) { r.clickArrow(2, 0, 0, 0.5).act("lose").sees("node-0", "aborted") }},
		{"Set against to [2]", func(r reader) {
			color := func() string { return ask[string](r.tab, `$('node-0').style.borderLeftColor`) }
			committed := color()
			r.set("params.against", "[2]").sees("node-0", "aborted").sees("node-1", "aborted")
			require.NotEqual(r, committed, color())
		}},
		{"Select n0 and press Restart", func(r reader) { r.act("crash", 0).sees("node-0", "aborted") }},
		{"Move the crash to 25ms", func(r reader) {
			r.set("faults[0].at", "25ms").drag(40e6)
			r.sees("node-0", "down").sees("node-1", "committed").sees("node-2", "committed")
		}},
	},
	"failure-models": {
		{"Step back with ‹", func(r reader) { r.stepUntil("#back", "event", "n3 receives") }},
		{"Set m to 1", func(r reader) {
			r.set("params.m", "1").sees("headline", "No check fails").playUntil("node-3", "lieutenant, retreat")
			r.sees("node-1", "retreat").sees("node-2", "retreat").sees("node-3", "retreat")
		}},
		{"Set peers to [2, 3]", func(r reader) {
			r.sees("node-3", "attack").set("faults[0].peers", "[2, 3]").sees("headline", "No check fails")
			r.sees("node-1", "lieutenant, retreat").sees("node-2", "lieutenant, retreat").sees("node-3", "lieutenant, retreat")
		}},
		{"Select n2 and press Crash", func(r reader) { r.act("crash", 2).sees("headline", "n1 obeys retreat, but n0 ordered attack") }},
		{"Set nodes to 3", func(r reader) {
			slanted := ask[[]string](r.tab, `frames[0].lightcone.labels().filter((l) => l.boxes.length > 1).map((l) => l.text)`)
			if ask[int](r.tab, `innerWidth`) > 390 {
				require.Len(r, slanted, 3+3*2, "each order and each relay has its label along its arrow")
			}
			r.sees("node-1", "attack").set("nodes", "3").sees("headline", "n1 obeys retreat, but n0 ordered attack")
		}},
		{"press Delay message", func(r reader) {
			r.clickArrow(0, 2, 30e6, 0.8).act("delay").sees("headline", "obeys retreat, but n0 ordered attack")
		}},
		{"Predict whether the promise holds", func(r reader) {
			// By rows: once, flood and vote. The outcomes follow from the promise in the caption.
			outcomes := []string{"fails holds holds", "fails holds holds", "fails holds holds", "fails fails holds", "holds holds fails"}
			for row, line := range outcomes {
				for column, outcome := range strings.Fields(line) {
					cell := fmt.Sprintf("#tour-table tbody tr:nth-child(%d) td:nth-of-type(%d) button", row+1, column+1)
					if !strings.Contains(ask[string](r.tab, `document.querySelector(%q).textContent`, cell), "you said") {
						require.Equal(r, 2, ask[int](r.tab, `document.querySelectorAll(%q).length`, cell), "the outcome is hidden")
					}
					r.press(cell) // the first button predicts that the promise holds
					want := map[string]string{"holds": "holds, as you said", "fails": "fails; you said holds"}[outcome]
					require.Equal(r, want, ask[string](r.tab, `document.querySelector(%q).textContent`, cell), cell)
					require.Equal(r, outcome == "holds", strings.Contains(r.text("headline"), "No check fails"), cell)
				}
			}
			require.True(r, ask[bool](r.tab, `$('tour-changed').hidden && document.documentElement.scrollWidth <= innerWidth`))
		}},
	},
	"logical-clocks": {
		{"Step forward with ›", func(r reader) {
			r.seesStamps("g: 1", "d: 2")
			r.press("#step")
			r.sees("event", "^n1 receives from n0: e, with timestamp 3")
		}},
		{"Click the event h", func(r reader) {
			r.seesStamps("f: 4", "g: 1", "h: 5")
			r.clickEvent("h").sees("event", "n2 receives")
			require.True(r, ask[bool](r.tab, `frames[0].lightcone.past().length > 0 && frames[0].lightcone.future().length > 0`))
		}},
		{"Click the event b", func(r reader) {
			r.seesStamps("b: 2", "f: 4")
			r.clickEvent("b").sees("event", "^n0 has a local event")
			future := ask[[]int](r.tab, `frames[0].lightcone.future()`)
			require.Contains(r, future, r.givenEvent("c"))
			require.NotContains(r, future, r.givenEvent("f"))
		}},
	},
	"vector-clocks": {
		{"Step forward with ›", func(r reader) {
			r.seesStamps("d: [0 1 1]")
			r.stepUntil("#step", "node-1", `\[1 2 1\]`)
		}},
		{"press Lose message", func(r reader) {
			r.seesStamps("a: [1 0 0]", "g: [0 0 1]", "f: [1 3 1]", "h: [1 3 2]")
			r.clickArrow(0, 1, 52e6, 0.5).act("lose").drag(72e6)
			r.sees("node-2", `\[0 2 2\]`)
		}},
		{"Press Play", func(r reader) {
			r.seesStamps("b: [2 0 0]", "f: [1 3 1]")
			r.playUntil("node-0", `\[3 3 3\]`)
		}},
	},
	"retry-storm": {
		{"Raise the rate to 110/s", func(r reader) { require.Less(r, r.set("clients.workload.rate", "110/s").succeeded(), 50.0) }},
		{"Lower the rate to 20/s", func(r reader) { require.True(r, r.set("clients.workload.rate", "20/s").recovers()) }},
		{"{policy: none}", func(r reader) { require.True(r, r.set("clients.retry", "{policy: none}").recovers()) }},
		{"Raise queue", func(r reader) { // the service works off 50 requests within the timeout
			require.True(r, r.set("services.api.queue", "25").recovers())
			require.False(r, r.set("services.api.queue", "100").recovers())
		}},
	},
	"dead-or-slow": {
		{"degraded responses in the timeline", func(r reader) {
			require.Contains(r, ask[string](r.tab, `atob($('system').querySelectorAll('img')[1].src.split(',')[1])`), "users get degraded responses")
			share := regexp.MustCompile(`([\d.]+) % degraded`).FindStringSubmatch(r.text("headline"))
			require.Len(r, share, 2)
			percent, _ := strconv.ParseFloat(share[1], 64)
			require.InDelta(r, 30.0*25/30, percent, 3.2, "30 % of the pages in the last 25 of 30 s, within four standard errors of 3,000 pages")
		}},
		{"80 workers", func(r reader) {
			require.Regexp(r, `shop: [^.]*(\.\d[^.]*)*; waits for reviews\. reviews: .*; is slow; the cause\.`, ask[string](r.tab, `$('system').querySelector('img').alt`))
			require.Equal(r, 100.0, r.set("services.shop.workers", "80").succeeded())
			require.NotRegexp(r, "out of workers|not recovered", r.text("headline")+r.text("narration"))
			ask[bool](r.tab, `$('results-box').open = true`)
			r.await(`session.runs[0].LoadTested`)
		}},
		{"set the timeout to 200ms", func(r reader) {
			bulkhead := r.succeeded()
			require.Less(r, r.set("services.shop.calls[0].limit", "").set("services.shop.calls[0].timeout", "200ms").succeeded(), bulkhead)
		}},
	},
}

// sampledTries are the steps that -short follows, at one width. It still checks that every Try has a test.
var sampledTries = []string{
	"clock-drift-2", "timing-models-2", "safe-failover-5", "series-parallel-2",
	"raft-elections-6", "raft-replication-5", "split-brain-3", "two-phase-commit-2", "paxos-1", "dead-or-slow-2", "vector-clocks-2",
}

// tries checks the layout of every step and follows its Try, on a laptop and on a phone. LIGHTCONE_SHOTS may name a directory for screenshots.
func (s served) tries(t *testing.T) {
	tours := ask[[]struct {
		Name  string
		Steps []struct{ Try string }
	}](s.open(t, "#start"), `(await import('./engine.js')).contents.Tours`)
	require.Len(t, tours, len(tries))
	for _, screen := range [][2]int64{{390, 844}, {1366, 768}} {
		page := s.open(t, "#start") // a tab has a time limit, and every fault plays for a few seconds
		page.resize(screen[0], screen[1])
		for _, tour := range tours {
			require.Len(t, tries[tour.Name], len(tour.Steps), "%s needs a test for each Try", tour.Name)
			for i, step := range tour.Steps {
				name, try := fmt.Sprintf("%s-%d", tour.Name, i+1), tries[tour.Name][i]
				require.Contains(t, step.Try, try.words)
				if testing.Short() && (screen[0] > 390 || !slices.Contains(sampledTries, name)) {
					continue
				}
				name = fmt.Sprintf("%s-%d", name, screen[0])
				t.Run(name, func(t *testing.T) {
					r := reader{tab{t, page.page}}
					r.openStep(tour.Name, i+1)
					r.screenshot(name)
					r.checkLayout()
					try.follow(r)
					if screen[0] > 390 {
						assert.Empty(r, r.layout().CutOff, "after the Try")
					}
					r.screenshot(name + "-tried")
				})
			}
		}
	}
}

// reader uses the page as a person does. A control must be on screen without scrolling.
type reader struct{ tab }

func (r reader) openStep(tour string, step int) {
	ask[bool](r.tab, `await new Promise((done) => {
		$('results-box').open = $('indexes').checked = false;
		if ($('more').ariaPressed === 'true') $('more').click();
		addEventListener('hashchange', () => done(true), { once: true });
		location.hash = '#tour=%s&step=%d';
	})`, tour, step)
	r.idle()
	r.drawn()
	ask[bool](r.tab, `scrollTo(0, 0), true`)
}

func (r reader) drawn() {
	ask[bool](r.tab, `await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))`)
}

func (r reader) screenshot(name string) {
	if dir := os.Getenv("LIGHTCONE_SHOTS"); dir != "" {
		r.drawn()
		png, err := r.page.Screenshot()
		require.NoError(r, err)
		require.NoError(r, os.WriteFile(filepath.Join(dir, name+".png"), png, 0o644))
	}
}

// pressAt clicks a control at a fraction of its width.
func (r reader) pressAt(selector string, share float64) {
	r.Helper()
	at := ask[[]float64](r.tab, `[document.querySelector(%q)].flatMap((e) => {
		const b = e.getBoundingClientRect(), x = b.left + %v * b.width, y = b.top + b.height / 2;
		return b.left >= 0 && b.top >= 0 && b.right <= innerWidth && b.bottom <= innerHeight && e.contains(document.elementFromPoint(x, y)) ? [x, y] : [];
	})`, selector, share)
	require.NotEmpty(r, at, "%s is not on screen", selector)
	r.clickAt(at[0], at[1])
	r.idle()
}

func (r reader) press(selector string) { r.pressAt(selector, 0.5) }

// act selects servers, and presses the button of an action.
func (r reader) act(button string, servers ...int) reader {
	r.Helper()
	for _, id := range servers {
		r.press(fmt.Sprint("#pick-", id))
	}
	before := r.digest()
	r.press("#" + button)
	require.NotEqual(r, before, r.digest(), "%s: %s %s", button, r.text("sentence"), r.text("notice"))
	return r
}

func (r reader) enter(selector, value string) {
	r.Helper()
	r.press(selector)
	ask[bool](r.tab, `document.activeElement.select(), true`)
	r.keys(selector, kb.Backspace+value+kb.Enter)
	require.Empty(r, r.text("notice"))
}

func (r reader) set(path, value string) reader {
	r.Helper()
	r.enter(fmt.Sprintf(`#tour-settings [name="%s"]`, path), value)
	return r
}

// drag clicks the time slider near a time, and corrects for the width of its knob with the arrow keys.
func (r reader) drag(ns float64) {
	r.Helper()
	share := min(ns/ask[float64](r.tab, `session.runs[0].Stage.head.end`), 1)
	r.pressAt("#time", min(share, 0.99))
	for off := int(share*1000) - ask[int](r.tab, `Number($('time').value)`); off != 0; {
		key, by := kb.ArrowRight, -1
		if off < 0 {
			key, by = kb.ArrowLeft, 1
		}
		r.pressKey(key)
		off += by
	}
}

func (r reader) sees(id, pattern string) reader {
	r.Helper()
	assert.Regexp(r, pattern, r.text(id))
	return r
}

func (r reader) playUntil(id, pattern string) {
	r.Helper()
	r.press("#play")
	r.await(fmt.Sprintf(`new RegExp(%q).test($(%q).textContent) || $('play').textContent === 'Play'`, pattern, id))
	r.sees(id, pattern).press("#play")
}

func (r reader) stepUntil(button, id, pattern string) {
	r.Helper()
	for i := 0; i < 40 && !regexp.MustCompile(pattern).MatchString(r.text(id)); i++ {
		r.press(button)
	}
	r.sees(id, pattern)
}

const stage = `(await import('./player.js')).player.stages[0]`

// givenEvent returns the index of the named event of a given execution.
func (r reader) givenEvent(name string) int {
	return ask[int](r.tab, `[`+stage+`.r].map((r) => r.value.findIndex((v) => r.strings[r.values[v][1]].startsWith(%q)))[0]`, name+": ")
}

func (r reader) clickEvent(name string) reader {
	return r.clickDiagram(fmt.Sprintf(`frames[0].lightcone.point(%d)`, r.givenEvent(name)))
}

// seesStamps checks that the diagram labels all nine events of a tour on clocks, and that the given labels are on screen and clear of the
// buttons.
func (r reader) seesStamps(labels ...string) {
	r.Helper()
	require.Len(r, ask[[]any](r.tab, `frames[0].lightcone.labels().filter((l) => /^[a-i]: /.test(l.text))`), 9)
	visible := ask[[]string](r.tab, `frames[0].lightcone.labels().filter(({ boxes: [box] }) => {
		const top = $('stage-0').getBoundingClientRect().top + frames[0].document.getElementById('stage').getBoundingClientRect().top;
		return top + box[3] <= $('controls').getBoundingClientRect().top;
	}).map((l) => l.text)`)
	assert.Subset(r, visible, labels)
}

// clickArrow clicks a message at a fraction of its way: the last one on a link that arrives by a time, or else the first one.
func (r reader) clickArrow(from, to int, by, share float64) reader {
	r.Helper()
	return r.clickDiagram(fmt.Sprintf(`[`+stage+`].map(({ r, scene }) => {
		const all = scene.messages.filter((m) => r.from[m.send] === %d && r.to[m.send] === %d), m = all.findLast((m) => r.time[m.end] <= %v) ?? all[0];
		const [a, b] = [m.send, m.end].map(frames[0].lightcone.point);
		return a.map((x, k) => x + (b[k] - x) * %v);
	})[0]`, from, to, by, share))
}

// clickDiagram scrolls a point of the diagram into view, and clicks it.
func (r reader) clickDiagram(point string) reader {
	r.Helper()
	at := ask[[2]float64](r.tab, `[%s].map(([x, y]) => {
		scrollBy(0, Math.max(0, $('stage-0').getBoundingClientRect().top + y + 20 - $('controls').getBoundingClientRect().top));
		const frame = $('stage-0').getBoundingClientRect();
		return [frame.left + $('stage-0').clientLeft + x, frame.top + $('stage-0').clientTop + y];
	})[0]`, point)
	r.drawn()
	r.clickAt(at[0], at[1])
	r.drawn()
	return r
}

// succeeded returns the percentage in the headline of a system of services.
func (r reader) succeeded() (percent float64) {
	_, err := fmt.Sscan(r.text("headline"), &percent)
	require.NoError(r, err)
	return percent
}

func (r reader) recovers() bool {
	return r.succeeded() > 50 && !strings.Contains(r.text("headline"), "not recovered")
}

func (s served) newStep(t *testing.T) {
	p := s.open(t, "#tour=raft-replication&step=2")
	meanwhile := ask[[]any](p, `await new Promise((done) => {
		addEventListener('hashchange', () => done([$('tour-place').textContent, $('headline').textContent, $('narration').textContent,
			$('log').checkVisibility({ visibilityProperty: true })]));
		$('tour-next').click();
	})`)
	require.Equal(t, []any{"Step 3 of 5", "Running…", "", false}, meanwhile)
	p.idle()
	require.Contains(t, p.text("headline"), "1 of 2 client operations succeeded")
	p.noBarriers()
}

// firstRunSpeed logs the time of the page's first run, and of one simulation with only its checks. The browser compiles WebAssembly
// as it runs, so each gets a new tab. Other processes can only add time, so the shortest times are compared.
func (s served) firstRunSpeed(t *testing.T) {
	if testing.Short() {
		t.Skip("it only measures")
	}
	for _, name := range []string{"raft-wan", "dead-or-slow"} {
		took := map[string][]float64{}
		for range 5 {
			for _, verb := range []string{"try", "run"} {
				t.Run(name+" "+verb, func(t *testing.T) {
					took[verb] = append(took[verb], ask[float64](s.open(t, "#start"), `await (async ({ Engine, contents }) => {
						const scenario = contents.Scenarios.find((s) => s.Name === %q);
						return Math.round((await new Engine().ask({ ...scenario, Verb: %q, Seed: '1' })).took);
					})(await import('./engine.js'))`, name, verb))
				})
			}
		}
		ratio := slices.Min(took["run"]) / slices.Min(took["try"])
		t.Logf("%s: first runs took %v ms, and simulations %v ms: %.2f times as long (target 1.5)", name, took["run"], took["try"], ratio)
	}
}
