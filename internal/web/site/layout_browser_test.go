//go:build browser

package site_test

import (
	_ "embed"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

//go:embed testdata/layout.js
var measureLayout string

// minDiagramShare applies to a laptop's window of 1366 × 768.
const minDiagramShare = 0.6

// layout is what a reader sees of a step without scrolling.
type layout struct {
	PictureShare float64  // of the window's height
	CutOff       []string // elements that are covered, or partly outside the window
	Missing      []string // what the text mentions and the step does not show
	Extra        []string // further texts, and actions that the text does not mention
}

func (r reader) layout() layout {
	r.drawn()
	var l layout
	require.NoError(r, r.page.Evaluate(strings.TrimSuffix(strings.TrimSpace(measureLayout), ";"), &l))
	return l
}

// checkLayout checks a step that has just been opened.
func (r reader) checkLayout() {
	l := r.layout()
	assert.Empty(r, l.Missing, "missing")
	assert.Empty(r, l.Extra, "extra")
	onLaptop := ask[int](r.tab, `innerWidth`) > 390
	if onLaptop {
		r.Logf("the pictures have %.1f %% of the height", 100*l.PictureShare)
		assert.GreaterOrEqual(r, l.PictureShare, minDiagramShare)
	}
	showsServices := ask[bool](r.tab, `$('system').checkVisibility()`) // their plots scroll on a phone, to stay readable
	if onLaptop || !showsServices {
		assert.Empty(r, l.CutOff, "cut off")
	}
}

func (s served) plantedLayouts(t *testing.T) {
	r := reader{s.open(t, "#tour=raft-replication&step=3")}
	r.resize(1366, 768)
	r.checkLayout()
	with := func(id, style string) layout {
		const setStyle = `$(%q).style.cssText = %q, true`
		ask[bool](r.tab, setStyle, id, style)
		defer ask[bool](r.tab, setStyle, id, "")
		return r.layout()
	}
	assert.Less(t, with("tour", "height: 300px").PictureShare, minDiagramShare)
	assert.Contains(t, with("controls", "height: 400px").CutOff, "log")
	assert.Equal(t, []string{"lanes"}, with("stage-0", "max-height: 250px").CutOff)
	assert.Equal(t, []string{"#log"}, with("log", "display: none").Missing)
	assert.Equal(t, []string{"#write"}, with("write", "display: none").Missing)
	assert.Equal(t, []string{"narration"}, with("narration", "display: block").Extra)
}

func (s served) cover(t *testing.T) {
	const frame = `$('cover').querySelector('iframe')`
	r := reader{s.open(t, "#start")}
	r.await(frame + `.contentWindow.lightcone?.arrows() > 0`)
	for _, screen := range [][2]int64{{390, 844}, {1366, 768}} {
		r.resize(screen[0], screen[1])
		r.screenshot(fmt.Sprint("start-", screen[0]))
		require.True(t, ask[bool](r.tab, `$('topics').querySelector('a').getBoundingClientRect().bottom < innerHeight`), "a question fits below the run")
	}
	says := r.text("cover-says")
	require.Contains(t, says, "n0 still believes it is leader")
	r.press("#cover div")
	r.await(`document.body.dataset.digest`)
	require.Equal(t, says, r.text("narration"))
}
