package scaffold

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"

	"golang.org/x/mod/modfile"
	modpath "golang.org/x/mod/module"
	"golang.org/x/mod/sumdb/dirhash"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/commands/scaffold/nested"
)

// testOnly lists the modules that only lightcone's own tests need. A new module does not require them.
var testOnly = []string{
	"github.com/chromedp/cdproto", "github.com/chromedp/chromedp", "github.com/coder/websocket",
	"github.com/santhosh-tekuri/jsonschema/v6", "github.com/stretchr/testify", "go.yaml.in/yaml/v3", "golang.org/x/exp", "golang.org/x/sync",
}

// requirements returns the go.mod and go.sum of a new module in dir. They list the modules that the command and its tests are built
// from, as go mod tidy would, so that no version has to be looked up.
func requirements(module, from, dir string) (mod, sum string, err error) {
	if err := modpath.CheckImportPath(module); err != nil {
		return "", "", fmt.Errorf("lightcone: --module is %q, want the path of a module, such as example.org/mine", module)
	}
	source, version := cli.SourceOf(from)
	data, err := os.ReadFile(filepath.Join(source, "go.mod"))
	sums, sumErr := os.ReadFile(filepath.Join(source, "go.sum"))
	if err := errors.Join(err, sumErr); err != nil {
		return "", "", fmt.Errorf("lightcone: cannot find lightcone's source in %q: %w; name its directory with --lightcone DIR", source, err)
	}
	theirs, err := modfile.Parse(filepath.Join(source, "go.mod"), data, nil)
	if err != nil {
		return "", "", fmt.Errorf("lightcone: %w", err)
	}
	if theirs.Module == nil || theirs.Module.Mod.Path != cli.ModulePath() {
		return "", "", fmt.Errorf("lightcone: --lightcone is %s, which is another module, want the directory with lightcone's source", source)
	}
	f := &modfile.File{Syntax: &modfile.FileSyntax{}}
	own := &modfile.Require{Mod: modpath.Version{Path: cli.ModulePath(), Version: "v0.0.0"}}
	published := version.Path == cli.ModulePath()
	if published {
		own.Mod.Version = version.Version
	}
	require := []*modfile.Require{own}
	for _, r := range theirs.Require {
		if !slices.Contains(testOnly, r.Mod.Path) {
			require = append(require, &modfile.Require{Mod: r.Mod, Indirect: true})
		}
	}
	err = errors.Join(f.AddModuleStmt(module), f.AddGoStmt(theirs.Go.Version))
	f.SetRequireSeparateIndirect(require)
	if version.Path == "" {
		version.Path = nested.LocalPath(dir, source)
	} else {
		lines, sumErr := sumsOf(source, version)
		sums, err = append(sums, lines...), errors.Join(err, sumErr)
	}
	if !published {
		err = errors.Join(err, f.AddReplace(cli.ModulePath(), "", version.Path, version.Version))
	}
	err = errors.Join(err, f.AddTool(cli.ModulePath()+"/cmd/detvet"))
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
