//go:build browser

package report_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/report"
)

func blankFigure(width int) []report.Figure {
	const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="300" viewBox="0 0 %[1]d 300"></svg>`
	return []report.Figure{{Name: "blank", SVG: fmt.Appendf(nil, svg, width)}}
}

func TestBrowserFitsAComparisonOnAPhone(t *testing.T) {
	table := &report.Grid{
		Columns: []report.Column{{Name: "mean (95 % CI)"}, {Name: "primary-backup"}, {Name: "quorum"}, {Name: "raft"}},
		Rows: [][]report.Cell{
			{{Text: "availability by time"}, {Text: "5.48 ms (5.38..5.62)"}, {Text: "5.29 ms (5.22..5.37)"}, {Text: "99.67 % (99.62..99.71)"}},
		},
	}
	const plotWidth = 529 // 14 cm
	d := report.Document{Title: "Stores", Sections: []report.Section{{Beside: true, Table: table, Figures: blankFigure(plotWidth)}}}
	p := openPage(t, openBrowser(t), d.HTML())
	p.do(chromedp.EmulateViewport(390, 740))
	const overflow = `['.scroll', '.plate', 'html'].map(s => document.querySelector(s)).map(e => e.scrollWidth - e.clientWidth)`
	require.Equal(t, []int{0, 0, 0}, ask[[]int](p, overflow))
	tops := ask[[]float64](p, `['figure', 'table'].map(s => document.querySelector(s).getBoundingClientRect().top)`)
	require.Less(t, tops[0], tops[1], "the picture comes first")
}

func TestBrowserFitsADiagramIntoItsFrame(t *testing.T) {
	const diagramWidth = 1400 // of a long run
	d := report.Document{Title: "Run", Sections: []report.Section{{Figures: blankFigure(diagramWidth)}}}
	p := openPage(t, openBrowser(t), d.HTML())
	p.do(chromedp.EmulateViewport(1366, 768))
	require.Zero(t, ask[int](p, `(e => e.scrollWidth - e.clientWidth)(document.querySelector('.plate'))`))
}
