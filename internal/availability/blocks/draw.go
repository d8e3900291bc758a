package blocks

import (
	"fmt"

	"lightcone/experiments/result"
	"lightcone/internal/draw/blockdiagram"
	"lightcone/internal/input/document"
	"lightcone/models/reliability"
)

// drawing returns the block diagram of the chosen point as SVG.
func (s *Study) drawing() ([]result.File, error) {
	parsed, err := s.Chosen.Source.Parse()
	if err != nil {
		return nil, err
	}
	d := blockdiagram.Diagram{Shares: map[string]string{}, Weakest: weakest(s.Report)}
	if len(s.Parts) > 1 && areAllAlike(s.Parts[:2]) { // neither is the weakest
		d.Weakest = ""
	}
	for _, b := range parsed.Blocks() {
		d.Blocks = append(d.Blocks, blockdiagram.Block(b))
	}
	for _, p := range s.Parts {
		d.Shares[p.Name] = PercentUp(p.Unavailability)
	}
	d.Standbys = map[string]blockdiagram.Standby{}
	for _, p := range parsed.Parts() {
		if s.LacksMission() && p.MTTF > 0 {
			d.Shares[p.Name] = mttfOf(p)
		}
		if g, ok := p.Standby(); ok {
			d.Standbys[p.Name] = standbyOf(g)
		}
	}
	description := document.Shorten(s.Diagram, 300)
	if d.Weakest != "" {
		description += ". The weakest component is " + d.Weakest + "."
	}
	return []result.File{{Name: "diagram.svg", Data: blockdiagram.SVG(description, d)}}, nil
}

func mttfOf(p reliability.Part) string { return "MTTF " + inHours(p.MTTF) }

// standbyOf describes a standby group for the drawing.
func standbyOf(g reliability.StandbyGroup) blockdiagram.Standby {
	drawn := blockdiagram.Standby{Rule: "cold standby"}
	if g.Dormant > 0 {
		drawn.Rule = fmt.Sprint("warm standby, dormant=", g.Dormant)
	}
	if g.Switch < 1 {
		drawn.Rule += fmt.Sprint(", switch=", g.Switch)
	}
	for i, unit := range g.Units {
		role := "spare"
		if i == 0 {
			role = "active"
		}
		drawn.Units = append(drawn.Units, blockdiagram.Unit{Name: unit.Name, Role: role, Life: mttfOf(unit)})
	}
	return drawn
}
