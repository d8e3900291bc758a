package findings

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/draw/report"
	"lightcone/internal/services/model"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// drawLatency draws a bar for each service, with its numbers next to it.
func (r *run) drawLatency(caption string) report.Figure {
	const width, column = 420, 72
	c := newCanvas(pageWidth, "Mean time per request, by activity", caption)
	keys := []key{{waitFill, "waiting for a worker"}, {workFill, "working"}, {othersFill, "waiting for calls"}}
	c.legend(keys...)
	for i, head := range []string{"waiting", "working", "in calls", "total p99"} {
		c.text(plotLeft+width+(i+1)*column, c.y, flush+faint, head)
	}
	_, most := greatest(len(r.order), func(s int) float64 {
		n := &r.total.Services[s]
		return per(n.Waited+n.Worked+n.Called, float64(n.Served))
	})
	var alt []string
	for _, s := range r.order {
		c.y += 22
		c.rowName(r.name(s))
		n, x := &r.total.Services[s], plotLeft
		if n.Served == 0 {
			c.text(x, c.y, faint, "served no requests")
			continue
		}
		var parts []string
		for i, sum := range []float64{n.Waited, n.Worked, n.Called} {
			mean := sum / float64(n.Served)
			c.rect(x, c.y-12, scaled(mean, most, width), 15, keys[i].fill)
			c.text(plotLeft+width+(i+1)*column, c.y, flush, lasting(mean))
			x, parts = x+scaled(mean, most, width), append(parts, lasting(mean)+" "+keys[i].meaning)
		}
		c.text(plotLeft+width+4*column, c.y, flush, lasting(r.Stays[s].Quantile(0.99)))
		alt = append(alt, " "+r.name(s)+": "+prose.And(parts)+".")
	}
	c.y += 10
	c.axis(plotLeft, width, most)
	return c.figure("latency", c.title+"."+strings.Join(alt, ""))
}

func (c *canvas) rowName(name string) {
	c.titled(name, func() { c.text(plotLeft-8, c.y, flush, fit(name, plotLeft-8-margin)) })
}

// legKeys gives the fill for each activity on a critical path.
var legKeys = []key{{waitFill, string(services.Queueing)}, {workFill, string(services.Working)}, {ink, string(services.Travelling)},
	{errorFill, string(services.Unanswered)}, {pale, string(services.Pausing)}}

// drawSlowest draws each critical path with a row for every service on it.
func (r *run) drawSlowest(caption string) report.Figure {
	c := newCanvas(pageWidth, "The critical paths of the slowest operations", caption)
	c.legend(legKeys...)
	most := float64(r.Slowest[0].To - r.Slowest[0].From)
	for _, p := range r.Slowest {
		c.y += 22
		c.text(plotLeft, c.y, bold, fmt.Sprintf("%s, issued at %s: %v", lasting(p.To-p.From), r.clock(p.From), p.Outcome))
		drawn := map[int]bool{}
		for _, l := range p.Legs {
			if !drawn[l.Service] {
				drawn[l.Service] = true
				r.drawLegs(c, p, l.Service, most)
			}
		}
	}
	c.y += 12
	c.axis(plotLeft, plotWidth, most)
	c.paragraph(margin, faint, "Time since the operation was issued. \"Held back\" means a backoff, a restart, or a wait for a free instance or for another request's cache fetch.")
	return c.figure("slowest", r.slowest())
}

// drawLegs draws the segments of a critical path that were spent in service s. A segment is drawn only if a pixel
// starts inside it, so the file stays small however long the path is.
func (r *run) drawLegs(c *canvas, p services.Path, s int, most float64) {
	c.y += 17
	c.line(plotLeft, c.y-4, plotLeft+plotWidth, c.y-4, "#eee")
	var total sim.Time
	for _, l := range p.Legs {
		if l.Service != s {
			continue
		}
		total += l.To - l.From
		from, to := scaled(float64(l.From-p.From), most, plotWidth), scaled(float64(l.To-p.From), most, plotWidth)
		if l.Doing == services.Travelling {
			c.rect(plotLeft+from, c.y-6, to-from, 4, ink)
		} else if i := slices.IndexFunc(legKeys, func(k key) bool { return k.meaning == string(l.Doing) }); i >= 0 {
			c.rect(plotLeft+from, c.y-11, to-from, 14, legKeys[i].fill)
		}
	}
	c.rowName(r.visited(p)[s])
	c.text(pageWidth-margin-24, c.y, flush, lasting(total))
}
