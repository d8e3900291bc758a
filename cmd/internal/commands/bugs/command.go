// Package bugs implements the command bugs, which hunts the planted bugs.
package bugs

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
