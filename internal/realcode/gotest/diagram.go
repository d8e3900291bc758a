package gotest

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"lightcone/internal/draw/svg"
	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/host/kernel"
	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// This file draws a schedule. Time runs downward, and each goroutine that is involved has a lane.

// The layout, in pixels and in characters of a 12 px monospace font.
const (
	margin      = 16
	timeWidth   = 84
	laneWidth   = 372
	laneChars   = 47
	rowHeight   = 38
	lineHeight  = 18
	charWidth   = 7.3
	screenWidth = 1380 // a wider diagram is scaled down
)

// The number of steps that a diagram shows around each that matters, and before the failure.
const (
	stepsAround = 3
	lastSteps   = 6
	maxLanes    = 5
)

// row is a step of a goroutine in a diagram.
type row struct {
	event   int // the index in the trace
	lane    int
	title   string
	source  string
	class   string // of its style
	leftOut bool   // steps before it are not shown
}

type diagram struct {
	*explanation
	cast    *cast
	lanes   []uint64
	rows    []row
	race    []access            // if the failure is a data race
	locks   []uintptr           // in the order in which they are mentioned
	sources map[string][]string // the lines of each file
	body    svg.Writer
}

// diagram returns the explanation as SVG.
func (x *explanation) diagram(test string, c *cast, goroot string) string {
	d := &diagram{explanation: x, cast: c, sources: map[string][]string{}}
	if cycle := lockCycle(x.trace.LockWaits); cycle != nil && x.symptom == hangSymptom {
		return d.drawCycle(test, cycle)
	}
	if x.symptom == raceSymptom {
		d.race = accessesOf(x.message, x.in.job.Module, goroot)
	}
	// A race is reported only when the test ends, so the last steps say nothing about it.
	if d.race == nil || len(d.holds) > 0 {
		d.chooseLanes()
		d.chooseRows()
	}
	return d.draw(test)
}

// chooseLanes takes the goroutines that the explanation names, those that ended the run, and the one that ran last.
func (d *diagram) chooseLanes() {
	d.lanes = slices.Clone(d.cast.tasks)
	add := func(task uint64) {
		if _, traced := d.trace.Goroutines[task]; traced && len(d.lanes) < maxLanes && !slices.Contains(d.lanes, task) {
			d.lanes = append(d.lanes, task)
		}
	}
	if d.ended {
		for _, g := range d.in.Goroutines {
			add(g.Task)
			if d.in.Ending.Kind == host.Panic { // the others are bystanders
				break
			}
		}
	}
	// Without a decision to point at, the goroutines that ran last are the best guess.
	wanted := max(len(d.lanes), 1)
	if len(d.holds) == 0 {
		wanted = max(wanted, 3)
	}
	first := d.symptom != hangSymptom
	for _, e := range slices.Backward(d.trace.Events) {
		if e.Site != 0 && e.Kind == kernel.Passes && (first || len(d.lanes) < wanted) {
			add(e.At.Task)
			first = false
		}
	}
}

// chooseRows takes the steps that matter, their neighbors in each lane, and the last steps.
func (d *diagram) chooseRows() {
	var all []row
	for i, e := range d.trace.Events {
		if r, ok := d.rowOf(i, e); ok {
			all = append(all, r)
		}
	}
	keep := make([]bool, len(all))
	keepInLane := func(from, direction, count int) {
		for i := from; i >= 0 && i < len(all) && count > 0; i += direction {
			if all[i].lane == all[from].lane {
				keep[i] = true
				count--
			}
		}
	}
	ended := map[int]bool{}
	for i, r := range slices.Backward(all) {
		if r.class != "" {
			keepInLane(i, -1, stepsAround+1)
			keepInLane(i, +1, stepsAround+1)
		}
		if !ended[r.lane] && (d.symptom == hangSymptom || i == len(all)-1 || len(d.holds) == 0) {
			keepInLane(i, -1, lastSteps)
		}
		ended[r.lane] = true
	}
	for i, r := range all {
		if keep[i] {
			r.leftOut = i > 0 && !keep[i-1]
			d.rows = append(d.rows, r)
		}
	}
}

// rowOf returns the row for an event, unless the event is not worth one.
func (d *diagram) rowOf(i int, e guest.Event) (r row, ok bool) {
	r = row{event: i, lane: slices.Index(d.lanes, e.At.Task)}
	site := d.trace.Sites[e.Site]
	r.source = d.source(site.Frame)
	r.title = operation(site)
	for _, h := range d.holds {
		switch i {
		case h.start:
			r.class = "held"
			r.title = "delayed " + d.where(h)
		case h.end:
			r.class = "resumed"
			r.title = "continues"
			if e.Site != 0 {
				r.title += " at " + place(site.Frame)
			}
		case h.crucial:
			r.class = "crucial"
			r.title = "runs " + d.step(i)
		}
	}
	switch {
	case r.lane < 0:
		return r, false
	case r.class != "":
	case e.Kind == kernel.Exits:
		r.title = "ends"
		r.source = ""
	case e.Site == 0:
		return r, false
	case e.Kind == kernel.Blocks:
		r.title = "blocks at " + r.title
	case e.Kind != kernel.Passes || site.After || d.repeats(i):
		return r, false
	}
	return r, true
}

// repeats reports whether the next event of a goroutine is in the same operation, which then gets only that row.
func (d *diagram) repeats(i int) bool {
	next, ok := nextOf(d.trace, i)
	return ok && next.Site == d.trace.Events[i].Site && (next.Kind == kernel.Blocks || next.Kind == kernel.Passes)
}

