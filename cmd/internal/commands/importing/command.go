// Package importing implements the command import, which turns distributed traces into a scenario.
package importing

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
