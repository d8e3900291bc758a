//go:build browser

package trace

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/browsertest"
	"lightcone/sim"
)

func openBrowser(t *testing.T) context.Context { return browsertest.Start(t, 1440) }

// tab is a page in the browser.
type tab struct {
	t   *testing.T
	ctx context.Context
	url string
}

// openPage writes the trace as a page and opens it. By the end of the test, the page must have loaded no other resource
// and logged no error.
func openPage(t *testing.T, browser context.Context, run *Trace, o Options, fragment string) *tab {
	t.Helper()
	file := filepath.Join(t.TempDir(), "page.html")
	require.NoError(t, os.WriteFile(file, []byte(writePage(t, run, o)), 0o644))
	p := &tab{t, browsertest.Tab(t, browser, "file://"+file), "file://" + file}
	p.do(chromedp.Navigate(p.url+fragment), chromedp.WaitReady(chromedp.CSS(`body[data-ready="true"]`)))
	return p
}

func (p *tab) do(actions ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	require.NoError(p.t, chromedp.Do(p.ctx, actions...))
}

// ask evaluates an expression in the page.
func ask[T any](p *tab, expression string) T {
	p.t.Helper()
	v, err := chromedp.Run(p.ctx, chromedp.Evaluate[T](expression))
	require.NoError(p.t, err, expression)
	return v
}

// tell evaluates an expression for its side effects.
func (p *tab) tell(expression string) {
	p.t.Helper()
	ask[bool](p, "("+expression+", true)")
}

// await waits until an expression is true.
func (p *tab) await(expression string) {
	p.t.Helper()
	_, err := chromedp.Run(p.ctx, chromedp.Poll[bool](expression))
	require.NoError(p.t, err, expression)
}

// choose selects an option from a list, as a user would.
func (p *tab) choose(id, value string) {
	p.t.Helper()
	p.tell(fmt.Sprintf(`document.getElementById(%q).value = %q, document.getElementById(%q).dispatchEvent(new Event('change'))`, id, value, id))
}

func (p *tab) selected() int { return ask[int](p, "lightcone.selected()") }

// click clicks where event i is drawn.
func (p *tab) click(i int) {
	p.t.Helper()
	at := ask[[2]float64](p, fmt.Sprintf("lightcone.point(%d)", i))
	p.do(chromedp.MouseClickXY(at[0], at[1]))
}

// precedes returns happened-before by its definition: the transitive closure of lane order and of sends before their
// deliveries.
func precedes(run *Trace) [][]bool {
	n := len(run.Events)
	before := make([][]bool, n) // before[b][a]: a happened before b
	for b := range n {
		before[b] = make([]bool, n)
		for a := range b {
			x, y := &run.Events[a], &run.Events[b]
			direct := x.Node != sim.Nobody && x.Node == y.Node || y.Link != 0 && y.Link == x.ID && x.Kind != sim.BadgeSet
			if !direct {
				continue
			}
			before[b][a] = true
			for c := range a {
				before[b][c] = before[b][c] || before[a][c]
			}
		}
	}
	return before
}

// cone returns the past and the future of event i.
func cone(before [][]bool, i int) (past, future []int) {
	past, future = []int{}, []int{}
	for j := range before {
		if before[i][j] {
			past = append(past, j)
		}
		if before[j][i] {
			future = append(future, j)
		}
	}
	return past, future
}

func TestBrowser(t *testing.T) {
	browser := openBrowser(t)
	tests := []struct {
		name string
		test func(*testing.T, context.Context)
	}{
		{"a click lights the causal past and future", clickLightsCone},
		{"the information cone is that of Order", informationCone},
		{"a node's view is the past of its last event", nodeView},
		{"keys", keyboard},
		{"a cross stands next to the node that is cut off", crossNextToCutOffNode},
		{"a callout is whole, with short times", wholeCallout},
		{"pointer", pointer},
		{"toolbar, search and table", toolbar},
		{"a link shares what is shown", sharedLink},
		{"hostile text stays text", hostileText},
		{"names replace node IDs", namedNodes},
		{"every mapping draws", everyMapping},
		{"the legend has what occurs", legend},
		{"bands and the clients' lane expand", bands},
		{"labels do not overlap", labels},
		{"faults do not cover each other", stackedFaults},
		{"a part of a run", partsOfRuns},
		{"targets, names and contrast", accessible},
		{"a hundred thousand events", manyEvents},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) { test.test(t, browser) })
	}
}

