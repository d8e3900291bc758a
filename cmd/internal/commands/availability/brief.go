package availability

import (
	"fmt"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/availability"
	"lightcone/internal/availability/blocks"
	"lightcone/internal/text/readable"
	"lightcone/internal/text/spell"
	"lightcone/models/reliability"
)

// reportBriefly prints the answer for a solved system, and the tables that the flags ask for. By default, that is the table of the
// components that matter most.
func (c *command) reportBriefly(r *availability.Report, f diagramFlags) {
	setup := r.Diagram
	if r.Tree != nil {
		setup = treeSize(r)
	}
	fmt.Fprintln(c.Out, spell.Shorten(strings.Join(strings.Fields(setup), " "), c.Width()-len("..."), "..."))
	c.PrintAnswer(conclusion(r, blocks.Limits(f.goals)))
	c.reportTarget(r)
	hasOtherTable := r.Mission != nil || f.query.Simulate || f.wantsCuts
	switch {
	case r.LacksMission():
	case r.Crews == nil && !hasOtherTable:
		c.reportMainParts(r)
	case r.Crews != nil && hasOtherTable:
		fmt.Fprintln(c.Out, ownCrews)
	}
	c.reportMission(r, blocks.Limits(f.goals))
	if f.wantsCuts {
		if r.Unrepaired && !r.LacksMission() {
			fmt.Fprintln(c.Out, "\nthe cut sets at the end of the mission")
		}
		c.reportCuts(r)
	}
	c.reportSimulation(r)
	c.reportUnused(r)
}

// conclusion returns the main result as a sentence.
func conclusion(r *availability.Report, limits []float64) string {
	steady := func(up, down float64) string {
		downtime := availability.Lasting(reliability.Downtime(down, reliability.Year))
		return fmt.Sprintf("%s of the time; down %s a year", percentUpOfBoth(up, down, limits...), downtime)
	}
	switch {
	case r.Crews != nil:
		down := r.Crews.Unavailability
		return fmt.Sprintf("With %s, available %s.", several(float64(r.Crews.Crews), "repair crew"), steady(1-down, down))
	case r.Tree != nil:
		return fmt.Sprintf("The probability of %s is %s.", r.Tree.Top, blocks.Apart(r.Unavailability, 6, limits...))
	case r.LacksMission():
		return meanLife(r)
	case r.Unrepaired: // the table of the mission is the answer
		return ""
	}
	text := "Available " + steady(r.Availability, r.Unavailability)
	if r.Frequency != nil && *r.Frequency > 0 {
		text += fmt.Sprintf(", with an outage of %s every %s on average", lasting(orInf(r.MDT)), availability.Lasting(1 / *r.Frequency))
	}
	return text + "."
}

// meanLife returns the result for a system with components that are never repaired, if there is no mission.
func meanLife(r *availability.Report) string {
	switch {
	case r.NeverFails():
		return "The system never fails."
	case r.RepairsSome():
		return "Some components are never repaired. The mean time to the first failure is " + blocks.MeanLife(r) + "."
	}
	return "Without repair, the mean life is " + blocks.MeanLife(r) + "."
}

// reportMainParts prints the components with the greatest Fussell-Vesely importance.
func (c *command) reportMainParts(r *availability.Report) {
	const maxParts = 10
	var t cli.Table
	if r.Tree == nil {
		t.Row("component", "availability", "share of the downtime", "")
	} else {
		t.Row("event", "probability", "share of the failures", "")
	}
	for _, p := range r.Parts[:min(len(r.Parts), maxParts)] {
		own := percentUpOfBoth(1-p.Unavailability, p.Unavailability)
		if r.Tree != nil {
			own = scientific(p.Unavailability)
		}
		var share, remark string
		if p.FussellVesely != nil {
			share = cli.Number(readable.Round(100**p.FussellVesely, 3)) + " %"
		}
		if p.SinglePoint {
			remark = "single point of failure"
		}
		t.Row(spell.Shorten(p.Name, 40, "..."), own, share, remark)
	}
	t.Trim()
	fmt.Fprintln(c.Out)
	c.PrintTable(t)
	if more := len(r.Parts) - maxParts; more > 0 {
		fmt.Fprintf(c.Out, "  and %d more (--verbose)\n", more)
	}
	if len(r.Parts) > len(r.SinglePoints) && r.Monotone {
		fmt.Fprintln(c.Out, "  The shares overlap where it takes several failures.")
	}
	c.explainNames(r)
}
