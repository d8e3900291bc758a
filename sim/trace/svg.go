package trace

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"lightcone/internal/draw/svg"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

const (
	svgLimit  = 2000 // events drawn by default
	maxLabels = 40   // in view, unless the diagram is full
	minWidth  = 320
	maxWidth  = 20000
)

// svgStyle names colors as the viewer's style sheet does. No two symbols differ only in color.
const svgStyle = `
text{font-family:system-ui,-apple-system,"Segoe UI",Helvetica,Arial,sans-serif;font-size:11px;fill:var(--ink)}
.title{font-size:16px;font-weight:600}.sub{fill:var(--muted)}.name{font-size:12px;font-weight:600}.axis{fill:var(--muted);font-size:10px}
.mid{text-anchor:middle}.end{text-anchor:end}.label{paint-order:stroke;stroke:var(--bg);stroke-width:3px;stroke-linejoin:round}
path,line{fill:none}
.grid{stroke:var(--grid);stroke-width:1}.lane{stroke:var(--lane);stroke-width:1.3}.dots{stroke:var(--ink);stroke-width:2;stroke-dasharray:1.5 4;stroke-linecap:round}
.down{fill:url(#lightcone-hatch);stroke:var(--crash);stroke-width:.8}.hatch{fill:var(--crash);fill-opacity:.5}
.band{fill:var(--cut);fill-opacity:.1;stroke:var(--cut-line);stroke-width:1;stroke-dasharray:5 3}.apart{fill:var(--cut);fill-opacity:.24}.cuttext{fill:var(--cut-line)}
.msg{stroke:var(--message);stroke-width:1.1}.head{fill:var(--message)}
.routine{fill:var(--routine);stroke:var(--lane);rx:4px}.onroutine{stroke:var(--routine)}.lossy{fill:var(--lost-band);stroke:var(--lost);rx:4px}.onlossy{stroke:var(--lost-band)}
.lost{stroke:var(--lost);stroke-width:1.2}.cross{stroke:var(--lost);stroke-width:2.2;stroke-linecap:round}.losttext{fill:var(--lost)}
.dup{stroke:var(--message);stroke-width:1.1;stroke-dasharray:5 3}.alt{stroke:var(--altered);stroke-width:1.5}.althead{fill:var(--altered)}
.paper{fill:var(--bg)}.dash{stroke-dasharray:5 3}
.open{stroke:var(--message);stroke-width:1.1;stroke-dasharray:2 3}
.clock{fill:var(--bg);stroke:var(--ink);stroke-width:1.2}.hand{stroke:var(--ink);stroke-width:1.2;stroke-linecap:round}
.hook{stroke:var(--muted);stroke-width:1}.far{stroke:var(--muted);stroke-width:1;stroke-dasharray:1 5}.hookhead{fill:var(--muted)}.timertext{fill:var(--muted)}
.start,.write,.disk,.note{fill:var(--bg);stroke:var(--ink);stroke-width:1.2}.recv,.fire,.sent,.rise{fill:var(--ink)}.notetext{font-style:italic}
.burst{stroke:var(--crash);stroke-width:2.6;stroke-linecap:round}.faulttext{fill:var(--crash)}
.bar{stroke:var(--ink);stroke-width:2.4}.stair{stroke:var(--ink);stroke-width:1.8}.custom{fill:var(--crash)}
.role0{stroke:var(--role-1);stroke-width:6}.role1{stroke:var(--role-2);stroke-width:6}.role2{stroke:var(--role-3);stroke-width:6}.role3{stroke:var(--role-4);stroke-width:6}
.leads{stroke:var(--leads);stroke-width:10}.leadtext{fill:var(--leads)}
.glow{stroke:var(--mark);stroke-width:9;stroke-linecap:round}.ring{fill:var(--mark);fill-opacity:.55;stroke:var(--ink);stroke-width:1.2}.badge{fill:var(--ink)}.badgetext{font-size:9px;font-weight:700;fill:var(--bg);text-anchor:middle}
`

const (
	roleColors       = 6 // as in the viewer's style sheet
	commonRoleColors = 4 // those in svgStyle
)

// moreRolesStyle is added when a diagram needs the other role colors.
const moreRolesStyle = `.role4{stroke:var(--role-5);stroke-width:6}.role5{stroke:var(--role-6);stroke-width:6}`

// thinStyle is added when a diagram extends past the fully recorded span.
const thinStyle = `.wash{fill:var(--ink);fill-opacity:.06}.thin{stroke:var(--lane);stroke-width:1.3;stroke-dasharray:7 5}`

// impairedStyle is added when a diagram shows lasting faults.
const impairedStyle = `.ails{stroke:var(--crash);stroke-width:1.4}.lies{stroke:var(--altered);stroke-width:1.4}`

