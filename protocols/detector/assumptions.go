package detector

import (
	"slices"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// assumptions returns the failure model. Only a detector with a delay bound claims to be accurate.
func (p Params) assumptions() declare.Assumptions {
	if p.DelayBound == 0 {
		return declare.Benign()
	}
	a := declare.Benign().WithMaxDelay(p.DelayBound).WithMaxDrift(p.DriftBound)
	a.DelayParam = "delay-bound"
	a.StableFrom = sim.Time(p.StableFrom)
	return a
}

// warnings lists the parameters that the chosen mode ignores.
func (p Params) warnings() []declare.Warning {
	onlyFor := func(param string, algorithms ...string) []declare.Warning {
		return declare.IgnoredIf(!slices.Contains(algorithms, p.Algorithm), "with algorithm: "+p.Algorithm, param)
	}
	return slices.Concat(
		onlyFor("timeout", "timeout", "growing", "ping", "swim"),
		onlyFor("step", "growing"),
		onlyFor("delta", "nfd-s"),
		onlyFor("alpha", "nfd-e"),
		onlyFor("threshold", "phi", "phi-exponential"),
		onlyFor("window", "nfd-e", "phi", "phi-exponential"),
		onlyFor("min-sd", "phi"),
		onlyFor("helpers", "swim"),
		onlyFor("in-turn", "swim"),
		declare.IgnoredIf(p.DelayBound == 0, "without a delay-bound", "drift-bound"),
	)
}
