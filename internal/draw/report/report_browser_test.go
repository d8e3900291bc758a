//go:build browser

package report_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/report"
	"lightcone/internal/testkit/browsertest"
)

func openBrowser(t *testing.T) context.Context { return browsertest.Start(t, 1280) }

// tab is a page in the browser.
type tab struct {
	t   *testing.T
	ctx context.Context
	url string
}

// openPage opens a page. By the end of the test, the page must have loaded no other resource and logged no error.
func openPage(t *testing.T, browser context.Context, page []byte) *tab {
	t.Helper()
	file := filepath.Join(t.TempDir(), "report.html")
	require.NoError(t, os.WriteFile(file, page, 0o644))
	p := &tab{t, browsertest.Tab(t, browser, "file://"+file), "file://" + file}
	p.do(chromedp.Navigate(p.url), chromedp.WaitReady(chromedp.CSS("main")))
	return p
}

func (p *tab) do(actions ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	require.NoError(p.t, chromedp.Do(p.ctx, actions...))
}

// ask evaluates an expression in the page.
func ask[T any](p *tab, expression string, options ...chromedp.EvaluateOption) T {
	p.t.Helper()
	v, err := chromedp.Run(p.ctx, chromedp.Evaluate[T](expression, options...))
	require.NoError(p.t, err, expression)
	return v
}

// media emulates a user's media preference.
func (p *tab) media(name, value string) {
	_, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: name, Value: value}}})
	require.NoError(p.t, err)
}

func TestBrowser(t *testing.T) {
	browser := openBrowser(t)
	for name, test := range map[string]func(*testing.T, context.Context){
		"every figure is shown":        figuresShown,
		"at phone width":               phone,
		"in the dark":                  dark,
		"with colours of its own":      forcedColours,
		"by keyboard":                  keyboard,
		"hostile text and picture":     hostileStays,
		"styles stay in their picture": stylesApart,
	} {
		t.Run(name, func(t *testing.T) { test(t, browser) })
	}
}

// figuresShown checks that each figure has a bounding box with its own marks inside.
func figuresShown(t *testing.T, browser context.Context) {
	p := openPage(t, browser, report.PlainDocument().HTML())
	boxes := ask[[][3]float64](p, `[...document.querySelectorAll('figure svg')].map(s => {
		const b = s.getBoundingClientRect(), inside = [...s.querySelectorAll('rect,use,text')].filter(e => e.getBoundingClientRect().width > 0);
		return [b.width, b.height, inside.length]})`)
	require.Len(t, boxes, 3)
	for i, b := range boxes {
		require.Greater(t, b[0], 300.0, "figure %d", i)
		require.Greater(t, b[1], 100.0, "figure %d", i)
		require.Equal(t, 4.0, b[2], "figure %d: its rectangle, its dot and two texts", i)
	}
}

// phone checks that the page fits a small phone, that all text is large enough to read, and that wider content scrolls
// on its own.
func phone(t *testing.T, browser context.Context) {
	p := openPage(t, browser, report.PlainDocument().HTML())
	p.do(chromedp.EmulateViewport(360, 740))
	require.Equal(t, []float64{360, 360}, ask[[]float64](p, `[document.documentElement.scrollWidth, document.documentElement.clientWidth]`))
	require.Equal(t, []string{}, ask[[]string](p, `[...document.querySelectorAll('body *')].filter(e => !e.closest('.scroll, .plate, .skip') && e.getBoundingClientRect().right > 360.5).map(e => e.outerHTML.slice(0, 80))`))
	require.Greater(t, ask[float64](p, `Math.min(...[...document.querySelectorAll('h1,h2,p,td,th,pre,figcaption,a')].map(e => parseFloat(getComputedStyle(e).fontSize)))`), 12.0)
	require.Equal(t, []bool{true, true, true}, ask[[]bool](p, `[...document.querySelectorAll('.scroll, .plate.wide')].map(e => e.scrollWidth > e.clientWidth && getComputedStyle(e).overflowX === 'auto')`),
		"the table, the wide picture and the code")
}

// dark checks that the page has light text on a dark background, and that figures keep their white background.
func dark(t *testing.T, browser context.Context) {
	p := openPage(t, browser, report.PlainDocument().HTML())
	p.media("prefers-color-scheme", "dark")
	require.Equal(t, "rgb(20, 23, 26)", ask[string](p, `getComputedStyle(document.body).backgroundColor`))
	require.Equal(t, "rgb(230, 232, 234)", ask[string](p, `getComputedStyle(document.body).color`))
	require.Equal(t, "rgb(255, 255, 255)", ask[string](p, `getComputedStyle(document.querySelector('.plate')).backgroundColor`))
	require.Equal(t, "rgb(34, 34, 34)", ask[string](p, `getComputedStyle(document.querySelector('.plate text')).fill`))
}

// forcedColours checks that text uses the reader's colors, and that figures are unchanged.
func forcedColours(t *testing.T, browser context.Context) {
	p := openPage(t, browser, report.PlainDocument().HTML())
	p.media("forced-colors", "active")
	require.Equal(t, "none", ask[string](p, `getComputedStyle(document.querySelector('.plate')).forcedColorAdjust`))
	require.Equal(t, ask[string](p, `getComputedStyle(document.querySelector('main')).color`), ask[string](p, `getComputedStyle(document.querySelector('.bad')).color`))
}

