package raftlogs

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/draw/svg"
	"lightcone/sim"
)

const style svg.Markup = `.lightcone .logs text{font:14px sans-serif;fill:#222}
.lightcone .logs .term,.lightcone .logs .index{text-anchor:middle}
.lightcone .logs .index,.lightcone .logs .key{font-size:12px;fill:#555}
.lightcone .logs .elected{font-weight:bold}
.lightcone .logs .entry{stroke:#222}
.lightcone .logs .losable{stroke:#b91c1c;stroke-width:2.5;stroke-dasharray:5 3}
.lightcone .logs .doomed{stroke:#b91c1c;stroke-width:1.5}
.lightcone .logs .undecided{stroke:#222;stroke-width:2.5;stroke-dasharray:2 3}
`

// termColors are pale enough for dark text. They repeat, since each entry also shows its term.
var termColors = []string{"#d5ecd4", "#fdf3c4", "#cfe2f7", "#e6d8f0", "#fbdfc5", "#c9efeb", "#e4e4e4", "#f7d6e6"}

// Lengths, in pixels.
const (
	margin    = 12.0
	rowHeight = 40.0
	boxHeight = 28.0
	boxGap    = 5.0 // keeps the outlines of neighbors apart
	character = 8.0 // a generous mean width
	baseline  = 19.0
)

// drawing is the picture of one cluster.
type drawing struct {
	*Question
	withAnswer bool
	body       svg.Writer
	left       float64 // of the first entries
	pitch      float64 // from one entry to the next
	fates      map[Fate]bool
}

// SVG draws the logs as figure 7 of the Raft paper does. With the answer, it adds the votes, and marks the entries that can be
// lost. Without it, the file has no trace of the answer.
func (q *Question) SVG(withAnswer bool) []byte {
	d := &drawing{Question: q, withAnswer: withAnswer, fates: map[Fate]bool{}}
	digits := float64(len(strconv.Itoa(slices.Max(q.Terms))))
	d.left = margin + (10+digits)*character
	d.pitch = max(34, (digits+2)*character)

	longest := 1
	for _, log := range q.Logs {
		longest = max(longest, len(log))
	}
	d.body.Text("key", margin, margin+baseline/2, "log index")
	for i := range longest {
		d.body.Text("index", d.middle(i), margin+baseline/2, strconv.Itoa(i+1))
	}
	right := d.left + float64(longest)*d.pitch + margin
	width := max(right, 320) // the key needs that much
	y := margin + baseline
	for server := range sim.NodeID(len(q.Logs)) {
		d.drawLog(server, y)
		if withAnswer || q.isStopped(server) { // a stop is part of the question
			width = max(width, d.drawVotes(server, right, y))
		}
		y += rowHeight
	}
	height := d.drawKey(y)

	id, description := "logs-question", q.description()
	if withAnswer {
		id = "logs"
		description += " " + strings.Join(q.Sentences(), " ")
	}
	var w svg.Writer
	w.Begin(id, width, height, "The logs of a Raft cluster", description, style)
	w.Put(`<rect fill="#fff" width="%v" height="%v"/>`, width, height)
	w.Put(`<g class="logs">`)
	w.Append(&d.body)
	w.Put("</g></svg>")
	return w.Bytes()
}

func (q *Question) description() string {
	var sentences []string
	for server, log := range q.Logs {
		sentences = append(sentences, fmt.Sprintf("%v is in term %d, and its log is %v.", sim.NodeID(server), q.Terms[server], log))
		if q.isStopped(sim.NodeID(server)) {
			sentences = append(sentences, "It has stopped.")
		}
	}
	return strings.Join(sentences, " ")
}

// middle returns the center of the i-th entry of a log.
func (d *drawing) middle(i int) float64 { return d.left + float64(i)*d.pitch + (d.pitch-boxGap)/2 }

func (d *drawing) drawLog(server sim.NodeID, y float64) {
	d.body.Text("server", margin, y+baseline, fmt.Sprintf("%v, term %d", server, d.Terms[server]))
	terms := slices.Sorted(maps.Keys(d.firstHolders()))
	electable := d.Electable()
	log := d.Logs[server]
	for i, term := range log {
		fate := Safe
		if d.withAnswer && len(electable) > 0 {
			fate = d.fate(log[:i+1], electable)
			d.fates[fate] = true
		}
		color := termColors[slices.Index(terms, term)%len(termColors)]
		d.drawBox(fate, d.left+float64(i)*d.pitch, y, d.pitch-boxGap, boxHeight, color)
		d.body.Text("term", d.middle(i), y+baseline, strconv.Itoa(term))
	}
}

func (d *drawing) drawBox(fate Fate, x, y, width, height float64, color string) {
	class := "entry"
	switch fate {
	case Losable, LosableLater, Outvoted:
		class = "losable"
	case Doomed:
		class = "doomed"
	case Undecided:
		class = "undecided"
	}
	d.body.Put(`<rect class="%v" x="%v" y="%v" width="%v" height="%v" fill="%v"/>`, class, x, y, width, height, color)
	if fate == Doomed {
		d.body.Put(`<path class="doomed" opacity="0.6" d="M%v %vL%v %v"/>`, x, y+height, x+width, y)
	}
}

// drawVotes writes the answer for a server, and returns the width that the picture needs for it.
func (d *drawing) drawVotes(server sim.NodeID, x, y float64) float64 {
	class, text := "server", "cannot be elected: only "+d.votes(server)
	if d.isStopped(server) {
		text = "stopped"
	}
	if d.EarliestTerm(server) > 0 {
		class, text = "elected", "can be elected by "+d.votes(server)
	}
	d.body.Text(class, x, y+baseline, text)
	return x + float64(len(text))*character + margin
}

// drawKey explains the boxes, and returns the height of the picture.
func (d *drawing) drawKey(y float64) float64 {
	const line, box = 22.0, 14.0
	d.body.Text("key", margin, y+box, "Each box is an entry, with its term.")
	y += line
	add := func(fate Fate, text string) {
		d.drawBox(fate, margin, y+2, box, box, "none")
		d.body.Text("key", margin+box+character, y+box, text)
		y += line
	}
	if d.fates[Safe] {
		add(Safe, "safe")
	}
	if d.fates[Losable] || d.fates[LosableLater] || d.fates[Outvoted] {
		add(Losable, "can still be lost")
	}
	if d.fates[Doomed] {
		add(Doomed, "can never be committed")
	}
	if d.fates[Undecided] {
		add(Undecided, "undecided")
	}
	return y + margin
}
