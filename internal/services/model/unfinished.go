package services

import (
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Unfinished sums up the requests that are stuck at a service when the run ends. Their times are lower bounds.
type Unfinished struct {
	Counts   // only Served, Waited, Worked and Called are set, as if the requests had ended now
	Stays    measure.Intervals
	Paused   bool // an instance is paused, and has not seen the requests that were sent to it since
	Messages bool // a message queue ends with a backlog of messages that Record.Ages lacks
}

// unfinished returns the requests at a service that its finished requests do not represent. Every run ends with some in
// progress. They count if they wait in a backlog, or have taken twice as long as the slowest finished request.
func (b *Books) unfinished(s *service) Unfinished {
	finished := &b.record.Stays[s.index]
	var usual time.Duration
	if finished.N > 0 {
		usual = 2 * finished.Quantile(1)
	}
	backlog := backlogged(b.waiting[s.index], finished.N)
	u := Unfinished{Messages: backlogged(b.holding[s.index], b.record.Ages[s.index].N)}
	for _, id := range s.nodes {
		d := &b.recorders[id]
		if d.process == nil {
			continue
		}
		u.Paused = u.Paused || d.paused
		for t := range d.process.tasks.all() {
			if backlog && t.is.phase == queued || b.now.Sub(t.is.stamps.came) > usual {
				u.add(t, b.now)
			}
		}
	}
	return u
}

// backlogged reports whether so many requests or messages are pending that leaving them out would distort a mean.
func backlogged(pending, finished int) bool {
	return pending >= measure.MinBacklog && pending > finished/10
}

func (u *Unfinished) add(t *task, now sim.Time) {
	s := t.is.stamps
	s.lap(t.is.phase, now)
	u.Served++
	u.Waited += float64(s.waited)
	u.Worked += float64(s.worked)
	u.Called += float64(now - s.came - s.waited - s.worked)
	u.Stays = append(u.Stays, measure.Between(s.came, sim.Never, now))
}
