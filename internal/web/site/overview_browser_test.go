//go:build browser

package site_test

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// number returns the number at the place of # in a pattern, which must match an element's text.
func (r reader) number(id, pattern string) float64 {
	r.Helper()
	match := regexp.MustCompile(strings.Replace(pattern, "#", `([\d.]+)`, 1)).FindStringSubmatch(r.text(id))
	require.NotNil(r, match, "%q is not in %q", pattern, r.text(id))
	x, err := strconv.ParseFloat(match[1], 64)
	require.NoError(r, err)
	return x
}

// shapes counts the elements of the overview that match a selector.
func (r reader) shapes(selector string) int {
	return ask[int](r.tab, `$('overview').querySelectorAll(%q).length`, selector)
}

var clockDriftTries = []experiment{
	{"40000", func(r reader) {
		require.Equal(r, 2, r.shapes(".clock"))
		require.InDelta(r, 200*(1.015-0.990), r.number("overview", "skew is #s"), 0.01)
		r.set("faults[1].ppm", "40000")
		require.InDelta(r, 200*(1.040-0.990), r.number("overview", "skew is #s"), 0.01)
	}},
	{"latency to 150ms", func(r reader) {
		r.sees("overview", "really took 40ms, but n0’s clock was .* behind n1’s")
		require.Less(r, r.number("overview", "received at #s"), r.number("overview", "sent at #s"))
		r.set("network.latency", "150ms").sees("headline", ", 0 of")
		require.Zero(r, r.shapes(".backward"))
	}},
	{"every 3s", func(r reader) {
		r.sees("headline", ", 0 of")
		require.InEpsilon(r, 25, r.number("headline", "#ms apart"), 0.05)
		r.set("clocks.sync.every", "3s")
		require.InEpsilon(r, 3*25, r.number("headline", "#ms apart"), 0.05)
		require.Equal(r, 1, r.shapes(".backward"))
	}},
	{"tolerance to 2s", func(r reader) {
		r.sees("results", `without 1 outlier \(n3\)`)
		withoutOutlier := r.number("results", `average is \+#ms`)
		r.set("clocks.sync.tolerance", "2s").sees("results", "with no outlier")
		require.Greater(r, r.number("results", `average is \+#ms`), withoutOutlier)
	}},
}

var timingModelTries = []experiment{
	{"timeout to 150ms", func(r reader) {
		r.sees("overview", "Synchronous: .*Δ = 100ms")
		require.Equal(r, 1, r.shapes(".bound"))
		require.Zero(r, r.shapes(".suspicions"))
		r.set("params.timeout", "150ms").sees("headline", "falsely suspected")
		require.Equal(r, 1, r.shapes(".suspicions"))
	}},
	{"GST to 8s", func(r reader) {
		const delta = 0.1
		r.sees("overview", "GST = 5s")
		require.LessOrEqual(r, r.number("headline", "last at #s"), 5+delta)
		r.set("network.timing.gst", "8s").sees("overview", "GST = 8s")
		require.Greater(r, r.number("headline", "last at #s"), 5+delta)
		require.LessOrEqual(r, r.number("headline", "last at #s"), 8+delta)
	}},
	{"timeout to 500ms", func(r reader) {
		require.Zero(r, r.shapes(".bound"))
		before := r.number("headline", "suspected # time")
		require.Less(r, r.set("params.timeout", "500ms").number("headline", "suspected # time"), before)
	}},
	{"notices the crash later", func(r reader) {
		// The last heartbeat leaves at 9s and takes at most 100ms, so the timeout of 500ms cannot end before 9.5s.
		r.sees("node-1", "down").sees("node-0", "suspecting")
		r.set("params.timeout", "500ms").sees("node-0", "trusting").playUntil("node-0", "suspecting")
		require.NotContains(r, r.text("headline"), "falsely")
	}},
}

func (r reader) outageMillis() float64 { return r.number("headline", "1 outage of #ms") }

