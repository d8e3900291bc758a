// Package lab implements the command lab, which creates, packs and grades labs.
package lab

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
