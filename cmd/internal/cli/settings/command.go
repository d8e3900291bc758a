// Package settings has the flags that change a scenario, such as --nodes, --crash and --sites, and turns them into overrides.
package settings

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
