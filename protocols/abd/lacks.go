package abd

import (
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// lacks returns the function for declare.Instance.Lacks.
func lacks(c quorum.ABDConfig) func(sim.View) (cause, detail string) {
	anyWriter := c
	anyWriter.SingleWriter = false
	anyWriter.Home = false
	return func(v sim.View) (cause, detail string) {
		if anyWriter.Serving(v) {
			return "no writer", "a server to which writes are bound is down or reaches no quorum"
		}
		return "no quorum", "no server reaches enough replicas to both read and write"
	}
}
