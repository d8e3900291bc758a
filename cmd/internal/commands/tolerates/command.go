// Package tolerates implements the command tolerates. Its tables come from package tolerance.
package tolerates

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