// clickLightsCone clicks every event in turn, and checks that exactly its causal past is highlighted: in the page's own
// state, in the table rows, and in the color of the deliveries on the canvas.
func clickLightsCone(t *testing.T, browser context.Context) {
	t.Run("by hand", func(t *testing.T) { clickAll(t, browser, everyFault(), 1) })
	t.Run("from the engine", func(t *testing.T) { clickAll(t, browser, everythingTrace(t), 5) })
}

// clickAll clicks events at the given stride.
func clickAll(t *testing.T, browser context.Context, run *Trace, stride int) {
	before := precedes(run)
	p := openPage(t, browser, run, Options{Mapping: Rank, Full: true}, "")
	p.do(chromedp.EmulateViewport(600+20*int64(len(run.Events)), 900)) // wide enough that no event hides another
	p.await("document.getElementById('stage').width === Math.round(document.getElementById('stage').clientWidth * devicePixelRatio)")
	for i := 0; i < len(run.Events); i += stride {
		p.do(chromedp.KeyEvent(kb.Escape))
		for again := 0; again < 4 && p.selected() != i; again++ { // repeated clicks on one spot cycle through its events
			p.click(i)
		}
		require.Equal(t, i, p.selected(), "clicked event %d: %s", i, run.Sentence(i))
		past, future := cone(before, i)
		require.Equal(t, past, ask[[]int](p, "lightcone.past()"), "the past of event %d: %s", i, run.Sentence(i))
		require.Equal(t, future, ask[[]int](p, "lightcone.future()"), "the future of event %d: %s", i, run.Sentence(i))
		require.Equal(t, fmt.Sprint(len(past)), ask[string](p, "document.body.dataset.past"))
		require.Equal(t, inRange(past, ask[[]int](p, rowsShown)), ask[[]int](p, rowsOfPast), "the rows of the past of event %d", i)
		require.Equal(t, deliveries(run, past), ask[[]int](p, fmt.Sprintf(bluePixels, placesOf(run, sim.Deliver))), "what is drawn as the past of event %d", i)
	}
}

const (
	rowsShown  = `[...document.querySelectorAll('[data-event]')].map((row) => Number(row.dataset.event))`
	rowsOfPast = `[...document.querySelectorAll('[data-event][data-class="past"]')].map((row) => Number(row.dataset.event))`

	// bluePixels returns the given events that the canvas shows in the color of the causal past.
	bluePixels = `(() => {
		lightcone.redraw();
		const stage = document.getElementById('stage'), box = stage.getBoundingClientRect(), scale = stage.width / box.width;
		const context = new OffscreenCanvas(stage.width, stage.height).getContext('2d', { willReadFrequently: true });
		context.drawImage(stage, 0, 0);
		return %s.filter((i) => {
			const [x, y] = lightcone.point(i);
			const [r, g, b] = context.getImageData(Math.round((x - box.left) * scale), Math.round((y - box.top) * scale), 1, 1).data;
			return r === 0 && g === 114 && b === 178;
		});
	})()`
)

func placesOf(run *Trace, k sim.Kind) string {
	var places []string
	for i := range run.Events {
		if run.Events[i].Kind == k {
			places = append(places, fmt.Sprint(i))
		}
	}
	return "[" + strings.Join(places, ",") + "]"
}

func deliveries(run *Trace, places []int) []int {
	list := []int{}
	for _, i := range places {
		if run.Events[i].Kind == sim.Deliver {
			list = append(list, i)
		}
	}
	return list
}

// inRange returns the given events that are also in another list.
func inRange(events, shown []int) []int {
	there := map[int]bool{}
	for _, i := range shown {
		there[i] = true
	}
	list := []int{}
	for _, i := range events {
		if there[i] {
			list = append(list, i)
		}
	}
	return list
}

func informationCone(t *testing.T, browser context.Context) {
	run := everythingTrace(t)
	before := precedes(run)
	order := NewOrder(run)
	p := openPage(t, browser, run, Options{}, "")
	p.do(chromedp.Click(chromedp.CSS("#information")))
	smaller := 0
	for i := range run.Events {
		if run.Events[i].Node == sim.Nobody {
			continue
		}
		informed := order.Informed(i)
		past := ask[[]int](p, fmt.Sprintf("lightcone.selectAt(%d), lightcone.past()", i))
		require.Equal(t, informed, append(past, i), "event %d: %s", i, run.Sentence(i))
		all, _ := cone(before, i)
		if len(past) < len(all) {
			smaller++
		}
	}
	require.Positive(t, smaller, "no crash lost anything: the check is vacuous")
}

