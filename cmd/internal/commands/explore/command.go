// Package explore implements the command explore, which runs the model checker, and replays its repros.
package explore

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