var safeFailoverTries = []experiment{
	{"Select n1 and press Crash", func(r reader) {
		r.act("crash", 1).sees("node-2", "primary").sees("log", "n2.*x=A.*n3")
		require.Equal(r, 1, r.shapes(".outage"))
	}},
	{"grows by 200 ms", func(r reader) {
		r.sees("node-2", "primary").sees("requests", "returned A")
		before := r.outageMillis()
		require.Less(r, before, 2*200.0, "most of the outage is the timeout")
		require.InDelta(r, before+200, r.set("params.timeout", "400ms").outageMillis(), 1)
	}},
	{"Select n1 and press Write", func(r reader) {
		r.sees("node-1", "primary").sees("node-2", "primary")
		r.act("write", 1).sees("requests", "x=B, sent to n1: (timed out|failed)").sees("verdict", "pass")
	}},
	{"stays the same", func(r reader) {
		r.sees("node-2", "primary")
		before := r.outageMillis()
		require.Less(r, before, 200.0/2)
		require.Equal(r, before, r.set("params.timeout", "400ms").outageMillis())
	}},
	{"strict to true", func(r reader) {
		r.sees("requests", "x=B, sent to n1: succeeded")
		r.set("params.strict", "true").sees("requests", "x=B, sent to n1: (timed out|failed)")
		r.sees("headline", `outage of at least 1\.4s`).sees("overview", "system is down")
		r.sees("results", `longest outage> 1\.4`)
	}},
}

// seesAvailability checks the formula's value, and that the measurement is within about four standard errors of it. It
// returns the width of the confidence interval.
func (r reader) seesAvailability(want float64) float64 {
	r.Helper()
	width := r.number("overview", `to # %\)`) - r.number("overview", "interval: # %")
	require.InDelta(r, 100*want, r.number("overview", "Formula: # %"), 0.005)
	require.InDelta(r, 100*want, r.number("overview", "Measured: # %"), width)
	return width
}

var seriesParallelTries = []experiment{
	{"exponential(mean=1h)", func(r reader) {
		r.seesAvailability(math.Pow(0.9, 3))
		r.set("faults[0].down", "exponential(mean=1h)").seesAvailability(math.Pow(90.0/91, 3))
	}},
	{"kofn(2, n0, n1, n2)", func(r reader) {
		r.sees("overview", `system is down.*99\.9 % = 1 − \(1 − 0\.9\)³`)
		require.Equal(r, 3, r.shapes(".failed"))
		r.set("availability.works", "kofn(2, n0, n1, n2)").sees("overview", "2 of 3")
		r.seesAvailability(0.9*0.9*0.9 + 3*0.9*0.9*0.1)
	}},
	{"87600h", func(r reader) {
		const want = 0.9 * (1 - 0.1*0.1)
		r.sees("overview", "system is downn0 down")
		oneYear := r.seesAvailability(want)
		require.Less(r, r.set("duration", "87600h").seesAvailability(want), oneYear/2)
	}},
}

// firstScreens checks that a scenario answers its question without scrolling, and that the views follow the cursor.
func (s served) firstScreens(t *testing.T) {
	screens := [][2]int64{{390, 844}, {1400, 900}}
	if testing.Short() {
		screens = screens[:1]
	}
	open := func(name, answer string) reader {
		r := reader{s.open(t, "#name="+name)}
		for _, screen := range screens {
			r.resize(screen[0], screen[1])
			r.drawn()
			r.screenshot(fmt.Sprintf("%s-%d", name, screen[0]))
			require.True(t, ask[bool](r.tab, `document.querySelector(%q).getBoundingClientRect().bottom < innerHeight`, answer), name)
			require.True(t, ask[bool](r.tab, `document.documentElement.scrollWidth <= innerWidth`), name)
		}
		r.noBarriers()
		return r
	}
	r := open("series-parallel", ".outage")
	r.sees("overview", "system is down")
	r.seesAvailability((1 - math.Pow(0.05, 3)) * (math.Pow(0.99, 3) + 3*0.99*0.99*0.01))
	require.GreaterOrEqual(t, r.shapes(".failed"), 2)
	require.False(t, ask[bool](r.tab, `$('ring').checkVisibility()`))
	r.press(".timeline + .timeline")
	r.await(`$('overview').textContent.includes('system is up')`)
	r.click("#overview button")
	r.await(`$('overview').textContent.includes('system is down')`)

	if !testing.Short() {
		open("clock-drift", ".clock").sees("headline", "reached 5s at 200s").sees("overview", "At 200s, the skew is 5s")
		require.Equal(t, 5, open("clocks-wan", ".backward").shapes(".clock"))
	}
}