func nodeView(t *testing.T, browser context.Context) {
	run := everyFault()
	before := precedes(run)
	p := openPage(t, browser, run, Options{}, "")
	for node := range run.Header.Nodes {
		p.choose("as", fmt.Sprint(node))
		last := -1
		for i := range run.Events {
			if run.Events[i].Node == sim.NodeID(node) {
				last = i
			}
		}
		past, _ := cone(before, last)
		require.Equal(t, append(past, last), ask[[]int](p, "lightcone.shown()"), "what n%d can know", node)
		require.Equal(t, fmt.Sprint(len(past)+2), ask[string](p, `document.getElementById('grid').getAttribute('aria-rowcount')`), "its rows and the head")
	}
}

// find returns the index of the n-th event of a kind on a node, counting from 0.
func find(run *Trace, node sim.NodeID, k sim.Kind, n int) int {
	for i := range run.Events {
		if run.Events[i].Kind == k && run.Events[i].Node == node {
			if n == 0 {
				return i
			}
			n--
		}
	}
	panic("no such event")
}

// keyboard performs each action with the keyboard alone.
func keyboard(t *testing.T, browser context.Context) {
	run := everyFault()
	p := openPage(t, browser, run, Options{}, "")
	press := func(keys string) int {
		t.Helper()
		p.do(chromedp.KeyEvent(keys))
		return p.selected()
	}
	shift := func(keys string) {
		t.Helper()
		p.do(chromedp.KeyEvent(keys, chromedp.KeyModifiers(chromedp.ModifierShift)))
	}
	p.do(chromedp.KeyEvent(kb.Tab)) // the first stop is the link to the diagram
	require.Equal(t, "stage", ask[string](p, "document.activeElement.dataset.to"))
	p.do(chromedp.KeyEvent(kb.Enter))
	require.Equal(t, "stage", ask[string](p, "document.activeElement.id"))

	require.Equal(t, 0, press("."), "the first event")
	require.Equal(t, 1, press("."))
	require.Equal(t, 0, press(","))
	badge := find(run, 0, sim.BadgeSet, 0)
	require.Equal(t, badge, press(kb.ArrowRight), "the next on n0's lane")
	require.Equal(t, 0, press(kb.ArrowLeft))

	ack := find(run, 0, sim.Deliver, 0)
	p.tell(fmt.Sprintf("lightcone.selectAt(%d)", ack))
	send, _ := run.Index(run.Events[ack].Link)
	require.Equal(t, send, press(kb.ArrowDown), "back to the sender")
	require.Equal(t, ack, press(kb.ArrowUp), "and to the receiver")
	require.Equal(t, send, press("c"), "the cause of a delivery is its sending")
	require.Equal(t, find(run, 1, sim.Deliver, 0), press("c"), "of which the cause is the handler that sent it")
	require.Equal(t, find(run, 1, sim.Persist, 0), press("e"), "and that handler's first effect is a write")
	require.Contains(t, ask[string](p, "document.getElementById('live').textContent"), "n1 writes log = 1")

	press(kb.Escape)
	require.Equal(t, -1, p.selected())
	require.Equal(t, find(run, 1, sim.Persist, 0), press("u"), "back to what was chosen")
	press(kb.Escape)
	require.Equal(t, badge, press("n"), "the first change of role")
	lost := find(run, sim.Nobody, sim.Drop, 0)
	require.Equal(t, lost, press("n"), "the first loss")
	require.Equal(t, badge, press("p"))

	goTo := func(place string) {
		p.do(chromedp.KeyEvent("g"), chromedp.WaitVisible(chromedp.CSS("#go-text")))
		p.tell("document.getElementById('go-text').select()")
		p.do(chromedp.KeyEvent(place + kb.Enter))
	}
	goTo("92ms")
	require.Equal(t, find(run, 1, sim.Recovered, 0), p.selected(), "go to a time")
	goTo("3")
	require.Equal(t, 2, p.selected(), "go to an event")

	width := func() float64 { w := settled(p); return w[1] - w[0] }
	all := width()
	press("+")
	near := width()
	require.Less(t, near, all)
	start := settled(p)[0]
	shift(kb.ArrowRight)
	require.Greater(t, settled(p)[0], start)
	press("-")
	require.Greater(t, width(), near)
	press("0")
	require.InDelta(t, all, width(), all/1e6)

	press("?")
	require.True(t, ask[bool](p, "document.getElementById('help').open"))
	p.do(chromedp.KeyEvent(kb.Escape))
	require.False(t, ask[bool](p, "document.getElementById('help').open"))
}

