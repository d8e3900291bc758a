// Package nodebuild builds a Go program so that it runs as one node in lockstep; see experiments/maelstrom/lockstep.md.
//
// Most programs need not import this package. It only forwards to an internal package, for the programs that imported
// it in lightcone 0.4.
//
// Deprecated: Use package cmd/command, whose command maelstrom builds Go nodes itself.
package nodebuild

import (
	"context"
	"os"
	"path/filepath"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/host/build"
)

// Program is the source of a main package.
type Program = build.Node

// UnsupportedError means that a program cannot run in lockstep here, although it may be correct.
type UnsupportedError = build.UnsupportedError

// Build builds a program and returns its path in the folder cache. Run it with GOMAXPROCS=1.
func Build(p Program, cache string) (string, error) {
	b, err := build.Build(context.Background(), p.Request())
	if err != nil {
		return "", err
	}
	data, err := os.ReadFile(b.Path)
	if err != nil {
		return "", err
	}
	path := filepath.Join(cache, filepath.Base(b.Path)+"-"+b.Hash)
	return path, atomicfile.Write(path, data, 0o755)
}
