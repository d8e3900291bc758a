// Package plot implements the command plot, which draws the results of a sweep.
package plot

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
