// Package list implements the commands list, schema and classics, which describe the catalog.
package list

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
