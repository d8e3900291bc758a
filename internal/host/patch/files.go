// Package patch holds the changes to Go's standard library that let the simulator run unmodified code.
//
// The patch is applied to copies of the affected files, which the go command's -overlay flag substitutes during one
// build. The installed toolchain is never modified. The patch is in patch.go, handlers.go and the folder std.
package patch

import (
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// source has the new files, and the code that decides what a patch does.
//
//go:embed std edit.go files.go guest.go handlers.go patch.go
var source embed.FS

// Hash returns a value that changes whenever the result of Files for the same toolchain may.
func (p Patch) Hash() string {
	h := sha256.New()
	fmt.Fprintln(h, p.name)
	for _, files := range []fs.FS{source, host.Source, sim.Source()} {
		fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error {
			data, _ := fs.ReadFile(files, name) // only a folder cannot be read
			fmt.Fprintln(h, name, len(data))
			h.Write(data)
			return nil
		})
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}

// Supports returns an error unless the patch supports a Go version, such as go1.26.3.
func Supports(goVersion string) error {
	if !slices.Contains(Versions, release(goVersion)) {
		return fmt.Errorf("%s is not supported: use %s, for example with GOTOOLCHAIN=%s.0",
			goVersion, strings.Join(Versions, " or "), Versions[len(Versions)-1])
	}
	return nil
}

// release returns the release of a Go version: go1.26 for "go1.26.3 X:experiment".
func release(goVersion string) string {
	name, _, _ := strings.Cut(goVersion, " ")
	return version.Lang(name)
}

// Files returns the contents of all files that the patch changes or adds, by their paths below GOROOT/src.
func (p Patch) Files(goroot, goVersion string) (map[string]string, error) {
	files, err := p.patched(goroot, goVersion)
	if err != nil || !p.hasGuest() {
		return files, err
	}
	guest, err := guestFiles()
	maps.Copy(files, guest)
	return files, err
}

// patched is like Files, without package guest. Its error lists every edit that does not apply.
func (p Patch) patched(goroot, goVersion string) (map[string]string, error) {
	files := map[string]string{}
	var errs []error
	for _, e := range p.edits {
		if e.version != "" && e.version != release(goVersion) {
			continue
		}
		for i, name := range strings.Fields(e.files) {
			if err := applyTo(files, goroot, name, e, e.placesIn(i)); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", name, err))
			}
		}
	}
	if len(errs) > 0 {
		return nil, fmt.Errorf("the patch does not apply to %s; use an official Go release:\n%w", goVersion, errors.Join(errs...))
	}
	for name, src := range files {
		files[name] = importRuntime(src)
	}
	for name, original := range p.added {
		src, err := source.ReadFile("std/" + original)
		if err != nil {
			return nil, err
		}
		files[name] = string(src)
	}
	return files, nil
}

func applyTo(files map[string]string, goroot, name string, e edit, want int) error {
	src, ok := files[name]
	if !ok {
		original, err := os.ReadFile(filepath.Join(goroot, "src", name))
		if err != nil {
			return err
		}
		src = string(original)
	}
	src, places, err := e.apply(src)
	if err != nil {
		return err
	}
	if places != want {
		return fmt.Errorf("%q matches %s, want %d", e.target, prose.Count(places, "place"), want)
	}
	files[name] = src
	return nil
}
