package findings

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/draw/report"
	"lightcone/internal/services/model"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

const (
	plotLeft, plotWidth = 170, 620
	stripHeight         = 40
	maxPanels           = 6
)

// timeline draws a panel for each service and one for the users, on a shared time axis.
type timeline struct {
	*analysis
	*canvas
	told []event
}

// series computes the value to plot for a time window.
type series func(*period) float64

func (c *analysis) drawCourse(caption string) report.Figure {
	t := timeline{c, newCanvas(pageWidth, "Timeline of the run", caption), c.events()}
	t.legend(key{workFill, "working"}, key{othersFill, "waiting for calls"}, key{waitFill, "queued"}, key{goodFill, "successes"},
		key{pale, "wasted or degraded"}, key{errorFill, "errors"}, key{faultFill, "fault or surge"})
	shown := t.shown()
	for _, s := range shown {
		t.service(s)
	}
	t.users()
	t.axis(plotLeft, plotWidth, float64(c.end()))
	for i, e := range t.told {
		t.badge(margin+8, t.y+8, i)
		t.paragraph(margin+22, plain, c.timeOf(e)+" "+e.text)
		t.y += 2
	}
	t.y += 6
	t.paragraph(margin, plain, c.ending())
	t.y += 6
	left := len(c.order) - len(shown)
	t.paragraph(margin, faint, "Lines show the workers that are up and the arrival rate. Each strip ranges from 0 to the number on its right."+
		when(c.First > 0, " The warm-up ends at "+c.clock(c.total.From)+".")+when(left > 0, " services.csv has "+prose.Count(left, "more service")+"."))
	t.paragraph(margin, faint, t.signsUsed())
	return t.figure("course", strings.TrimSpace("Workers, queues and responses over "+lasting(c.end())+". "+c.seen()+" "+c.sequence()+" "+c.ending()))
}

// signs maps each kind of timeline marker to its legend entry.
var signs = [...]string{services.FaultBegins: "▼ fault begins", services.FaultEnds: "▽ fault ends", services.BreakerOpens: "■ breaker opens",
	services.BreakerCloses: "□ breaker closes", services.TakenOut: "● taken out", services.PutBack: "○ put back", services.Scaled: "◆ scaled"}

func (t timeline) signsUsed() string {
	var used []string
	for _, m := range t.Marks {
		if !m.Spare && !slices.Contains(used, signs[m.Kind]) {
			used = append(used, signs[m.Kind])
		}
	}
	return strings.Join(used, ", ")
}

// shown returns the services to draw: first in the order in which the events mention them, then the busiest.
func (t timeline) shown() []int {
	rank := func(s int) float64 {
		if i := slices.IndexFunc(t.told, func(e event) bool { return e.service == s }); i >= 0 {
			return float64(i - 2*maxEvents)
		}
		return -per(t.total.Services[s].Busy, t.total.Services[s].Capacity)
	}
	list := slices.Clone(t.order)
	slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(rank(a), rank(b)) })
	return list[:min(len(list), maxPanels)]
}

func (t timeline) x(at sim.Time) int {
	return plotLeft + scaled(float64(at), float64(t.end()), plotWidth)
}

func (t timeline) service(s int) {
	t.heading(s)
	of := &t.System.Services[s]
	workers := func(p *period) float64 { return level(p.Services[s].Capacity, p) }
	if taken := func(p *period) float64 { return level(p.Services[s].Busy, p) }; t.peak(taken) > 0 {
		most := t.peak(workers)
		t.strip("busy workers", number(most))
		t.area(taken, most, othersFill)
		t.area(func(p *period) float64 { return level(p.Services[s].Working, p) }, most, workFill)
		t.curve(workers, most, grey)
	}
	if queued := func(p *period) float64 { return pile(p, s) }; t.peak(queued) >= 0.5 {
		t.strip(cmp.Or(when(of.Messages != nil, "backlog"), "queue"), number(t.peak(queued)))
		t.area(queued, t.peak(queued), waitFill)
	}
	t.answers(func(p *period) (int, int, *services.Tally) {
		return p.Services[s].Arrived, max(p.Services[s].Vain, p.Services[s].Ended[services.Degraded]), &p.Services[s].Ended
	})
}

