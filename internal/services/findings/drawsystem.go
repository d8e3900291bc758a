package findings

import (
	"fmt"
	"strings"

	"lightcone/internal/draw/report"
	"lightcone/internal/draw/svg"
	"lightcone/internal/services/model"
	"lightcone/internal/text/prose"
)

// systemDiagram draws the call graph during one period.
type systemDiagram struct {
	*run
	*canvas
	p      *period
	causes map[int]bool // see culprits
	tops   []int        // by layer: the y coordinate of its top edge
}

// stub is the length of the straight end of an arrow, next to which its numbers are written.
const stub = 38

func (c *analysis) drawSystem(caption string) report.Figure {
	l, p := c.layers(), c.worst()
	d := systemDiagram{run: c.run, p: p, causes: c.culprits(p), canvas: newCanvas(l.width, "The system at its worst, from "+c.clock(p.From)+" to "+c.clock(p.To), caption)}
	for _, row := range l.rows {
		reach := 0
		for _, b := range row {
			for _, other := range b.above {
				reach = max(reach, 10*stub+max(b.middle()-other.middle(), other.middle()-b.middle()))
			}
		}
		d.y += 6 + reach/8
		d.tops, d.y = append(d.tops, d.y), d.y+boxHeight
	}
	_, most := greatest(len(l.arrows), func(i int) float64 { return float64(along(p, l.arrows[i].edges).Attempts) })
	for _, a := range l.arrows {
		d.arrow(a, most)
	}
	var alt []string
	for _, row := range l.rows {
		for _, b := range row {
			if b.width > 0 {
				alt = append(alt, d.box(b))
			}
		}
	}
	d.y += 10
	d.legend(key{workFill, "working"}, key{othersFill, "waiting for calls"}, key{pale, "idle workers"})
	d.paragraph(margin, faint, "Arrows show attempts per second and attempts per call, and are dashed if at least 5 % of attempts fail. A heavy frame marks a problem, and is dashed if another service causes the problem.")
	return d.figure("system", d.title+". "+strings.Join(alt, " "))
}

func (d systemDiagram) arrow(a *arrow, most float64) {
	c, e, up := along(d.p, a.edges), d.Edges[a.edges[0]], d.back[a.edges[0]]
	failed := max(per(errorsOf(&c.Tried), c.Tried.All()), per(errorsOf(&c.Ended), c.Ended.All()))
	color, dashes := grey, "none"
	if failed >= 0.05 {
		color, dashes = red, "7 3"
	}
	top := a.route[0]
	x, y := top.port(top.below, a.route[1], up), d.tops[top.layer]+boxHeight
	path, head := fmt.Sprintf("M%d %d", x, y), fmt.Sprintf("M%d %dl-5 9h10z", x, y)
	for i, b := range a.route[1:] {
		from, to, next := d.tops[b.layer-1]+boxHeight+6, d.tops[b.layer]-stub, b.port(b.above, a.route[i], up)
		path += fmt.Sprintf("V%dC%d %d %d %[3]d %[4]d %d", from, x, (from+to)/2, next, to)
		x, y = next, d.tops[b.layer]
	}
	end := y
	if !up {
		head, end = fmt.Sprintf("M%d %dl-5 -9h10z", x, y), y-8
	}
	d.titled(d.name(e.From)+" calls "+d.name(e.To), func() {
		d.Put(`<path d="%sV%d" fill="none" stroke="%s" stroke-width="%d" stroke-dasharray="%s"/><path d="%s" fill="%[3]s"/>`,
			path, end, color, 1+scaled(float64(c.Attempts), most, 1), dashes, head)
		for i, label := range d.traffic(a.edges, failed) {
			d.text(x+7, y-stub+9+11*i, small, when(up && i == 0, "↑")+label)
		}
	})
}

func (d systemDiagram) traffic(edges []int, failed float64) []string {
	c := along(d.p, edges)
	labels := []string{number(rate(c.Attempts, d.p)) + "/s"}
	if times := d.attemptsPerCall(d.p, edges...); times >= 1.1 && c.Retries+c.Hedges > 0 {
		labels = append(labels, fixed(times, 1)+" tries")
	}
	if failed >= 0.005 {
		labels = append(labels, wholePercent(failed)+" fail")
	}
	return labels
}

// card is the text in a service's box.
type card struct {
	lines   []string
	problem string
	victim  bool
	cause   bool // the service is the cause of the problems of others
}

// box draws a box and returns its text.
func (d systemDiagram) box(b *box) string {
	x, y, room, card := b.x+8, d.tops[b.layer], b.width-16, d.card(b.service)
	if d.causes[b.service] {
		card = d.blamed(card, b.service)
	}
	frame := svg.Markup(`stroke="` + grey + `"`)
	if card.problem != "" {
		frame = svg.Markup(`stroke="` + red + `" stroke-width="3"` + when(card.victim, ` stroke-dasharray="7 3"`))
	}
	said := d.name(b.service) + ": " + strings.Join(card.lines, "; ") + when(card.problem != "", "; "+card.problem) + when(card.cause, "; the cause") + "."
	d.titled(said, func() {
		d.Put(`<rect x="%d" y="%d" width="%d" height="%d" rx="5" fill="#fff" %s/>`, b.x, y, b.width, boxHeight, frame)
		d.text(x, y+17, bold, fit(d.name(b.service), room*6/7))
		if b.service != services.TheUsers {
			c := &d.p.Services[b.service]
			d.rect(x, y+23, room, 9, pale)
			d.rect(x, y+23, scaled(c.Busy, c.Capacity, room), 9, othersFill)
			d.rect(x, y+23, scaled(c.Working, c.Capacity, room), 9, workFill)
		}
		for i, line := range card.lines {
			d.text(x, y+46+13*i, small, fit(line, room*6/5))
		}
		d.text(x, y+87, small+bold+alarm, fit(card.problem, room))
		if card.cause {
			d.causeTag(b.x+b.width, y+boxHeight)
		}
	})
	return said
}