// colored replaces each var(--name) in a style with the first value that the viewer's style sheet gives it.
func colored(style string) string {
	sheet, _ := viewerFile("viewer.css") // embedded
	parts := strings.Split(style, "var(")
	for i, part := range parts[1:] {
		name, rest, _ := strings.Cut(part, ")")
		_, value, _ := strings.Cut(sheet, name+": ")
		value, _, _ = strings.Cut(value, ";")
		parts[i+1] = value + rest
	}
	return strings.Join(parts, "")
}

// scoped restricts style rules to lightcone's diagrams, so that they can be embedded in any page.
func scoped(style string) string {
	var b strings.Builder
	for _, rule := range strings.SplitAfter(strings.TrimSpace(style), "}") {
		selectors, body, ok := strings.Cut(strings.TrimSpace(rule), "{")
		if !ok {
			continue
		}
		for i, s := range strings.Split(selectors, ",") {
			if i > 0 {
				b.WriteString(",")
			}
			b.WriteString(".lightcone " + s)
		}
		b.WriteString("{" + body + "\n")
	}
	return b.String()
}

// writeSVG writes a space-time diagram as SVG, with lanes from top to bottom and time from left to right.
func writeSVG(w io.Writer, t *Trace, o Options) error {
	if execution := asGiven(t); isTextbook(execution, o) {
		_, err := w.Write(writeTextbook(execution, o))
		return err
	}
	p := &drawing{layout: layOut(t, o, svgLimit, !o.Full && !o.Collapse), canvas: newCanvas(), named: map[string][]point{}}
	p.measure()
	p.begin()
	p.take(0, 0, p.width, 28+mul(20, float64(len(p.heading))))
	p.take(0, p.axisY(), p.width, 8)
	p.drawGrid()
	p.drawSites()
	p.drawBands()
	p.drawJobs()
	p.drawLanes()
	p.drawBundles()
	p.drawFilters()
	p.stackFaults()
	p.drawMarks()
	p.drawWaits()
	p.drawArrows()
	p.drawHooks()
	p.drawGlyphs()
	p.drawLabels()
	p.drawAxis()
	p.drawFoot()
	p.Put("</svg>")
	_, err := w.Write(p.Bytes())
	return err
}

// drawing is a layout being drawn.
type drawing struct {
	*layout
	*canvas

	left, right float64  // the margins on each side of the time axis
	span        float64  // the width of the axis
	heading     []string // the title's lines
	top         float64  // the y position of the first lane
	gap         float64  // the distance between lanes
	width       float64
	height      float64
	foot        []footLine
	roles       looks
	filterRow   []int // the row of each hold and block above the lanes
	lettering   []pending
	written     int                // the number of labels
	named       map[string][]point // where each message type and cause of loss is labeled
}

// measure computes the diagram's dimensions.
func (p *drawing) measure() {
	longest := 0
	for _, id := range p.lanes {
		longest = max(longest, utf8.RuneCountInString(p.marginName(id)))
	}
	p.left = p.siteMargin() + min(max(30+mul(7.4, float64(longest)), 60), 240)
	p.right = 28
	p.span = p.naturalSpan()
	if p.o.Width > 0 {
		p.span = max(float64(p.o.Width)-p.left-p.right, 100)
	}
	p.width = p.left + p.span + p.right
	p.gap = p.laneGap()
	if len(p.bundles) > 0 {
		p.gap = max(p.gap, 46)
	}
	p.heading = wrap(p.title, p.width-32, 17)
	p.top = 74 + mul(20, float64(len(p.heading)-1)) + mul(15, float64(min(len(p.bands), 3))) + min(p.gap/3, 14)
	p.placeFilters()
	p.placeWaits()
	p.collectRoles()
	p.foot = p.footLines()
	p.height = p.axisY() + 40 + p.footHeight()
}

// naturalSpan returns an axis width that fits the content.
func (p *drawing) naturalSpan() float64 {
	n := float64(len(p.axis.moments))
	switch p.o.Mapping {
	case Rank, Compressed:
		return min(max(mul(30, n), 640), 12000)
	}
	if p.calm {
		faults := len(p.bands) + len(p.filters)
		for _, g := range p.glyphs {
			faults += int(one(p.event(g.event).Kind.Fault()))
		}
		widest := 1240.0
		if len(p.o.Sites) > 0 {
			widest = 1300 - p.left // the names of the sites need room too
		}
		return max(min(max(mul(18, n), 900), widest), float64(min(70*faults, 2400))) // fits a screen, unless faults need more
	}
	return min(max(mul(18, n), 720), 2400)
}

func (p *drawing) laneGap() float64 {
	switch n := len(p.lanes); {
	case n <= 3:
		return 92
	case n <= 6:
		return 78
	case n <= 12:
		return 58
	case n <= 24:
		return 42
	}
	return 30
}

func (p *drawing) laneY(row int) float64 { return p.top + mul(float64(row), p.gap) }

func (p *drawing) axisY() float64 { return p.laneY(max(len(p.lanes)-1, 0)) + max(p.gap/2, 30) }

func (p *drawing) x(place float64) float64 { return p.left + mul(place, p.span) }

