package trace

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// textLimit is the default number of events in a text diagram.
const textLimit = 2000

// writeText writes a space-time diagram as text, with time running down and one column per node. Each handler with its
// effects gets a row, and so does each lost copy. Rows are stamped with true time or, in the clock mappings, with the
// node's clock reading. Except in the Rank mapping, long idle periods appear as blank rows.
func writeText(w io.Writer, t *Trace, o Options) error {
	l := newLayout(t, o, textLimit)
	d := &textDiagram{layout: l, out: bufio.NewWriter(w), states: make([]textState, len(l.lanes))}
	d.column = d.columnWidth()
	d.draw()
	return d.out.Flush()
}

// textDiagram is a text diagram being written.
type textDiagram struct {
	*layout
	out    *bufio.Writer
	column int // characters per lane
	times  int // the width of the time column
	states []textState
	cuts   int // the number of active partitions
	used   []string
	thin   bool // past the fully recorded span
}

// sparseNotice is the line that marks the end of the fully recorded span.
const sparseNotice = "(from here on only faults and role changes are recorded)"

// textState is the state of a node at a row.
type textState struct {
	down, paused bool
	role         bool
	impairments  []string // the names of its impairments
}

func (s textState) sign() rune {
	switch {
	case s.down:
		return laneDown
	case s.paused:
		return lanePaused
	case s.role && len(s.impairments) > 0:
		return laneRoleImpaired
	case s.role:
		return laneRole
	case len(s.impairments) > 0:
		return laneImpaired
	}
	return laneUp
}

// lane returns the heading of a node's lane.
func (d *textDiagram) lane(id sim.NodeID) string {
	return nodeNames(d.o.Names).lane(&d.sel.trace.Header, id)
}

// columnWidth returns the number of characters per lane: enough for its name and, if there are few lanes, for message
// labels.
func (d *textDiagram) columnWidth() int {
	const minimum, limit, diagram = 14, 24, 60
	name, label := 0, 0
	for _, id := range d.lanes {
		name = max(name, utf8.RuneCountInString(d.lane(id)))
	}
	for i := range d.arrows {
		label = max(label, utf8.RuneCountInString(d.arrows[i].label))
	}
	room := diagram / max(len(d.lanes)-1, 1)
	return max(minimum, min(name+2, limit), min(label+6, limit, room))
}

func (d *textDiagram) draw() {
	t := d.sel.trace
	rows := d.rows()
	for _, r := range rows {
		d.times = max(d.times, utf8.RuneCountInString(d.stamp(r)))
	}
	fmt.Fprintf(d.out, "%s\nseed %d, %s, time axis: %s\n\n", d.title, t.Header.Seed, prose.Count(t.Header.Nodes, "node"), d.axis.name())
	if opening := d.sel.opening(d.o.Names); opening != "" {
		fmt.Fprintf(d.out, "%s\n\n", opening)
	}
	for _, e := range d.sel.earlier() {
		d.change(&e)
	}
	d.heading()
	before := -1
	for _, r := range rows {
		if r.events[0] >= d.sel.extent.last && before >= 0 && !d.thin {
			d.thin = true
			fmt.Fprintf(d.out, "%s %s\n", strings.Repeat(" ", d.times), sparseNotice)
		}
		if before >= 0 {
			d.gap(d.axis.moments[before].time, d.axis.moments[r.moment].time)
		}
		d.row(r)
		before = r.moment
	}
	writeLegend(d.out, d.used)
	writeRemarks(d.out, d.sel, d.o, d.notes)
}

// textRow is one row: the events of one moment, or a message that is lost, held or released.
type textRow struct {
	moment int
	events []int
}

// rows groups the shown events by moment.
func (d *textDiagram) rows() []textRow {
	byMoment := make([][]int, len(d.axis.moments))
	for _, i := range d.sel.events() {
		m := d.axis.moment[i]
		byMoment[m] = append(byMoment[m], i)
	}
	var rows []textRow
	for m, events := range byMoment {
		main := textRow{moment: m}
		var fates []textRow
		for _, i := range events {
			if k := d.event(i).Kind; k == sim.Drop || holdEvent(k) {
				fates = append(fates, textRow{m, []int{i}})
			} else {
				main.events = append(main.events, i)
			}
		}
		if len(main.events) > 0 {
			rows = append(rows, main)
		}
		rows = append(rows, fates...)
	}
	return rows
}

func (d *textDiagram) stamp(r textRow) string {
	i := r.events[0]
	if d.event(i).Kind == sim.Drop {
		return d.axis.moments[r.moment].time.String()
	}
	return stamp(d.sel.trace, i, d.o.Mapping)
}

func (d *textDiagram) heading() {
	var b strings.Builder
	b.WriteString(strings.Repeat(" ", d.times+3))
	for _, id := range d.lanes {
		name := spell.Shorten(d.lane(id), d.column-1, ellipsis)
		b.WriteString(name + strings.Repeat(" ", d.column-utf8.RuneCountInString(name)))
	}
	fmt.Fprintln(d.out, strings.TrimRight(b.String(), " "))
}

