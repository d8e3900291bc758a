// Package stress implements the command stress. The cases of a store are in cmd/internal/deployment, and those of
// services in cmd/internal/stress.
package stress

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
