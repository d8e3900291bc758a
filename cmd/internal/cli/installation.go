package cli

import (
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
)

// ModulePath returns the path of lightcone's module. It changes when the module is published.
func ModulePath() string {
	return strings.TrimSuffix(reflect.TypeFor[UsageError]().PkgPath(), "/cmd/internal/cli")
}

// Unpacked returns the path of a directory that a release archive has next to the program, if that directory contains
// the file named by marker. Otherwise it returns "".
func Unpacked(dir, marker string) string {
	program, err := os.Executable()
	if err == nil {
		program, err = filepath.EvalSymlinks(program)
	}
	if err != nil {
		return ""
	}
	dir = filepath.Join(filepath.Dir(program), dir)
	if _, err := os.Stat(filepath.Join(dir, marker)); err != nil {
		return ""
	}
	return dir
}

// SourceOf returns the directory with lightcone's source: the one that the user names, the one in the release archive,
// or the one that this program was built from. If the source is in the module cache, version identifies the module.
func SourceOf(from string) (dir string, version debug.Module) {
	if from != "" {
		whole, err := filepath.Abs(from)
		if err != nil {
			return from, version
		}
		return whole, version
	}
	_, file, _, _ := runtime.Caller(0)
	dir = filepath.Join(filepath.Dir(file), "..", "..", "..")
	if !filepath.IsAbs(dir) { // built with -trimpath, as the release archives are
		if source := Unpacked("source", "go.mod"); source != "" {
			return source, version
		}
	}
	built, ok := debug.ReadBuildInfo()
	if !ok || !strings.Contains(filepath.Base(dir), "@") {
		return dir, version
	}
	for _, m := range append(built.Deps, &built.Main) {
		switch {
		case m.Path != ModulePath():
		case m.Replace != nil:
			version = *m.Replace
		default:
			version = *m
		}
	}
	return dir, version
}

// NameTheSource is the advice in an error about missing source files.
const NameTheSource = "name a clone, or a release archive's folder source, with --lightcone DIR"
