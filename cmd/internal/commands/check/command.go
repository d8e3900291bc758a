// Package check implements the command check, which checks recorded histories.
package check

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