func (t timeline) users() {
	t.heading(services.TheUsers)
	tail := func(p *period) float64 { return float64(p.Users.Latency.Quantile(0.99)) }
	if most := t.peak(tail); most > 0 {
		t.strip("99th percentile", lasting(most))
		t.area(tail, most, "#cc79a7")
	}
	t.answers(func(p *period) (int, int, *services.Tally) {
		return p.Users.Asked, p.Users.Ended[services.Degraded], &p.Users.Ended
	})
}

func (t timeline) answers(of func(*period) (came, lesser int, ended *services.Tally)) {
	layer := func(i int) series {
		return func(p *period) float64 {
			came, lesser, ended := of(p)
			return rate([]int{ended.All(), ended.Good(), max(0, ended.Good()-lesser), came}[i], p)
		}
	}
	most := max(t.peak(layer(0)), t.peak(layer(3)))
	t.strip("responses", number(most)+"/s")
	for i, fill := range []string{errorFill, pale, goodFill} {
		if i == 2 || t.steps(layer(i), most) != t.steps(layer(i+1), most) {
			t.area(layer(i), most, fill)
		}
	}
	t.curve(layer(3), most, ink)
}

// heading draws the title of a service's panel: its name, its markers, and the numbers that refer to the report's list
// of events.
func (t timeline) heading(s int) {
	t.y += 36
	t.titled(t.name(s), func() { t.text(margin, t.y-2, bold, fit(t.name(s), plotLeft-margin-30)) })
	free := 0
	for i, e := range t.told {
		if x := max(t.x(e.at), free); e.service == s {
			t.line(x, t.y-16, t.x(e.at), t.y, grey)
			t.badge(x, t.y-21, i)
			free = x + 17
		}
	}
	free = 0
	for _, m := range t.Marks {
		if x := t.x(m.Time); m.Service == s && !m.Spare && x >= free {
			t.titled(t.clock(m.Time)+": "+m.Text, func() { t.text(x, t.y-1, small+centered, string([]rune(signs[m.Kind])[0])) })
			free = x + 6
		}
	}
}

func (t timeline) badge(x, y, i int) {
	t.Put(`<circle cx="%d" cy="%d" r="8"/>`, x, y)
	t.text(x, y+4, small+bold+centered+` fill="#fff"`, strconv.Itoa(i+1))
}

// strip starts a plot and moves the current position to its baseline.
func (t timeline) strip(label, top string) {
	free := 0
	for _, f := range t.faultSpans() {
		from, to := max(t.x(f.From), free), max(t.x(f.To), t.x(f.From)+1)
		t.rect(from, t.y, to-from, stripHeight+5, faultFill)
		free = to
	}
	t.y += stripHeight + 5
	t.line(plotLeft, t.y, plotLeft+plotWidth, t.y, pale)
	t.text(plotLeft-8, t.y-stripHeight/2+4, flush+faint, label)
	t.text(plotLeft+plotWidth+6, t.y-stripHeight+8, small+faint, top)
}

func (t timeline) peak(of series) float64 {
	_, most := greatest(len(t.moments), func(i int) float64 { return of(&t.moments[i]) })
	return most
}

// steps returns the SVG path that outlines a series.
func (t timeline) steps(of series, most float64) string {
	var path strings.Builder
	last := 0
	for i := range t.moments {
		if y := t.y - scaled(of(&t.moments[i]), most, stripHeight); i == 0 {
			fmt.Fprintf(&path, "M%d %d", plotLeft, y)
			last = y
		} else if y != last {
			fmt.Fprintf(&path, "H%dV%d", t.x(t.moments[i].From), y)
			last = y
		}
	}
	return path.String() + "H" + strconv.Itoa(plotLeft+plotWidth)
}

func (t timeline) area(of series, most float64, fill string) {
	t.Put(`<path d="%sV%dH%dz" fill="%s"/>`, t.steps(of, most), t.y, plotLeft, fill)
}

func (t timeline) curve(of series, most float64, color string) {
	t.Put(`<path d="%s" fill="none" stroke="%s"/>`, t.steps(of, most), color)
}
