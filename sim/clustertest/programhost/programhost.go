// Package programhost builds main packages, and runs each as a node in a process of its own.
//
// Most programs need not import this package. It only forwards to internal packages, for the programs that imported it
// in lightcone 0.4.
//
// Deprecated: Use Cluster.Program in package clustertest, or a scenario; see docs/existing-code.md#whole-programs.
package programhost

import (
	"context"

	"lightcone/internal/host"
	"lightcone/internal/host/build"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/program"
	"lightcone/sim"
)

// These types describe programs, a run of them, and its result.
type (
	Source        = build.Source
	Command       = program.Command
	File          = program.File
	RestartPolicy = program.RestartPolicy
	Role          = program.RolePattern
	Node          = program.Node
	Config        = program.Config
	Run           = program.Run
	Result        = program.Result
	Failure       = host.Failure
	Loss          = program.Loss
)

// The restart policies.
const (
	Never     = program.Never
	OnFailure = program.OnFailure
	Always    = program.Always
)

// Check is the name of the property that fails if a program does.
const Check = program.Check

// Build returns the binary of a program. It builds each program once. slow, if not nil, is called if that takes long.
func Build(ctx context.Context, s Source, slow func()) (binary string, err error) {
	b, err := build.Once(ctx, s, slow)
	if err != nil {
		return "", err
	}
	return b.Path, nil
}

// New returns a run whose nodes have not started.
func New(cfg Config) *Run { return program.New(cfg) }

// Drawn returns an event as diagrams show it, or nil if it is noise.
func Drawn(e *sim.Event) *sim.Event { return kernel.Drawn(e) }
