// Package uptime gives a process the clock on which it keeps a fixed schedule across restarts.
package uptime

import (
	"time"

	"lightcone/sim"
)

// Of returns the reading of the node's monotonic clock, as if no reboot had set it back.
//
// Env.Elapsed would do, except that it hides the clock's offset, which a scenario may use to put nodes out of step. After a
// restart, a clock that is behind cannot be told from one that was reset, so it loses that offset.
func Of(env *sim.Env) time.Duration {
	reading := time.Duration(env.Now())
	if env.Incarnation() == 0 {
		return reading
	}
	return max(reading, env.Elapsed())
}
