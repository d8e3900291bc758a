package services

import (
	"lightcone/experiments/scenario"
	model "lightcone/internal/services/model"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Protocol returns the entry that a catalog needs in order to read scenarios with a services section.
func Protocol() declare.Protocol {
	bug := func(name model.Bug, check, about string) declare.Bug {
		return declare.Bug{Name: string(name), About: about, Property: check, Scenario: "services-hunt"}
	}
	return declare.Of(section{}, build, declare.Protocol{
		Name:     key,
		About:    "Services that queue requests, process them and call each other, as described in a scenario's services section",
		MaxNodes: model.MaxNodes,
		Serves:   true, ReturnsErrors: true,
		Starter: declare.Starter{Set: []string{
			"duration=5s",
			"services={api: {time: 2ms, calls: [{to: db, timeout: 50ms}]}, db: {time: 5ms}}",
			"clients={timeout: 100ms, workload: {loop: open, rate: 50/s}}",
		}},
		Bugs: []declare.Bug{
			bug(model.LostRequest, model.LittlesLaw, "shedding a request also loses the next one"),
			bug(model.IdleWorker, model.WorkConserved, "a worker stays idle after it sheds a request"),
			{Name: string(model.AckBeforeDisk), Property: model.NoMessageLost, Scenario: "services-hunt", NeedsSlowDisk: true,
				About: "a queue responds before the message is durable"},
			bug(model.VolatileTokens, model.OnceOnly, "idempotency tokens are lost in a crash"),
		},
	})
}

// Beside returns the given protocols with [Protocol] appended. If one of them is already named "services", Beside
// returns them unchanged and the services section is unavailable.
func Beside(others []declare.Protocol) []declare.Protocol { return Protocol().AppendTo(others) }

// build only declares that the service's availability can be measured. Bind creates the processes for each run.
func build(x section, _ int) (declare.Instance, error) {
	return declare.Instance{Serving: func(v sim.View) bool { return x.sound.Serving(v) }}, nil
}

var _ scenario.System = (*section)(nil)
