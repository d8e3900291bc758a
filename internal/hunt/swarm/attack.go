package swarm

import (
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/faults"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// attackOn returns what the adversary may do in the runs of a sampled scenario. It returns false if that is nothing.
func (s written) attackOn(sampled *scenario.Scenario, assumes declare.Assumptions) (faults.Attack, bool) {
	// A protocol may rely on a fault's fixed time or length, and the adversary would overlap or shorten that fault.
	if sampled.System() != nil || sampled.Duration == 0 || s.anyRigid() || (written{Scenario: sampled}).anyRigid() {
		return faults.Attack{}, false
	}
	network := &s.Network
	if s.samplesNetwork() { // unlike a variation, the swarm section may forbid losses or delays
		network = &sampled.Network
	}
	a := faults.Allowed(sampled, network, assumes)
	if s.requestsOperations() {
		a.Model.Operations = operationsOf(sampled)
	}
	return a, a.CanAct()
}

// samplesNetwork reports whether the swarm section chooses a key of the network.
func (s written) samplesNetwork() bool {
	return slices.ContainsFunc(s.held[len(s.set):], func(path []document.Step) bool { return path[0].Name == "network" })
}

// CanAttack reports whether the scenario allows the adversary any fault.
func (x *Space) CanAttack() bool { return x.scenario.replaces != nil }

// DrawAttacked is like [Space.Draw], but leaves to the adversary the faults that it can inject. The settings are not Attacked if
// none that were tried allow it any.
func (x *Space) DrawAttacked(seed uint64) Settings {
	most := Stalling
	if r := sim.NewRand(seed, sim.ForStudy, forRecovery); r.Bool(x.recoveringShare) {
		most = Harsh // so that the run can check liveness
	}
	for n := range uint64(tries) {
		picks := x.picks(seed, n, most)
		if most == Stalling {
			x.scenario.narrowToFocus(x.choices, picks, seed)
		}
		if s, err := x.at(picks, true); err == nil {
			return s
		}
	}
	return x.Draw(seed)
}

// forRecovery identifies the random stream of DrawAttacked.
const forRecovery = 0x5c

// recoveringShare returns the share of the adversary's runs whose settings must let the protocol recover. Such settings leave out
// the busy clients and short timeouts that most bugs of a store need.
func (s written) recoveringShare(in declare.Instance) float64 {
	switch {
	case s.Budget != nil && s.Budget.Healed != nil:
		return 0.5
	case in.Progress != nil:
		return 0.1
	}
	return 0
}

// Attacked reports whether the settings leave faults to the adversary.
func (s Settings) Attacked() bool { return s.attacked }

// WithAttack returns the settings with Attacked set. It completes [Space.Restore].
func (s Settings) WithAttack() Settings {
	s.attacked = true
	return s
}

// WithoutAttack returns the settings with the scenario's own faults.
func (s Settings) WithoutAttack() Settings {
	s.attacked = false
	return s
}

// Attack returns what the adversary may do under the settings, to a protocol with the given assumptions. It returns false if that
// is nothing.
func (s Settings) Attack(assumes declare.Assumptions) (faults.Attack, bool) {
	return s.space.scenario.attackOn(s.Scenario, assumes)
}

// Unattacked returns the faults of a seed that an attack does not replace.
func (s Settings) Unattacked(a faults.Attack, seed uint64) (sim.Schedule, error) {
	rest := *s.Scenario
	rest.Faults = nil
	isBudgeted := faults.LimitsFaulty(&rest) // the adversary takes the whole budget, since it does not know of the other faults
	for i, f := range s.Scenario.Faults {
		if !a.Replaces[i] && (!isBudgeted || f.Kind == "ask") {
			rest.Faults = append(rest.Faults, f)
		}
	}
	if isBudgeted {
		rest.Domains = nil
	}
	plan, err := rest.DrawFaults(seed)
	return plan.Schedule(), err
}
