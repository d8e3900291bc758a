// Package testcommand runs the command lightcone test, which docs/flaky-tests.md describes.
//
// Most programs need not import this package. It only forwards to an internal package, for the programs that imported
// it in lightcone 0.4.
//
// Deprecated: Use package cmd/command, whose Run takes the arguments of lightcone test.
package testcommand

import (
	"context"

	"lightcone/internal/gotest"
	"lightcone/sim"
)

// Options has a field for each flag of the command.
type Options = gotest.Options

// DefaultTimeout is the default of the flag -timeout.
const DefaultTimeout = gotest.DefaultTimeout

// ErrBuild means that some packages could not be built. The report names them.
var ErrBuild = gotest.ErrBuild

// Schedulers returns the valid values of Options.Scheduler.
func Schedulers() []string { return gotest.Schedulers() }

// Run tests packages, writes the report, and returns the worst verdict.
func Run(ctx context.Context, o Options) (sim.Verdict, error) { return gotest.Run(ctx, o) }