// settled returns the time window once it has stopped moving.
func settled(p *tab) [2]float64 {
	p.t.Helper()
	p.await("!lightcone.moving()")
	return ask[[2]float64](p, "lightcone.window()")
}

// pointer hovers, scrolls, drags, and clicks on empty space.
func pointer(t *testing.T, browser context.Context) {
	run := everyFault()
	p := openPage(t, browser, run, Options{}, "")
	vote := find(run, 0, sim.Deliver, 2)
	at := ask[[2]float64](p, fmt.Sprintf("lightcone.point(%d)", vote))
	p.do(chromedp.MouseEvent(chromedp.MouseMoved, at[0], at[1]))
	p.await("!document.getElementById('tip').hidden")
	require.Contains(t, ask[string](p, "document.getElementById('tip').textContent"), "n0 receives vote 2 from n3")
	require.Equal(t, -1, p.selected(), "hovering chooses nothing")

	width := func() float64 { w := settled(p); return w[1] - w[0] }
	all := width()
	p.tell(fmt.Sprintf(`document.getElementById('stage').dispatchEvent(new WheelEvent('wheel', { deltaY: -400, clientX: %f, clientY: %f, cancelable: true }))`, at[0], at[1]))
	require.Less(t, width(), all)
	still := ask[[2]float64](p, fmt.Sprintf("lightcone.point(%d)", vote))
	require.InDelta(t, at[0], still[0], 1, "what is under the pointer stays there")

	p.do(chromedp.MouseEvent(chromedp.MousePressed, 500, 300, chromedp.ButtonLeft), chromedp.MouseEvent(chromedp.MouseMoved, 560, 300, chromedp.ButtonLeft),
		chromedp.MouseEvent(chromedp.MouseMoved, 600, 300, chromedp.ButtonLeft), chromedp.MouseEvent(chromedp.MouseReleased, 600, 300, chromedp.ButtonLeft))
	moved := ask[[2]float64](p, fmt.Sprintf("lightcone.point(%d)", vote))
	require.InDelta(t, still[0]+100, moved[0], 1, "a drag moves the picture with it")
	require.Equal(t, -1, p.selected(), "a drag chooses nothing")

	p.tell("lightcone.fit()")
	p.click(vote)
	require.Equal(t, vote, p.selected())
	corner := ask[[2]float64](p, `(() => { const b = document.getElementById('stage').getBoundingClientRect(); return [b.left + b.width / 2, b.bottom - 8]; })()`)
	p.do(chromedp.MouseClickXY(corner[0], corner[1]))
	require.Equal(t, -1, p.selected(), "a click where nothing is chooses nothing")
}

func toolbar(t *testing.T, browser context.Context) {
	run := everyFault()
	p := openPage(t, browser, run, Options{}, "")
	p.do(chromedp.Click(chromedp.CSS("#next")), chromedp.Click(chromedp.CSS("#next")))
	require.Equal(t, 1, p.selected())
	p.do(chromedp.Click(chromedp.CSS("#next-notable")))
	require.Equal(t, find(run, 0, sim.BadgeSet, 0), p.selected())

	p.do(chromedp.SendKeys(chromedp.CSS("#search"), "vote 2"+kb.Enter))
	var matches []int
	for i := range run.Events {
		if strings.Contains(run.Events[i].Value.Text, "vote 2") {
			matches = append(matches, i)
		}
	}
	require.Equal(t, matches, ask[[]int](p, rowsShown))
	require.Equal(t, matches[0], p.selected())

	p.do(chromedp.SendKeys(chromedp.CSS("#search"), kb.Escape), chromedp.Focus(chromedp.CSS("#grid")), chromedp.KeyEvent(kb.Home))
	require.Equal(t, 0, p.selected())
	p.do(chromedp.KeyEvent(kb.ArrowDown))
	require.Equal(t, 1, p.selected())
	require.Equal(t, "row-1", ask[string](p, `document.getElementById('grid').getAttribute('aria-activedescendant')`))
	p.do(chromedp.KeyEvent(kb.End))
	require.Equal(t, len(run.Events)-1, p.selected())
	p.do(chromedp.Click(chromedp.CSS(fmt.Sprintf(`[data-event="%d"]`, len(run.Events)-3))))
	require.Equal(t, len(run.Events)-3, p.selected())
}

