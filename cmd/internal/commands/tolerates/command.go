// Package tolerates implements the command tolerates. Its tables come from cmd/internal/tolerates.
package tolerates

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
