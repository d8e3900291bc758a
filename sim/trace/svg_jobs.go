package trace

import (
	"slices"

	"lightcone/sim"
)

// jobStyle is added when a diagram shows a processor's work.
const jobStyle = `.busy{fill:var(--busy)}.job{stroke:var(--muted);stroke-width:.6}.queued{stroke:var(--queued);stroke-width:1.5;stroke-dasharray:2 2}`

// The sizes of jobs and waits, in pixels.
const (
	jobReach    = 9  // from the lane to the edge of a job, beyond the thickest role
	queueReach  = 28 // from the lane to the place where a message begins to wait
	narrowJob   = 4  // narrower jobs are drawn together
	visibleWait = 3  // a shorter wait is not drawn
)

// busySpan is a time in which a node's processor was busy.
type busySpan struct {
	event  int // the event that ended it
	x0, x1 float64
}

// addJobs adds the work in the window. It includes that for folded events, since a node is busy with those too.
func (l *layout) addJobs() {
	for i := range l.sel.trace.Events {
		e := l.event(i)
		if e.Worked == 0 || l.row[e.Node] < 0 || e.Time <= l.sel.from || e.workStart() >= l.sel.to {
			continue
		}
		if l.o.View == AsNode && !l.sel.shown[i] {
			continue
		}
		if l.jobs == nil {
			l.jobs = make([][]busySpan, len(l.lanes))
		}
		row := l.row[e.Node]
		l.jobs[row] = append(l.jobs[row], busySpan{i, l.axis.onLane(e.Node, e.workStart()), l.axis.onLane(e.Node, e.Time)})
	}
}

// endAtQueue ends the arrow of a delivery where the message reached the processor's queue, not where it was handled.
func (l *layout) endAtQueue(a *arrow, e *Event) {
	if e.Kind != sim.Deliver || e.arrival() == e.Time || a.from == a.to {
		return
	}
	a.x1 = max(l.axis.onLane(e.Node, e.arrival()), min(a.x0, a.x1))
	a.served = l.axis.onLane(e.Node, e.workStart())
}

// drawJobs draws a box around the lane for each job. Narrow jobs that are close together make one box as wide as all of
// them, so the share of the lane that is filled is always the utilization.
func (p *drawing) drawJobs() {
	for row, jobs := range p.jobs {
		top := p.laneY(row) - jobReach
		for len(jobs) > 0 {
			first := jobs[0]
			x := p.x(first.x0)
			width := 0.0
			for len(jobs) > 0 && p.x(jobs[0].x1)-x < narrowJob {
				width += p.x(jobs[0].x1) - p.x(jobs[0].x0)
				jobs = jobs[1:]
			}
			switch {
			case len(jobs) == 0 || jobs[0] != first:
				p.rect("busy", point{x, top}, width, 2*jobReach)
			default:
				p.open("work", p.logLine(first.event))
				p.rect("busy job", point{x, top}, p.x(first.x1)-x, 2*jobReach)
				p.close()
				jobs = jobs[1:]
			}
		}
	}
}

// waitsVisibly reports whether a message waited for its receiver's processor long enough to be drawn.
func (p *drawing) waitsVisibly(a *arrow) bool { return p.x(a.served)-p.x(a.x1) >= visibleWait }

// besideLane returns a point at some distance from the receiver's lane, on the side of the sender.
func (p *drawing) besideLane(a *arrow, place, distance float64) point {
	at := p.at(a.to, place)
	if a.from < a.to {
		distance = -distance
	}
	at.y += distance
	return at
}

// queueEntry returns the point at which a message begins to wait.
func (p *drawing) queueEntry(a *arrow) point {
	return p.besideLane(a, a.x1, min(queueReach, p.gap/2.5))
}

// drawQueued draws a message's wait, from its arrow to the start of its job. The line slants, so that waits that overlap
// stay apart.
func (p *drawing) drawQueued(a *arrow, from point) {
	p.path("queued", from, p.besideLane(a, a.served, jobReach))
}

func (p *drawing) legendJobs(add addItem) {
	add(p.jobs != nil, "processor is busy", func(p *drawing, at point) {
		p.rect("busy job", point{at.x, at.y - 7}, 28, 14)
	})
	waits := slices.ContainsFunc(p.arrows, func(a arrow) bool { return p.waitsVisibly(&a) })
	add(waits, "message waits for the processor", func(p *drawing, at point) {
		p.path("queued", point{at.x, at.y - 4}, point{at.x + 28, at.y + 4})
	})
}