func sharedLink(t *testing.T, browser context.Context) {
	run := everyFault()
	p := openPage(t, browser, run, Options{}, "")
	p.tell("lightcone.selectAt(45)")
	p.choose("mapping", "rank")
	p.do(chromedp.KeyEvent("+"))
	window := settled(p)
	p.await(`location.hash === lightcone.hash()`)
	fragment := ask[string](p, "location.hash")
	q := openPage(t, browser, run, Options{}, fragment)
	require.Equal(t, 45, q.selected())
	require.Equal(t, "rank", ask[string](q, "document.body.dataset.mapping"))
	again := settled(q)
	require.InDelta(t, window[0], again[0], 0.01)
	require.InDelta(t, window[1], again[1], 0.01)
}

func hostileText(t *testing.T, browser context.Context) {
	run := everyFault()
	hostile := `</script><script>document.title = "taken"</script><img src=x onerror="document.title='taken'">`
	run.Header.Title, run.Header.Lanes[0] = hostile, hostile
	for i := range run.Events {
		run.Events[i].Value.Text = hostile
	}
	p := openPage(t, browser, run, Options{Marks: []Mark{{Events: []uint64{9}, Caption: hostile}}}, "#at=8")
	require.Equal(t, hostile, ask[string](p, "document.title"))
	require.Equal(t, hostile, ask[string](p, "document.getElementById('title').textContent"))
	require.Zero(t, ask[int](p, "document.querySelectorAll('img').length"))
}

func everyMapping(t *testing.T, browser context.Context) {
	p := openPage(t, browser, everyFault(), Options{}, "#at=30")
	for _, m := range ask[[]string](p, "[...document.getElementById('mapping').options].map((o) => o.value)") {
		p.choose("mapping", m)
		frames := ask[float64](p, "lightcone.redraw().count")
		require.Positive(t, frames)
		require.Equal(t, m, ask[string](p, "document.body.dataset.mapping"))
		require.True(t, ask[bool](p, "lightcone.window().every(Number.isFinite) && lightcone.window()[0] < lightcone.window()[1]"), "the window in %s", m)
		require.True(t, ask[bool](p, "lightcone.shown().every((i) => lightcone.point(i).every(Number.isFinite))"), "the events in %s", m)
	}
}

// partsOfRuns opens incomplete traces, and steps through all of their events.
func partsOfRuns(t *testing.T, browser context.Context) {
	for name, run := range map[string]*Trace{
		"nothing":        {Header: Header{Nodes: 1}},
		"messages":       record(t, everything(), Keep{}, Header{Level: Messages}),
		"faults":         record(t, everything(), Keep{}, Header{Level: Faults}),
		"the last of it": record(t, everything(), Keep{Last: 90}, Header{}),
	} {
		t.Run(name, func(t *testing.T) {
			p := openPage(t, browser, run, Options{}, "")
			require.Equal(t, run.Header.Complete(), ask[bool](p, "document.getElementById('notice').hidden"), "it says that something is missing")
			for _, m := range []string{"true", "rank", "compressed", "own", "wall", "clock-0"} {
				p.choose("mapping", m)
				p.do(chromedp.KeyEvent(".n,p+-0"))
				require.Equal(t, len(run.Events), ask[int](p, "lightcone.shown().filter((i) => lightcone.point(i).every(Number.isFinite)).length"))
				p.tell("lightcone.shown().filter((i) => i % 17 === 0).forEach((i) => { lightcone.selectAt(i); lightcone.redraw(); })")
				p.do(chromedp.KeyEvent(kb.Escape))
			}
		})
	}
}

func legend(t *testing.T, browser context.Context) {
	const entries = `[...document.querySelectorAll('#legend li')].map((li) => li.textContent)`
	all := []string{
		"message", "lost", "worker", "partition", "down", "disk survives", "recovers", "paused", "in flight", "duplicate", "corrupted or Byzantine",
		"arrived after its timeout", "receives", "sends", "starts", "timer fires", "timer stopped", "timer pending", "disk write",
		"write lost or torn", "note", "role changes", "partition begins, heals", "wall clock is stepped", "other fault",
		"past of the selected event", "future of the selected event",
	}
	require.Equal(t, all, ask[[]string](openPage(t, browser, everythingTrace(t), Options{Full: true}, ""), entries))

	s := newTraceBuilder("One message", "", "")
	s.deliver(2*ms, s.send(ms, 0, 1, "hello"))
	require.Equal(t, []string{"message", "receives", "sends", "past of the selected event", "future of the selected event"},
		ask[[]string](openPage(t, browser, s.t, Options{}, ""), entries))
}