// gap writes blank rows for an idle period: one for each factor of 16 above a thousandth of the window, up to 3.
func (d *textDiagram) gap(from, to sim.Time) {
	if d.o.Mapping == Rank {
		return
	}
	least := max(int64(d.sel.to-d.sel.from)/1000, 1)
	n := min(int(log2(float64(to-from)/float64(least))/4), 3)
	for range n {
		line := d.blank()
		fmt.Fprintln(d.out, strings.TrimRight(strings.Repeat(" ", d.times+1)+string(line), " "))
	}
}

// blank returns a row with only the margin and the lanes.
func (d *textDiagram) blank() []rune {
	line := []rune(strings.Repeat(" ", d.at(max(len(d.lanes), 1)-1)+2))
	if d.cuts > 0 {
		line[0] = signCut
	}
	for row := range d.lanes {
		line[d.at(row)] = d.states[row].sign()
	}
	return line
}

func (d *textDiagram) at(row int) int { return 2 + row*d.column }

func (d *textDiagram) row(r textRow) {
	for _, i := range r.events {
		d.change(d.event(i))
	}
	line := d.blank()
	for _, i := range r.events {
		d.sign(line, i)
	}
	for n := range d.arrows {
		if a := &d.arrows[n]; a.end >= 0 && a.end == r.events[0] {
			d.arrow(line, a)
		}
	}
	if e := d.event(r.events[0]); holdEvent(e.Kind) {
		d.hold(line, e)
	}
	head := d.stamp(r)
	pad := strings.Repeat(" ", d.times-utf8.RuneCountInString(head))
	fmt.Fprintf(d.out, "%s%s %s %s\n", pad, head, string(line), d.words(r.events))
}

// change updates the states of nodes and partitions for an event.
func (d *textDiagram) change(e *Event) {
	switch e.Kind {
	case sim.CutMade:
		d.cuts++
		return
	case sim.CutHealed:
		d.cuts = max(d.cuts-1, 0)
		return
	}
	if e.Node == sim.Nobody || d.layout.row[e.Node] < 0 {
		return
	}
	s := &d.states[d.layout.row[e.Node]]
	switch e.Kind {
	case sim.Crashed:
		*s = textState{down: true, impairments: s.impairments}
	case sim.Recovered:
		s.down = false
	case sim.Paused:
		s.paused = true
	case sim.Resumed:
		s.paused = false
	case sim.Custom:
		if e.Impairment.Starts() {
			s.impairments = append(s.impairments, e.Impairment.Name)
			d.use(string(laneImpaired) + " slow, lossy, lying or otherwise impaired")
		} else if e.Impairment.Ends() {
			if i := slices.Index(s.impairments, e.Impairment.Name); i >= 0 {
				s.impairments = slices.Delete(s.impairments, i, i+1)
			}
		}
	case sim.BadgeSet:
		s.role = e.Role != ""
	}
}

// words describes the events of a row. Events of one handler share their grammatical subject.
func (d *textDiagram) words(events []int) string {
	var parts []string
	var marks []int
	subject := ""
	names := nodeNames(d.o.Names)
	for n := 0; n < len(events); n++ {
		i := events[n]
		e := d.event(i)
		marks = append(marks, d.sel.marked[i]...)
		text := narrator{d.sel.trace, names}.sentence(i)
		if e.Kind == sim.Send {
			var same []string
			for n+1 < len(events) && sameSend(e, d.event(events[n+1])) {
				n++
				same = append(same, names.of(d.event(events[n]).To))
				marks = append(marks, d.sel.marked[events[n]]...)
			}
			text = strings.Join(append([]string{text}, same...), " ")
		}
		text += d.sel.aside(i)
		if e.Node != sim.Nobody && names.of(e.Node)+" " == subject {
			text = strings.TrimPrefix(text, subject)
		} else if e.Node != sim.Nobody {
			subject = names.of(e.Node) + " "
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ") + markNumbers(marks)
}

func sameSend(a, b *Event) bool {
	return b.Kind == sim.Send && a.From == b.From && a.Value == b.Value && a.Value.Text != ""
}

func writeLegend(w *bufio.Writer, used []string) {
	if len(used) > 0 {
		fmt.Fprintf(w, "\n%s\n", strings.Join(used, "   "))
	}
}

// writeRemarks writes the captions of the visible marks, and notes on omissions.
func writeRemarks(w *bufio.Writer, s *selection, o Options, remarks []string) {
	var lines []string
	for n, m := range o.Marks {
		if s.pointed(m) {
			lines = append(lines, fmt.Sprintf("[%d] %s", n+1, m.Caption))
		}
	}
	lines = append(lines, remarks...)
	if len(lines) > 0 {
		fmt.Fprintf(w, "\n%s\n", strings.Join(lines, "\n"))
	}
}