// blamed returns the card of a service that is the cause of problems. Such a service may look healthy by itself, as a slow one with
// workers to spare does.
func (d systemDiagram) blamed(c card, s int) card {
	switch {
	case c.problem != "":
	case d.faulty(s, d.p) != nil && d.faulty(s, d.p).Slows:
		c.problem = "is slow"
	case d.faulty(s, d.p) != nil:
		c.problem = "has a fault"
	default:
		c.problem = "delays its callers"
	}
	c.cause = true
	c.victim = false
	return c
}

// causeTag draws a tag on the bottom edge of a box, given its bottom right corner.
func (d systemDiagram) causeTag(right, bottom int) {
	const width, height = 44, 15
	x := right - width - 4
	d.Put(`<rect x="%d" y="%d" width="%d" height="%d" rx="4" fill="%s"/>`, x, bottom-3, width, height, red)
	d.text(x+width/2, bottom+8, small+bold+centered+` fill="#fff"`, "cause")
}

func errorLine(t *services.Tally) string {
	if errorsOf(t) == 0 {
		return when(t.All() > 0, "no errors") + when(t.All() == 0, "no responses")
	}
	return fmt.Sprintf("%s fail: %v", adaptivePercent(per(errorsOf(t), t.All())), commonest(t))
}

func (d systemDiagram) usersCard() card {
	u := &d.p.Users
	c := card{lines: []string{"send " + number(rate(u.Asked, d.p)) + "/s, get " + number(rate(u.Ended.Good(), d.p)) + "/s", errorLine(&u.Ended)}, victim: true}
	if tail, above := waitsOf(u).quantile(0.99); u.Latency.N > 0 {
		c.lines = append(c.lines, "99th percentile "+when(above, "> ")+lasting(tail))
	}
	if per(u.Ended.Good(), max(u.Asked, u.Ended.All())) < 0.5 && u.Asked >= enough {
		c.problem = "most are not served"
	} else if n := u.Ended[services.Degraded]; n > 0 {
		c.problem = adaptivePercent(per(n, u.Ended.All())) + " degraded"
	}
	return c
}

func (d systemDiagram) card(s int) card {
	if s == services.TheUsers {
		return d.usersCard()
	}
	n, of := &d.p.Services[s], &d.System.Services[s]
	taken, up := per(n.Busy, n.Capacity), level(n.InService, d.p)
	c := card{lines: []string{wholePercent(taken) + " busy, " + fixed(pile(d.p, s), 1) + " queued", errorLine(&n.Ended), d.detail(s)}}
	if canceled := per(n.Canceled, n.Canceled+n.Ended.All()); canceled >= 0.05 && n.Canceled > max(n.Vain, errorsOf(&n.Ended)) {
		c.lines[1] = wholePercent(canceled) + " canceled"
	} else if vain := min(1, per(n.Vain, n.Ended.All())); vain >= 0.05 && n.Vain > errorsOf(&n.Ended) {
		c.lines[1] = wholePercent(vain) + " wasted responses"
	}
	switch other, crowded := d.culprit(s, d.p), d.short(s, d.p); {
	case n.Capacity == 0 && length(d.p) > 0:
		c.problem = "down"
	case crowded && other != s:
		c.problem, c.victim = "waits for "+d.name(other), true
	case crowded && of.Messages != nil:
		c.problem, c.victim = "has a backlog", true
	case d.full(s, d.p):
		c.problem = "out of workers"
	case crowded:
		c.problem = "requests pile up"
	case exceeds(n.Limited, n.Ended.All(), 0):
		c.problem = "at its rate limit"
	case of.Scale == nil && up > 0 && up <= float64(of.Most())-0.5:
		c.problem = fixed(float64(of.Most())-up, 1) + " out of service"
	case exceeds(errorsOf(&n.Ended)-n.Ended[services.CallFailed], n.Ended.All(), 0):
		c.problem = "errors start here"
	case along(d.p, d.out[s]).Ended[services.BreakerOpen] > 0:
		c.problem, c.victim = "its breaker is open", true
	}
	return c
}

func (d systemDiagram) detail(s int) string {
	n, of := &d.p.Services[s], &d.System.Services[s]
	size := fixed(level(n.InService, d.p), 1) + " × " + prose.Count(max(of.Workers, 1), "worker")
	again := 0
	for _, e := range d.out[s] {
		if d.Edges[e].To == s {
			again += d.p.Edges[e].Attempts
		}
	}
	switch {
	case again > 0:
		return size + ", calls itself " + number(rate(again, d.p)) + "/s"
	case of.Cache != nil:
		return "cache, " + wholePercent(per(n.Hits, n.Hits+n.Misses+n.Joined)) + " hits"
	case of.Messages != nil:
		return "messages, " + number(rate(n.Acknowledged, d.p)) + "/s done"
	case of.Replica != nil:
		return size + ", replica of " + oneLine(of.Replica.Of)
	case n.Served > 0:
		return size + ", work " + lasting(n.Worked/float64(n.Served))
	}
	return size
}