func accessible(t *testing.T, browser context.Context) {
	p := openPage(t, browser, everyFault(), Options{}, "#at=30")
	small := ask[[]string](p, `[...document.querySelectorAll('button, select, input, summary, [role=row]')]
		.filter((e) => e.checkVisibility() && e.type !== 'checkbox')
		.filter((e) => { const b = e.getBoundingClientRect(); return b.width < 24 || b.height < 24; }).map((e) => e.outerHTML)`)
	require.Empty(t, small, "targets of less than 24 pixels")
	nameless := ask[[]string](p, `[...document.querySelectorAll('button, select, input')]
		.filter((e) => !(e.textContent.trim() || e.ariaLabel || e.labels?.length)).map((e) => e.outerHTML)`)
	require.Empty(t, nameless, "controls without a name")
	require.Zero(t, ask[int](p, `document.querySelectorAll('[id]').length - new Set([...document.querySelectorAll('[id]')].map((e) => e.id)).size`), "an id twice")
	require.Equal(t, 1, ask[int](p, `document.querySelectorAll('[role=row][aria-selected=true]').length`))
	for _, scheme := range []string{"light", "dark"} {
		_, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
		})
		require.NoError(t, err)
		require.Equal(t, scheme == "dark", ask[bool](p, "matchMedia('(prefers-color-scheme: dark)').matches"))
		require.Empty(t, ask[[]string](p, contrast), "text of less than 4.5 to 1 when %s", scheme)
	}
}

// contrast lists the text colors whose contrast with any of their backgrounds is below 4.5 (WCAG 2.2, 1.4.3).
const contrast = `(() => {
	const probe = document.getElementById('probe');
	const luminance = (name) => {
		probe.style.color = 'var(--' + name + ')';
		const c = getComputedStyle(probe).color.match(/[\d.]+/g).slice(0, 3).map((x) => x / 255).map((x) => x <= 0.04045 ? x / 12.92 : ((x + 0.055) / 1.055) ** 2.4);
		return 0.2126 * c[0] + 0.7152 * c[1] + 0.0722 * c[2];
	};
	const faint = [];
	for (const ink of ['ink', 'muted', 'past', 'lost']) for (const ground of ['bg', 'panel', 'accent']) {
		const [a, b] = [luminance(ink), luminance(ground)].sort((x, y) => y - x);
		if ((a + 0.05) / (b + 0.05) < 4.5) faint.push(ink + ' on ' + ground + ': ' + ((a + 0.05) / (b + 0.05)).toFixed(2));
	}
	return faint;
})()`

// gossip is a run with many messages. Each node forwards two messages for each that it receives. Some are lost, and
// nodes occasionally crash.
func gossip(nodes, events int) *Trace {
	s := newTraceBuilder("Many messages", make([]string, nodes)...)
	r := sim.NewRand(1)
	type flight struct {
		at   time.Duration
		send uint64
	}
	var flights []flight
	for now := time.Duration(0); len(s.t.Events) < events; now += 20 * time.Microsecond {
		if len(flights) < 40 {
			from := sim.NodeID(r.IntN(nodes))
			to := (from + 1 + sim.NodeID(r.IntN(nodes-1))) % sim.NodeID(nodes)
			e := Event{Kind: sim.Send, Node: from, From: from, To: to, K: uint64(len(s.t.Events)) + 1, Value: words("rumour")}
			flights = append(flights, flight{now + r.Duration(ms, 9*ms), s.add(now, e)})
		}
		for len(flights) > 0 && flights[0].at <= now {
			if r.Bool(0.005) {
				s.end(now, flights[0].send, Event{Kind: sim.Drop, Cause: sim.Loss})
			} else {
				s.deliver(now, flights[0].send)
			}
			flights = flights[1:]
		}
	}
	return s.t
}

// frameTime measures how long each of twenty frames takes to reach the screen.
const frameTime = `new Promise((done) => {
	let left = 20;
	const start = performance.now();
	const next = () => { if (left-- === 0) return done((performance.now() - start) / 20); lightcone.redraw(); requestAnimationFrame(next); };
	requestAnimationFrame(next);
})`

