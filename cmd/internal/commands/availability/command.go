// Package availability implements the command availability, which solves block diagrams.
package availability

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