// keyboard tabs through the page. The skip link comes first and leads to the report, followed by the scrolling regions.
func keyboard(t *testing.T, browser context.Context) {
	p := openPage(t, browser, report.PlainDocument().HTML())
	var stops []string
	for range 9 {
		p.do(chromedp.KeyEvent(kb.Tab))
		stops = append(stops, ask[string](p, `document.activeElement.getAttribute('href') || document.activeElement.getAttribute('aria-label')`))
		require.True(t, ask[bool](p, `(b => b.left >= 0 && b.width > 0)(document.activeElement.getBoundingClientRect())`), "%v is not to be seen", stops)
	}
	require.Equal(t, []string{"#main", "#s-measures", "#s-figures", "#s-figures-2", "What was measured", "Figure 1", "Figure 2", "Figure 3", "Figures: text"}, stops)
}

func hostileStays(t *testing.T, browser context.Context) {
	p := openPage(t, browser, report.HostileDocument().HTML())
	require.Equal(t, 0, ask[int](p, `document.scripts.length`))
	require.Equal(t, 1, ask[int](p, `document.querySelectorAll('main').length`))
	require.Equal(t, ask[string](p, `document.querySelector('h1').textContent`), ask[string](p, `document.querySelector('h2').textContent`))
	require.Contains(t, ask[string](p, `document.querySelector('h1').textContent`), "<img src=x onerror=alert(2)>")
	require.Equal(t, "block", ask[string](p, `getComputedStyle(document.body).display`))
	require.Equal(t, []string{}, ask[[]string](p, `[...document.querySelectorAll('figure svg *')].filter(e => e.namespaceURI !== 'http://www.w3.org/2000/svg').map(e => e.tagName)`))
}

// stylesApart checks that two figures with style rules for the same class each keep their own rules.
func stylesApart(t *testing.T, browser context.Context) {
	drawing := func(colour string) report.Figure {
		return report.Figure{Name: colour, SVG: []byte(`<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><style>.a{fill:` + colour + `} svg .b, p{fill:blue;color:` + colour + `}</style><rect class="a" width="9" height="9"/></svg>`)}
	}
	d := report.Document{Sections: []report.Section{{Text: []string{"words"}, Figures: []report.Figure{drawing("rgb(1, 2, 3)"), drawing("rgb(4, 5, 6)")}}}}
	p := openPage(t, browser, d.HTML())
	require.Equal(t, []string{"rgb(1, 2, 3)", "rgb(4, 5, 6)"}, ask[[]string](p, `[...document.querySelectorAll('.a')].map(e => getComputedStyle(e).fill)`))
	require.Equal(t, "rgb(27, 31, 36)", ask[string](p, `getComputedStyle(document.querySelector('p')).color`))
}

// TestBrowserAxe runs axe-core's accessibility checks for WCAG 2.2, levels A and AA, and its best practices.
// LIGHTCONE_AXE is the path of axe.min.js (npm install axe-core).
func TestBrowserAxe(t *testing.T) {
	file := os.Getenv("LIGHTCONE_AXE")
	if file == "" {
		t.Skip("LIGHTCONE_AXE is not set, want the path of axe.min.js of the npm package axe-core: make browser")
	}
	axe, err := os.ReadFile(file)
	require.NoError(t, err)
	browser := openBrowser(t)
	const look = `(async () => {
		const found = await axe.run(document, {runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]});
		return found.passes.length + " passed\n" + found.violations.map(v => v.id + ": " + v.help + ": " + v.nodes.map(n => n.html).join(" ")).join("\n");
	})()`
	for _, scheme := range []string{"light", "dark"} {
		for _, width := range []int64{1280, 360} {
			t.Run(fmt.Sprint(scheme, " ", width), func(t *testing.T) {
				p := openPage(t, browser, report.PlainDocument().HTML())
				p.media("prefers-color-scheme", scheme)
				p.do(chromedp.EmulateViewport(width, 800))
				ask[any](p, string(axe)+";0")
				require.Regexp(t, `^[1-9]\d* passed\n$`, ask[string](p, look, chromedp.EvalAwaitPromise))

				// Plant two problems that axe must find: an image without alternative text, and text as light as its
				// background.
				ask[bool](p, `(document.querySelector('svg').removeAttribute('aria-labelledby'), document.querySelector('svg title').remove(), document.querySelector('.lead').style.color = 'var(--line)', true)`)
				found := ask[string](p, look, chromedp.EvalAwaitPromise)
				require.Contains(t, found, "svg-img-alt")
				require.Contains(t, found, "color-contrast")
			})
		}
	}
}

func TestBrowserShowsAWholeTableBesideAWideFigure(t *testing.T) {
	const wide = `<svg xmlns="http://www.w3.org/2000/svg" width="2000" height="300" viewBox="0 0 2000 300"></svg>`
	table := &report.Grid{Rows: [][]report.Cell{nil}}
	for range 4 {
		table.Columns = append(table.Columns, report.Column{Name: "value", Numeric: true})
		table.Rows[0] = append(table.Rows[0], report.Cell{Text: "1234567890123456"})
	}
	d := report.Document{Title: "Run", Sections: []report.Section{
		{Beside: true, Table: table, Figures: []report.Figure{{Name: "trace", SVG: []byte(wide)}}},
	}}
	p := openPage(t, openBrowser(t), d.HTML())
	const overflow = `['.beside .scroll', 'html'].map(s => document.querySelector(s)).map(e => e.scrollWidth - e.clientWidth)`
	require.Equal(t, []int{0, 0}, ask[[]int](p, overflow))
}