// source returns a line of the program, or "" if it cannot be read.
func (d *diagram) source(f guest.Frame) string {
	lines, ok := d.sources[f.File]
	if !ok {
		text, _ := os.ReadFile(f.File)
		lines = strings.Split(string(text), "\n")
		d.sources[f.File] = lines
	}
	if f.Line < 1 || f.Line > len(lines) {
		return ""
	}
	return strings.Join(strings.Fields(lines[f.Line-1]), " ")
}

const diagramStyle = `<style>
text { font: 12px ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace; fill: #1f2328; white-space: pre }
.title { font-weight: bold } .quiet { fill: #59636e } .failure { fill: #b42318; font-weight: bold }
.lane { stroke: #c8ced4; stroke-width: 2 } .wait { stroke: #b54708; stroke-width: 5; stroke-dasharray: 3 3 }
.gap { stroke: #c8ced4; stroke-dasharray: 2 5 } .dot { fill: #59636e }
.held, .resumed { fill: #fef0c7; stroke: #b54708 } .crucial { fill: #dbeafe; stroke: #175cd3 }
.racing { fill: #fee4e2; stroke: #b42318 }
</style>`

func (d *diagram) text(x, y int, class, text string, most int) {
	d.body.Put(`<text x="%d" y="%d" class="%s">%s</text>`, x, y, class, spell.Shorten(text, most, "..."))
}

func (d *diagram) line(x1, y1, x2, y2 int, class string) {
	d.body.Put(`<line x1="%d" y1="%d" x2="%d" y2="%d" class="%s"/>`, x1, y1, x2, y2, class)
}

func laneX(lane int) int { return margin + timeWidth + lane*laneWidth }

func (d *diagram) draw(test string) string {
	width := laneX(max(len(d.lanes), 2)) + margin
	chars := charsIn(width)
	y := margin + lineHeight
	d.text(margin, y, "title", fmt.Sprintf("%s, seed %d", test, d.in.job.Seed), chars)
	for _, h := range d.holds {
		y = d.paragraph(y, "", d.sentence(h, d.cast), chars)
	}
	if len(d.lanes) > 0 {
		y += 2 * lineHeight
		for lane, task := range d.lanes {
			name, started, _ := strings.Cut(origin(d.trace.Goroutines[task]), ", ")
			d.text(laneX(lane)-4, y, "title", d.cast.letter(task)+": "+name, laneChars)
			d.text(laneX(lane)-4, y+lineHeight-3, "quiet", started, laneChars)
		}
		y = d.drawRows(y+lineHeight+8, width) + lineHeight/2
	}
	if d.race != nil {
		y = d.drawRace(y) + lineHeight/2
	}
	for _, w := range d.trace.LockWaits {
		if slices.Contains(d.lanes, w.Task) && len(w.Holders) > 0 {
			y = d.paragraph(y, "", d.waitSentence(w), chars)
		}
	}
	return d.finish(test, y, width)
}

// charsIn returns the length of a line of text in a diagram of the given width.
func charsIn(width int) int { return int(float64(width-2*margin) / charWidth) }

// paragraph writes a text below the line at y, and returns the position of its last line.
func (d *diagram) paragraph(y int, class, text string, chars int) int {
	for _, line := range prose.Wrap(text, "  ", prose.AtMost(chars)) {
		y += lineHeight
		d.text(margin, y, class, line, chars)
	}
	return y
}

// finish writes the failure below the line at y, and returns the whole SVG.
func (d *diagram) finish(test string, y, width int) string {
	chars := charsIn(width)
	message, _, _ := strings.Cut(d.message, "\n")
	height := d.paragraph(y, "failure", spell.Shorten(message, 4*chars, "..."), chars) + margin
	shownWidth := min(width, screenWidth)
	shownHeight := height * shownWidth / width
	var whole svg.Writer
	whole.Put(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %d %d" role="img">`, shownWidth, shownHeight, width, height)
	whole.Put("<title>The schedule with which %s fails</title>", test)
	whole.Put(diagramStyle)
	whole.Put(`<rect width="100%%" height="100%%" fill="white"/>`)
	whole.Append(&d.body)
	whole.Put("</svg>")
	return string(whole.Bytes())
}

// drawRows draws the lanes from top on, and returns where they end.
func (d *diagram) drawRows(top, width int) (bottom int) {
	const gap = 12
	tops := map[int]int{} // of each row, by event
	bottom = top + gap/2
	for _, r := range d.rows {
		if r.leftOut {
			d.line(margin, bottom+gap/2, width-margin, bottom+gap/2, "gap")
			bottom += gap
		}
		tops[r.event] = bottom
		bottom += rowHeight
	}
	for lane := range d.lanes {
		d.line(laneX(lane), top, laneX(lane), bottom, "lane")
	}
	for _, h := range d.holds {
		x := laneX(slices.Index(d.lanes, h.At.Task))
		until, continues := tops[h.end]
		if !continues {
			until = bottom - rowHeight/2
		}
		d.line(x, tops[h.start]+rowHeight/2, x, until+rowHeight/2, "wait")
	}
	var last sim.Time = -1
	for _, r := range d.rows {
		y := tops[r.event]
		if at := search.Briefly(d.trace.Events[r.event].Time); at != last {
			d.text(margin, y+22, "quiet", at.String(), 10)
			last = at
		}
		d.drawRow(r, y)
	}
	return bottom
}

func (d *diagram) drawRow(r row, y int) {
	x := laneX(r.lane)
	if r.class != "" {
		d.body.Put(`<rect x="%d" y="%d" width="%d" height="%d" rx="4" class="%s"/>`, x+8, y+1, laneWidth-18, rowHeight-3, r.class)
	}
	d.body.Put(`<circle cx="%d" cy="%d" r="4" class="dot"/>`, x, y+rowHeight/2)
	d.text(x+13, y+15, "", r.title, laneChars)
	d.text(x+13, y+30, "quiet", r.source, laneChars)
}