// manyEvents reports how fast a large page is. It asserts only what does not depend on the machine.
func manyEvents(t *testing.T, browser context.Context) {
	run := gossip(8, 100_000)
	p := openPage(t, browser, run, Options{}, "")
	t.Logf("loads in %.0f ms", ask[float64](p, "lightcone.loaded"))
	frame := func(what string) {
		ms, err := chromedp.Run(p.ctx, chromedp.Evaluate[float64](frameTime, chromedp.EvalAwaitPromise))
		require.NoError(t, err)
		t.Logf("%s: %.1f ms a frame", what, ms)
	}
	frame("all of it")
	t.Logf("choosing an event: %.1f ms", ask[float64](p, `(() => { const start = performance.now(); lightcone.selectAt(50000); return performance.now() - start; })()`))
	frame("its cone")
	zoom := func(times int) {
		for range times {
			p.do(chromedp.KeyEvent("+"))
			settled(p)
		}
	}
	zoom(5)
	frame("a tenth of it")
	zoom(5)
	frame("a hundredth of it")
	zoom(5)
	frame("a thousandth of it")

	want := NewOrder(run).Past(50000)
	got := make([]int32, run.Header.Nodes)
	for _, i := range append(ask[[]int](p, "lightcone.past()"), 50000) {
		got[run.Events[i].Node]++
	}
	require.Equal(t, want, got)
	require.Less(t, ask[int](p, "document.querySelectorAll('[data-event]').length"), 100, "rows out of sight are not there")
}

// bands expands and collapses bands and the clients' lane, by pointer and by keyboard.
func bands(t *testing.T, browser context.Context) {
	run := heartbeats(t, 2)
	p := openPage(t, browser, run, Options{}, "")
	count := func(what string) int { return ask[int](p, "lightcone.redraw(), lightcone."+what+"()") }
	type band struct {
		Text string
		X, Y float64
	}
	list := ask[[]band](p, "lightcone.bands()")
	svg := draw(t, run, "svg", Options{})
	require.Len(t, list, strings.Count(svg, `<g class="messages">`))
	for _, b := range list {
		require.Contains(t, svg, "<title>"+b.Text+".", "the viewer and the SVG writer make the same bands")
	}
	partlyInView := func(b band) bool {
		var n int
		_, err := fmt.Sscanf(b.Text, "%d × beat, all lost", &n)
		return err == nil && 0 < n && n < 20
	}
	p.do(chromedp.Focus(chromedp.CSS("#stage")))
	for zooms := 0; !slices.ContainsFunc(ask[[]band](p, "lightcone.redraw(), lightcone.bands()"), partlyInView); zooms++ {
		require.Less(t, zooms, 5, "a band counts only the messages in view")
		p.do(chromedp.KeyEvent("+"))
		settled(p)
	}
	p.tell("lightcone.fit()")
	calm, lost := count("arrows"), list[slices.IndexFunc(list, func(b band) bool { return b.Text == "20 × beat, all lost" })]
	p.do(chromedp.MouseClickXY(lost.X, lost.Y))
	require.Equal(t, calm+20, count("arrows"))
	p.do(chromedp.MouseClickXY(lost.X, lost.Y))
	require.Equal(t, calm, count("arrows"))
	p.tell(fmt.Sprintf("lightcone.selectAt(%d)", find(run, sim.Nobody, sim.Drop, 5)))
	require.Equal(t, calm+20, count("arrows"), "selecting a folded event expands its band")
	p.do(chromedp.KeyEvent("b"))
	require.Equal(t, calm, count("arrows"))
	p.do(chromedp.KeyEvent("a"))
	require.Equal(t, len(newLayout(run, Options{}, len(run.Events)).arrows), count("arrows"))

	require.Equal(t, 3, count("lanes"))
	p.do(chromedp.KeyEvent("l"))
	require.Equal(t, 4, count("lanes"))
	y := ask[[2]float64](p, fmt.Sprintf("lightcone.point(%d)", find(run, 2, sim.Init, 0)))[1]
	p.do(chromedp.MouseClickXY(20, y))
	require.Equal(t, 3, count("lanes"))
}

