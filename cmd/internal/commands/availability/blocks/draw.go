package blocks

import (
	"lightcone/experiments/result"
	"lightcone/internal/draw/blockdiagram"
	"lightcone/internal/input/document"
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
	description := document.Shorten(s.Diagram, 300)
	if d.Weakest != "" {
		description += ". The weakest component is " + d.Weakest + "."
	}
	return []result.File{{Name: "diagram.svg", Data: blockdiagram.SVG(description, d)}}, nil
}
