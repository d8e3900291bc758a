package seriesparallel

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/blockdiagram"
	"lightcone/internal/studies"
	"lightcone/models/reliability"
)

// drawing returns the block diagrams of the scenario's own system and of the basic arrangements.
func drawing(r *studies.Report, all []studies.DiagramWays) ([]result.File, error) {
	own, err := ownDiagram(r)
	if err != nil {
		return nil, err
	}
	diagrams := []blockdiagram.Diagram{own}
	for _, i := range drawn {
		parsed, err := reliability.Parse(all[i].Text)
		if err != nil {
			return nil, err
		}
		d := blockdiagram.Diagram{Heading: []string{all[i].Name, upText(all[i].Exact.Unavailability, exactDigits)}, Shares: map[string]string{}}
		for n, b := range parsed.Blocks() {
			if b.Kind == "part" {
				b.Name = string(rune('A' + n))
				d.Shares[b.Name] = fmt.Sprintf("%.0f %%", 100*up)
			}
			d.Blocks = append(d.Blocks, blockdiagram.Block(b))
		}
		diagrams = append(diagrams, d)
	}
	description := "Block diagrams, with the share of the time that each component is up."
	for _, d := range diagrams {
		description += " " + strings.Join(d.Heading, ": ") + "."
	}
	return []result.File{{Name: "diagram.svg", Data: blockdiagram.SVG(description, diagrams...)}}, nil
}

// ownDiagram returns the scenario's diagram, with the availabilities that its run has measured.
func ownDiagram(r *studies.Report) (blockdiagram.Diagram, error) {
	d := blockdiagram.Diagram{Heading: []string{"the scenario's nodes, as measured"}, Shares: map[string]string{}}
	parsed, err := r.Plan.Scenario.Availability.Diagram(r.Plan.Scenario.NodeCount(), scenario.AlwaysUp)
	if err != nil {
		return d, err
	}
	for _, b := range parsed.Blocks() {
		d.Blocks = append(d.Blocks, blockdiagram.Block(b))
	}
	served := r.Own.Served
	if served == nil || served.Length() <= 0 {
		return d, nil
	}
	length := served.Length().Seconds()
	d.Heading = append(d.Heading, upText(1-served.Up().Seconds()/length, 2))
	for id, node := range served.Nodes {
		down := 0.0
		for _, span := range slices.Concat(node.Down, node.Paused) {
			down += span.Length().Seconds()
		}
		d.Shares[fmt.Sprint("n", id)] = fmt.Sprintf("%.1f %%", math.Max(0, 100*(1-down/length)))
	}
	return d, nil
}

func upText(unavailability float64, digits int) string {
	text, _ := percentages(unavailability, digits)
	return "up " + text
}
