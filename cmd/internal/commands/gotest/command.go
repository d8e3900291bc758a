// Package gotest implements the command test. Package internal/realcode/gotest runs the tests.
package gotest

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