// labels compares the boxes of all labels in pairs, on a wide and a narrow screen.
func labels(t *testing.T, browser context.Context) {
	for _, run := range []*Trace{everythingTrace(t), everyFault(), heartbeats(t, 3), randomTrace(1, 5, 600)} {
		p := openPage(t, browser, run, Options{}, "")
		for _, width := range []int64{1400, 390} {
			p.do(chromedp.EmulateViewport(width, 900))
			p.await("document.getElementById('stage').width === Math.round(document.getElementById('stage').clientWidth * devicePixelRatio)")
			list := ask[[]struct {
				Label int // a slanted label has several boxes
				Text  string
				Box   [4]float64
			}](p, "lightcone.redraw(), lightcone.labels().flatMap(({ text, boxes }, label) => boxes.map((box) => ({ label, text, box })))")
			require.NotEmpty(t, list)
			require.Less(t, list[len(list)-1].Label, 40)
			for i, a := range list {
				for _, b := range list[:i] {
					if a.Label == b.Label {
						continue
					}
					require.False(t, a.Box[0] < b.Box[2] && b.Box[0] < a.Box[2] && a.Box[1] < b.Box[3] && b.Box[1] < a.Box[3], "%q overlaps %q", a.Text, b.Text)
				}
			}
		}
	}
}

func namedNodes(t *testing.T, browser context.Context) {
	run := everyFault()
	p := openPage(t, browser, run, Options{Names: serviceNames}, "")
	for i := range run.Events {
		p.tell(fmt.Sprintf("lightcone.selectAt(%d)", i))
		require.NotRegexp(t, `\bn\d`, ask[string](p, "document.getElementById('details').innerText"))
	}
	require.NotRegexp(t, `\bn\d`, ask[string](p, "document.body.innerText"))
	require.Zero(t, ask[int](p, "document.querySelectorAll('img').length"))

	p.tell("lightcone.selectAt(0)")
	p.do(chromedp.SendKeys(chromedp.CSS("#search"), "db-primary crashes"+kb.Enter))
	require.Equal(t, []int{find(run, 1, sim.Crashed, 0)}, ask[[]int](p, rowsShown))
	require.Equal(t, "db-primary crashes", ask[string](p, "document.querySelector('#details h2').textContent"))
}

func stackedFaults(t *testing.T, browser context.Context) {
	run := closeFaults(t)
	p := openPage(t, browser, run, Options{}, "")
	var heights []float64
	for i, e := range run.Events {
		if e.Kind.Fault() {
			heights = append(heights, ask[[2]float64](p, fmt.Sprintf("lightcone.point(%d)", i))[1])
		}
	}
	require.Len(t, heights, 3)
	slices.Sort(heights)
	require.Greater(t, heights[1], heights[0]+symbolSize)
	require.Greater(t, heights[2], heights[1]+symbolSize)
}

func crossNextToCutOffNode(t *testing.T, browser context.Context) {
	s := newTraceBuilder("n4 is cut off", "a", "b", "c", "d", "e")
	for j := range sim.NodeID(5) {
		s.on(0, j, sim.Init, "")
	}
	s.add(ms, Event{Kind: sim.CutMade, Text: "cut", Cut: &sim.Cut{Name: "cut", From: []sim.NodeID{4}, To: []sim.NodeID{0, 1, 2, 3}}})
	s.end(10*ms, s.send(10*ms, 0, 4, "in"), Event{Kind: sim.Drop, Cause: sim.Partition, At: sim.Time(15 * ms)})
	s.end(20*ms, s.send(20*ms, 4, 0, "out"), Event{Kind: sim.Drop, Cause: sim.Partition, At: sim.Time(25 * ms)})
	run := s.t
	run.Header.End = sim.Time(30 * ms)
	p := openPage(t, browser, run, Options{}, "")
	y := func(i int) float64 { return ask[[2]float64](p, fmt.Sprintf("lightcone.point(%d)", i))[1] }
	for i, e := range run.Events {
		if e.Kind == sim.Drop {
			require.Greater(t, y(i), (y(3)+y(4))/2, "the cross of %v is nearer to n4 than to n3", e.Value)
			require.Less(t, y(i), y(4))
		}
	}
}

func wholeCallout(t *testing.T, browser context.Context) {
	run := everyFault()
	rest := strings.Repeat(" and so on", 30)
	caption := `read "1.23456789s" at 200ms..218.867556ms, after 1m2.146288305s` + rest
	marks := []Mark{
		{Events: []uint64{run.Events[0].ID}, Caption: caption},
		{Events: []uint64{run.Events[4].ID}, Caption: "1.596883274s is before 1.596983274s"},
	}
	texts := ask[[]string](openPage(t, browser, run, Options{Marks: marks}, ""), "lightcone.labels().map((l) => l.text)")
	require.Contains(t, texts, `read "1.23456789s" at 200ms..218.9ms, after 1m2.1s`+rest)
	require.Contains(t, texts, "1.5969s is before 1.597s")
}
