package sweep

import (
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
)

// aggregated is implemented by the Account.Books of a system whose clients keep no history, as those of services.
type aggregated interface {
	// WhyStuck explains why the system has not recovered after its faults ended. It returns "" for any other run.
	WhyStuck() string
	// SteadyLatencies returns the latencies by period, or nil if the load varies.
	SteadyLatencies() []meter.Period
}

func whyStuck(o *scenario.Outcome) string {
	if a, ok := o.Account.Books.(aggregated); ok {
		return a.WhyStuck()
	}
	return ""
}

func steadyLatencies(o *scenario.Outcome) []meter.Period {
	if a, ok := o.Account.Books.(aggregated); ok {
		return a.SteadyLatencies()
	}
	return nil
}
