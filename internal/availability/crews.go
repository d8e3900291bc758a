package availability

import (
	"fmt"

	"lightcone/experiments/result"
	"lightcone/models/reliability"
)

// Crews is the result for a diagram whose components share repair crews, which serve them in order of failure. It comes
// from a Markov chain, so times to failure and to repair are exponential.
type Crews struct {
	Crews          int      `json:"crews"`
	States         int      `json:"states"` // the number of states of the chain
	Unavailability float64  `json:"unavailability"`
	Frequency      *float64 `json:"failures_per_hour"`
	MUT            *float64 `json:"mut_hours"`
	MDT            *float64 `json:"mdt_hours"`
}

func sharedCrews(d *reliability.Diagram, crews int) (*Crews, reliability.Result, error) {
	chain, works, err := reliability.SharedCrews(d.Parts(), d.Works, crews)
	if err != nil {
		return nil, reliability.Result{}, fmt.Errorf("%w, for --crews", err)
	}
	r, err := chain.Evaluate(works)
	if err != nil {
		return nil, reliability.Result{}, fmt.Errorf("%w, for --crews", err)
	}
	return &Crews{crews, chain.States(), r.Unavailability, result.Known(r.Frequency), result.Known(r.MUT), result.Known(r.MDT)}, r, nil
}
