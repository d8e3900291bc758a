// Package scaffold implements the command new, which writes a module from a template.
package scaffold

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