func (p *drawing) at(row int, place float64) point {
	if row < 0 {
		return point{p.x(place), p.top - p.gap/3}
	}
	return point{p.x(place), p.laneY(row)}
}

// collectRoles finds the roles that are drawn.
func (p *drawing) collectRoles() {
	for _, l := range p.looks {
		if slices.ContainsFunc(p.spans, func(s span) bool { return s.state == spanRole && p.event(s.from).Role == l.Role }) {
			p.roles = append(p.roles, l)
		}
	}
}

// class returns the CSS class for a role's lane. When the colors run out, they repeat with dashes.
func (l look) class() string {
	if l.Leads {
		return "leads"
	}
	return fmt.Sprint("role", l.Shade%roleColors, [...]string{"", " dash"}[l.Shade/roleColors%2])
}

func (p *drawing) begin() {
	style := scoped(svgStyle)
	if slices.ContainsFunc(p.looks, func(l look) bool { return l.Shade >= commonRoleColors }) {
		style += scoped(moreRolesStyle)
	}
	if p.thins() {
		style += scoped(thinStyle)
	}
	if slices.ContainsFunc(p.spans, func(s span) bool { return s.state.impaired() }) {
		style += scoped(impairedStyle)
	}
	if len(p.filters) > 0 || len(p.waits) > 0 {
		style += scoped(holdStyle)
	}
	if len(p.o.Sites) > 0 {
		style += scoped(siteStyle)
	}
	if p.jobs != nil {
		style += scoped(jobStyle)
	}
	p.Begin("lightcone", p.width, p.height, p.title, p.describe(), svg.Markup(colored(style)))
	p.Put(`<defs><pattern id="lightcone-hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">` +
		`<rect width="6" height="6" class="paper"/><rect width="2" height="6" class="hatch"/></pattern></defs>`)
	p.rect("paper", point{0, 0}, p.width, p.height)
	y := 28.0
	for _, line := range p.heading {
		p.text("title", point{16, y}, line)
		y += 20
	}
	p.text("sub", point{16, y - 2}, p.subtitle())
}

func (p *drawing) subtitle() string {
	h := &p.sel.trace.Header
	s := fmt.Sprintf("seed %d · %s · %v to %v", h.Seed, prose.Count(h.Nodes, "node"), p.sel.from, p.sel.to)
	if p.o.View == AsNode {
		s += " · what " + p.names.lane(h, p.o.As) + " can know"
	}
	return s
}

// describe returns the diagram's alternative text, for screen readers.
func (p *drawing) describe() string {
	var lost, late, duplicates, crashes uint64
	for i := range p.arrows {
		a := &p.arrows[i]
		lost += one(a.lost)
		late += one(a.late)
		duplicates += one(a.duplicate)
	}
	for i := range p.glyphs {
		crashes += one(p.event(p.glyphs[i].event).Kind == sim.Crashed)
	}
	s := fmt.Sprintf("Space-time diagram of %s from %v to %v, %s: %s, of which %d lost, %d late and %s; %d crashed; %s.",
		prose.Count(p.sel.trace.Header.Nodes, "node"), p.sel.from, p.sel.to, p.axis.name(), prose.Count(len(p.arrows), "message"), lost, late,
		prose.Count(duplicates, "duplicate"), crashes, prose.Count(len(p.bands), "partition"))
	for i := range p.bundles {
		s += " From " + p.laneName(p.lanes[p.bundles[i].row]) + ", in a band: " + p.bundles[i].labels()[0] + "."
	}
	for _, w := range p.waits {
		s += " From " + p.laneName(p.lanes[w.from]) + ": " + p.waitLabel(w) + "."
	}
	for _, n := range p.notes {
		s += " " + n
	}
	return s
}

// one returns 1 if b is true, and 0 otherwise.
func one(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

func (p *drawing) drawGrid() {
	if p.thins() && len(p.lanes) > 0 {
		x := p.x(p.thinFrom(p.lanes[0]))
		p.rect("wash", point{x, p.top - 20}, p.x(1)-x, p.axisY()-p.top+20)
	}
	p.open("grid", "")
	for _, t := range p.ticks() {
		p.path("grid", point{p.x(t.x), p.top - 20}, point{p.x(t.x), p.axisY()})
	}
	p.close()
}

func (p *drawing) ticks() []tick { return p.axis.ticks(int(p.span / 90)) }

func (p *drawing) drawAxis() {
	y := p.axisY()
	p.path("lane", point{p.left, y}, point{p.left + p.span, y})
	end := 0.0
	for _, t := range p.ticks() {
		x, w := p.x(t.x), widthOf(t.label, 10)
		p.path("lane", point{x, y}, point{x, y + 4})
		if x-w/2 > end && x+w/2 < p.width {
			p.text("axis mid", point{x, y + 16}, t.label)
			end = x + w/2 + 6
		}
	}
	p.text("axis mid", point{p.left + p.span/2, y + 31}, p.axis.name())
}
