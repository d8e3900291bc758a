package cli

import (
	"os"

	"lightcone/internal/realcode/maelstrom"
	"lightcone/internal/realcode/programs"
	"lightcone/sim"
)

// Exit codes.
const (
	ExitPass           = 0
	ExitFailed         = 1 // a property or a check failed
	ExitUsage          = 2 // the command line, the scenario or the output directory is invalid
	ExitNondeterminism = 3 // two runs of the same seed differed
	ExitUndecided      = 4 // a limit was reached, or a checker gave up
)

// Exit ends the process and its children.
func Exit(code int) {
	maelstrom.Shutdown() // an interrupt abandons runs in flight
	programs.Shutdown()
	os.Exit(code)
}

// ExitCode returns the exit code for a verdict.
func ExitCode(v sim.Verdict) int {
	switch v {
	case sim.Pass, sim.Unseen:
		return ExitPass
	case sim.Undecided, sim.LimitReached:
		return ExitUndecided
	case sim.Nondeterminism:
		return ExitNondeterminism
	}
	return ExitFailed
}
