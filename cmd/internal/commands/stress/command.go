// Package stress implements the command stress. The cases of a store are in internal/deployment, and those of a system
// of services in internal/services/stress.
package stress

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
