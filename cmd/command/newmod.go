package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"golang.org/x/mod/modfile"
	modpath "golang.org/x/mod/module"
	"golang.org/x/mod/sumdb/dirhash"

	"lightcone/experiments/scenario"
)

// requirements are the go.mod and the go.sum of a module in a directory that uses lightcone: with all that lightcone requires, so that
// nothing has to be looked up.
func requirements(module, from, dir string) (mod, sum string, err error) {
	if err := modpath.CheckImportPath(module); err != nil {
		return "", "", fmt.Errorf("lightcone: --module is %q, want the path of a module, such as example.org/mine", module)
	}
	source, version := sourceOf(from)
	data, err := os.ReadFile(filepath.Join(source, "go.mod"))
	sums, sumErr := os.ReadFile(filepath.Join(source, "go.sum"))
	if err := errors.Join(err, sumErr); err != nil {
		return "", "", fmt.Errorf("lightcone: the source of lightcone is not in %q: %w; want --lightcone DIR", source, err)
	}
	theirs, err := modfile.Parse(filepath.Join(source, "go.mod"), data, nil)
	if err != nil {
		return "", "", fmt.Errorf("lightcone: %w", err)
	}
	if theirs.Module == nil || theirs.Module.Mod.Path != scenario.Lightcone {
		return "", "", fmt.Errorf("lightcone: --lightcone is %s, which is another module, want the directory with lightcone's source", source)
	}
	f := &modfile.File{Syntax: &modfile.FileSyntax{}}
	require := []*modfile.Require{{Mod: modpath.Version{Path: scenario.Lightcone, Version: "v0.0.0"}}}
	for _, r := range theirs.Require {
		require = append(require, &modfile.Require{Mod: r.Mod, Indirect: true})
	}
	err = errors.Join(f.AddModuleStmt(module), f.AddGoStmt(theirs.Go.Version))
	f.SetRequireSeparateIndirect(require)
	if version.Path == "" {
		if near, err := filepath.Rel(dir, source); err == nil {
			source = near
		}
		version.Path = filepath.ToSlash(source)
	} else {
		own, sumErr := sumsOf(source, version)
		sums, err = append(sums, own...), errors.Join(err, sumErr)
	}
	err = errors.Join(err, f.AddReplace(scenario.Lightcone, "", version.Path, version.Version), f.AddTool(scenario.Lightcone+"/cmd/detvet"))
	if err != nil {
		return "", "", fmt.Errorf("lightcone: go.mod: %w", err)
	}
	text, err := f.Format()
	return string(text), string(sums), err
}

// sumsOf returns the lines of go.sum for a module that was downloaded to a directory.
func sumsOf(dir string, m debug.Module) (string, error) {
	all, err := dirhash.HashDir(dir, m.Path+"@"+m.Version, dirhash.Hash1)
	mod, modErr := dirhash.Hash1([]string{"go.mod"}, func(name string) (io.ReadCloser, error) { return os.Open(filepath.Join(dir, name)) })
	return fmt.Sprintf("%[1]s %[2]s %[3]s\n%[1]s %[2]s/go.mod %[4]s\n", m.Path, m.Version, all, mod), errors.Join(err, modErr)
}

// sourceOf returns where lightcone's source is: what the user says, or what this program was built from. If that is a module
// that somebody serves, version says which.
func sourceOf(from string) (dir string, version debug.Module) {
	if from != "" {
		whole, err := filepath.Abs(from)
		if err != nil {
			return from, version
		}
		return whole, version
	}
	_, file, _, _ := runtime.Caller(0)
	dir = filepath.Dir(filepath.Dir(filepath.Dir(file)))
	if !strings.Contains(filepath.Base(dir), "@") {
		return dir, version
	}
	built, _ := debug.ReadBuildInfo()
	for _, m := range append(built.Deps, &built.Main) {
		if m.Path == scenario.Lightcone && m.Replace != nil {
			version = *m.Replace
		}
	}
	return dir, version
}
