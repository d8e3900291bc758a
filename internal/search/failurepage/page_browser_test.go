//go:build browser

package failurepage

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/browsertest"
)

func open(t *testing.T, browser context.Context, p Page, width int64) context.Context {
	t.Helper()
	data, err := p.HTML()
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "page.html")
	require.NoError(t, os.WriteFile(file, data, 0o644))
	tab := browsertest.Tab(t, browser, "file://"+file)
	isReady := chromedp.WaitReady(chromedp.CSS(`body[data-ready="true"]`))
	require.NoError(t, chromedp.Do(tab, chromedp.EmulateViewport(width, 800), chromedp.Navigate("file://"+file), isReady))
	return tab
}

func ask[T any](t *testing.T, tab context.Context, format string, args ...any) T {
	t.Helper()
	v, err := chromedp.Run(tab, chromedp.Evaluate[T](fmt.Sprintf(format, args...)))
	require.NoError(t, err, format)
	return v
}

func TestBrowser(t *testing.T) {
	browser := browsertest.Start(t, 1440)
	p := stalledPage(t)

	for _, width := range []int64{1440, 390} {
		t.Run(fmt.Sprint("a step selects its event at width ", width), func(t *testing.T) {
			tab := open(t, browser, p, width)
			for _, l := range p.Run.Links() {
				require.NoError(t, chromedp.Do(tab, chromedp.Click(chromedp.CSS(fmt.Sprintf(`.step[data-event="%d"]`, l.Event)))))
				want, _ := p.Trace.Index(l.Event)
				require.Equal(t, want, ask[int](t, tab, "lightcone.selected()"), l.Lines)
				current := ask[[]uint64](t, tab, `[...document.querySelectorAll('.step[aria-current="true"]')].map((b) => Number(b.dataset.event))`)
				require.Equal(t, []uint64{l.Event}, current)
			}
			require.LessOrEqual(t, ask[int64](t, tab, "document.documentElement.scrollWidth"), width)
		})
	}

	t.Run("the steps are apart and in view, and the loop is folded", func(t *testing.T) {
		tab := open(t, browser, p, 1440)
		var xs []float64
		for _, l := range p.Run.Links() {
			i, _ := p.Trace.Index(l.Event)
			xs = append(xs, ask[float64](t, tab, "lightcone.point(%d)[0]", i))
		}
		slices.Sort(xs)
		require.Greater(t, xs[0], ask[float64](t, tab, "document.getElementById('stage').getBoundingClientRect().left"))
		require.Less(t, xs[len(xs)-1], 1440.0)
		for k := 1; k < len(xs); k++ {
			require.Greater(t, xs[k]-xs[k-1], 24.0)
		}
		require.Greater(t, slices.Max(ask[[]time.Duration](t, tab, "lightcone.folds()")), 9*time.Second)
		require.LessOrEqual(t, ask[int](t, tab, "lightcone.arrows()"), 2, "the first message, and one of 200 questions")
	})

	t.Run("hostile text stays text", func(t *testing.T) {
		tab := open(t, browser, p, 1440)
		require.Equal(t, hostile, ask[string](t, tab, "document.querySelector('h1').textContent"))
		require.Equal(t, hostile, ask[string](t, tab, "document.querySelector('#summary p').textContent"))
		require.Contains(t, ask[string](t, tab, "[...document.querySelectorAll('.step')].map((b) => b.textContent).join()"), "<img")
		require.Zero(t, ask[int](t, tab, "document.images.length"))
	})
}
