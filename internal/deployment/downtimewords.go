package deployment

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/internal/availability"
	"lightcone/internal/draw/report"
	"lightcone/internal/input/amount"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
)

// lasting returns seconds in a unit that suits them.
func lasting(seconds float64) string { return availability.Lasting(seconds / 3600) }

// unknown returns the downtime that the total may lack.
func (d *Downtime) unknown() float64 { return d.NotRun + d.NotModeled }

// isRange reports whether so much of the total is unknown that one figure would mislead.
func (d *Downtime) isRange() bool { return d.unknown() > d.Total.Mean/10 }

// amount returns the downtime of a year, as in "34 s" or "1.2 s to 2.9 s".
func (d *Downtime) amount() string {
	if d.LeftOut != nil {
		return "at least " + lasting(d.Total.Mean)
	}
	if d.isRange() {
		return lasting(d.Total.Mean) + " to " + lasting(d.Total.Mean+d.unknown())
	}
	return lasting(d.Total.Mean)
}

// percentUpRoundedDown returns the availability with two digits of its complement. It rounds down, so that a figure just below a goal
// never seems to meet it.
func (d *Downtime) percentUpRoundedDown() string {
	downtime := d.Total.Mean
	if d.isRange() && d.LeftOut == nil {
		downtime += d.unknown()
	}
	missing := 100 * downtime / secondsPerYear
	switch {
	case missing == 0 && d.LeftOut != nil:
		return "unknown"
	case missing == 0:
		return "100 %"
	}
	const maxPlaces = 12
	places := min(max(readable.Places(missing, 2), 0), maxPlaces)
	scale := math.Pow(10, float64(places))
	text := fmt.Sprintf("%.*f %%", places, math.Floor((100-missing)*scale)/scale)
	switch {
	case d.LeftOut != nil:
		return "at most about " + text
	case d.isRange():
		return "at least " + text
	}
	return text
}

// sentence returns the downtime for a headline.
func (d *Downtime) sentence() string {
	if d.Doubt != "" {
		return "Its downtime per year is undecided."
	}
	if d.LeftOut != nil {
		return fmt.Sprintf("Down %s a year, without %s.", d.amount(), prose.And(d.LeftOut))
	}
	return fmt.Sprintf("Down %s a year (%s).", d.amount(), d.percentUpRoundedDown())
}

// cells returns the downtime, the availability and the main cause for a table of deployments. d may be nil.
func (d *Downtime) cells() []report.Cell {
	switch {
	case d == nil:
		return []report.Cell{{Text: "-"}, {Text: "-"}, {Text: "-"}}
	case d.Doubt != "":
		return []report.Cell{{Text: string(Undecided), Mark: report.Doubt}, {Text: "-"}, {Text: "-"}}
	}
	cause := "-"
	if len(d.Causes) > 0 {
		cause = d.Causes[0].Name
	}
	return []report.Cell{{Text: d.amount()}, {Text: d.percentUpRoundedDown()}, {Text: cause}}
}

// Table returns the parts of the downtime, next to the formula. It returns nil if there are no figures.
func (d *Downtime) Table() *report.Grid {
	if d.isVoid {
		return nil
	}
	g := &report.Grid{Columns: columns("downtime a year", "protocol (95 % CI)")}
	rows := [][]string{
		{"too few servers", d.TooFewServers.text()},
		{failoversName, d.Failovers.text()},
	}
	if d.Formula != nil {
		g.Columns = append(g.Columns, report.Column{Name: "formula"})
		rows[0] = append(rows[0], lasting(*d.Formula))
		rows[1] = append(rows[1], "-")
	}
	if d.NotRun > 0 {
		added := []string{"3 or more failures, not run", "at most " + lasting(d.NotRun), "included above"}
		rows = append(rows, added[:len(g.Columns)])
	}
	if d.NotModeled > 0 {
		added := []string{"not modeled", "at most " + lasting(d.NotModeled), "-"}
		rows = append(rows, added[:len(g.Columns)])
	}
	for _, row := range rows {
		var cells []report.Cell
		for _, text := range row {
			cells = append(cells, report.Cell{Text: text})
		}
		g.Rows = append(g.Rows, cells)
	}
	return g
}

// text returns seconds with their interval, unless that has no width to speak of.
func (e Estimate) text() string {
	if e.High-e.Low <= e.Mean/200 {
		return lasting(e.Mean)
	}
	return fmt.Sprintf("%s (%s..%s)", lasting(e.Mean), lasting(e.Low), lasting(e.High))
}

// Findings says how the downtime comes about, and how much it depends on the rates.
func (d *Downtime) Findings() (sentences []string) {
	if d.isVoid {
		return []string{"The downtime per year cannot be estimated, because " + d.Doubt + "."}
	}
	if d.Doubt != "" {
		return []string{"These figures do not hold: " + d.Doubt + "."}
	}
	if d.LongOutages > 0 {
		length := lasting(d.TooFewServers.Mean / d.LongOutages)
		often := fmt.Sprintf("%v outages of %s a year", readable.Round(d.LongOutages, 2), length)
		if d.LongOutages <= 0.5 {
			often = fmt.Sprintf("one outage of %s in %.0f years", length, readable.Round(1/d.LongOutages, 3))
		}
		sentences = append(sentences, fmt.Sprintf("The %s with too few servers come as %s.", lasting(d.TooFewServers.Mean), often))
	}
	if len(d.Causes) > 0 {
		sentences = append(sentences, "Most downtime comes from "+d.largestCauses()+".")
	}
	doubled := lasting(d.Doubled.Mean)
	if d.isRange() {
		doubled += " to " + lasting(d.Doubled.High)
	}
	return append(sentences, fmt.Sprintf("If failures are twice as frequent, it is down %s a year.", doubled))
}

// largestCauses names the few causes that make up most of the downtime, with their shares.
func (d *Downtime) largestCauses() string {
	const maxNamed, enough = 3, 0.8
	var named []string
	covered := 0.0
	for _, c := range d.Causes {
		if len(named) == maxNamed || covered >= enough {
			break
		}
		share := c.Seconds / d.Total.Mean
		covered += share
		named = append(named, fmt.Sprintf("%s (%.0f %%)", c.Name, 100*share))
	}
	return prose.And(named)
}

// omissions says what the downtime of a point leaves out.
func (p *Point) omissions() string {
	omitted := []string{"partitions", "stalls", "lost disks", "catching up on data", "the clients' own timeouts"}
	if !p.point.declaresService() {
		omitted[len(omitted)-1] = "failovers that no client waits for"
	}
	return "The downtime assumes independent crashes, and leaves out " + prose.And(slices.Concat(p.Downtime.LeftOut, omitted)) + "."
}

// plainSweep returns the command that samples the failures, in runs that see about a hundred of the rarest kind together.
func (e *enumeration) plainSweep(command string) string {
	var rarest time.Duration
	for _, c := range e.model.Components {
		rarest = max(rarest, c.MTTF)
	}
	const failuresPerRun, longest = 4, 200 * 365 * 24 * time.Hour
	sets := append(slices.Clone(e.given.Set()), "duration="+amount.Short(min(rarest, longest/failuresPerRun)*failuresPerRun))
	if e.declaresService() {
		sets = append(sets, "clients=null")
		if window := e.longestStep(); rarest > 100*window {
			sets = append(sets, "availability.window="+amount.Short(window))
		}
	}
	return withSets(command, sets) + " --metric unavailability"
}
