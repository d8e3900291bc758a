package check

import (
	"io"
	"math"
	"strings"
	"unicode/utf8"

	"lightcone/internal/draw/svg"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// svgStyle matches the space-time diagrams of sim/trace. It uses the Okabe and Ito (2008) palette, and no symbols
// differ by color alone.
const svgStyle = `.lightcone text{font-family:system-ui,-apple-system,"Segoe UI",Helvetica,Arial,sans-serif;font-size:11px;fill:#222}
.lightcone .title{font-size:14px;font-weight:600}.lightcone .name{font-size:12px;font-weight:600}.lightcone .axis{fill:#555;font-size:10px}
.lightcone .mid{text-anchor:middle}.lightcone .end{text-anchor:end}.lightcone path{fill:none}.lightcone .paper{fill:#fff}
.lightcone .grid{stroke:#e4e4e4}.lightcone .lane{stroke:#777;stroke-width:1.3}
.lightcone .write{fill:#fff;stroke:#0072b2;stroke-width:2}.lightcone .read{fill:#fdf1d6;stroke:#9a6a00;stroke-width:1.4}
.lightcone .open{stroke:#0072b2;stroke-width:2;stroke-dasharray:2 3}
`

const (
	svgLeft = 70.0  // the least x of the first instant
	svgStep = 120.0 // the least distance between instants
	svgLane = 44.0  // distance between lanes
	svgBar  = 22.0  // height of an operation
	svgFont = 6.2   // approximate width of a character
	svgBold = 9.0   // upper bound on the average width of a heading character

	svgLabel = 120 // the most characters for which a bar is widened
)

// WriteSVG draws one lane per client and a bar from invocation to response for each operation. Writes have a thick
// border, and an operation without a response is open on the right. Instants are evenly spaced, unless a label needs
// more room.
func (w *Witness) WriteSVG(out io.Writer) error {
	d := &drawing{w: w, times: moments(w.Ops)}
	d.lanes()
	d.begin()
	d.grid()
	for i := range w.Ops {
		d.bar(i)
	}
	d.Put("</svg>")
	_, err := out.Write(d.Bytes())
	return err
}

// drawing is an SVG in progress.
type drawing struct {
	svg.Writer
	w       *Witness
	times   instants
	clients []int // the client of each lane
	lane    []int // the lane of each operation
	heading []string
	left    float64   // x of the start of the lanes
	xs      []float64 // of each instant
	top     float64
	width   float64
}

// lanes gives each client a lane, plus extra lanes where its operations overlap.
func (d *drawing) lanes() {
	var until []sim.Time
	for i := range d.w.Ops {
		o := &d.w.Ops[i]
		lane := -1
		for l, c := range d.clients {
			if c == o.Client && until[l] <= o.Invoke {
				lane = l
				break
			}
		}
		if lane < 0 {
			lane = len(d.clients)
			d.clients, until = append(d.clients, o.Client), append(until, 0)
		}
		d.lane, until[lane] = append(d.lane, lane), o.Return
	}
	d.left = svgLeft
	for _, c := range d.clients {
		const perLetter, margins = 8, 20
		d.left = max(d.left, float64(len(d.w.client(c))*perLetter+margins))
	}
	d.space()
	if len(d.w.Story) > 0 {
		d.heading = prose.Wrap(brief(d.w.Story[0]), "", prose.AtMost(int((d.width-32)/svgBold)))
	}
	d.top = 40 + float64(18*float64(len(d.heading)))
}

// space places the instants, and sets the width, so that each bar has room for its label.
func (d *drawing) space() {
	d.width = 480
	d.xs = make([]float64, len(d.times))
	next := d.left + 0.3*svgStep
	for k, t := range d.times {
		d.xs[k] = max(d.xs[k], next)
		next = d.xs[k] + svgStep
		d.width = max(d.width, d.xs[k]+0.7*svgStep+60)
		for i := range d.w.Ops {
			o := &d.w.Ops[i]
			if o.Invoke != t {
				continue
			}
			end := d.xs[k] + d.labelWidth(i)
			d.width = max(d.width, end+32)
			if o.Return != sim.Never && o.Return > t {
				returned := d.times.rank(o.Return)
				d.xs[returned] = max(d.xs[returned], end)
			}
		}
	}
}

// labelWidth returns the width of a bar that has room for the label of an operation.
func (d *drawing) labelWidth(i int) float64 {
	const margins = 10
	letters := min(utf8.RuneCountInString(d.w.Label(i)), svgLabel)
	return math.Ceil(float64(float64(letters)*svgFont)) + margins
}

func (d *drawing) begin() {
	height := d.y(len(d.clients)) + 16
	d.Begin("check", d.width, height, strings.Join(d.heading, " "), strings.Join(d.w.Story, ". "), svgStyle)
	d.Put(`<rect class="paper" width="%v" height="%v"/>`, d.width, height)
	for i, line := range d.heading {
		d.Text("title", 16, 26+float64(18*float64(i)), line)
	}
}

func (d *drawing) y(lane int) float64 { return d.top + float64(float64(lane)*svgLane) }

func (d *drawing) x(t sim.Time) float64 { return d.xs[d.times.rank(t)] }

// grid draws the time grid and the lanes.
func (d *drawing) grid() {
	bottom := d.y(len(d.clients)) - 8
	for _, t := range d.times {
		d.line("grid", d.x(t), d.top-14, d.x(t), bottom)
		d.Text("axis mid", d.x(t), bottom+14, t.String())
	}
	for lane, c := range d.clients {
		y := d.y(lane) + svgBar/2
		d.line("lane", d.left, y, d.width-16, y)
		d.Text("name end", d.left-12, y+4, d.w.client(c))
	}
}

// bar draws an operation.
func (d *drawing) bar(i int) {
	o := &d.w.Ops[i]
	x, y := d.x(o.Invoke), d.y(d.lane[i])
	end := d.width - 16
	if o.Return != sim.Never {
		end = max(d.x(o.Return), x+8)
	}
	class := "read"
	if o.Op.Kind.Writes() {
		class = "write"
	}
	d.Put("<g><title>%v</title>", d.w.sentence(i))
	d.Put(`<rect class="%v" x="%v" y="%v" width="%v" height="%v" rx="3"/>`, class, x, y, end-x, svgBar)
	if o.Return == sim.Never {
		d.Put(`<rect class="paper" x="%v" y="%v" width="16" height="%v"/>`, end-14, y-2, svgBar+4)
		d.line("open", end-14, y, end, y)
		d.line("open", end-14, y+svgBar, end, y+svgBar)
	}
	label := []rune(d.w.Label(i))
	if room := int((end - x - 8) / svgFont); len(label) > room && room > 1 {
		label = append(label[:room-1], '…')
	}
	d.Text("label", x+5, y+15, string(label))
	d.Put("</g>")
}

func (d *drawing) line(class string, x0, y0, x1, y1 float64) {
	d.Put(`<path class="%v" d="M%v %vL%v %v"/>`, class, x0, y0, x1, y1)
}
