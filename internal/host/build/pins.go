package build

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// The command lightcone new --library writes a test module inside a user's module, the host, and pins the host's
// dependencies there. This file checks that the test still builds the code that the host builds.

// PinMark tells the replace directives of that command from the user's.
const PinMark = "// pinned by lightcone"

// Checker is the only third-party module that lightcone's test packages need. It is never pinned, since it is not code
// under test, and those packages do not compile with its older versions.
const Checker = "github.com/anishathalye/porcupine"

var ownModule = strings.TrimSuffix(reflect.TypeFor[builder]().PkgPath(), "/internal/host/build")

var pinLine = regexp.MustCompile(`(\S+)[ \t]+=>.*` + PinMark)

// checkPins returns an error if one of a test's packages differs from the host's. It also reports whether the test's
// module has pins.
func (b *builder) checkPins(ctx context.Context, packages []listedPackage) (hasPins bool, err error) {
	if len(packages) == 0 {
		return false, nil
	}
	own := packages[len(packages)-1].Module // go list puts the test after its dependencies
	host := enclosingModule(own.Dir)
	pinned := pinnedModules(absolute(b.tools.dir, own.GoMod))
	if host == "" || len(pinned) == 0 {
		return false, nil
	}
	tested := map[string]listedPackage{}
	for _, p := range packages {
		isOverridden := p.Module.Main || p.Module.Replace != nil && !pinned[p.Module.Path]
		isOurs := p.Module.Path == ownModule || p.Module.Path == Checker
		if p.Module.Path != "" && !isOverridden && !isOurs {
			tested[p.ImportPath] = p
		}
	}
	if len(tested) == 0 {
		return true, nil
	}
	current, err := b.findIn(ctx, host, slices.Sorted(maps.Keys(tested)))
	if err != nil { // the host does not build, so the pins may be right
		fmt.Fprintf(os.Stderr, "simtest: cannot check that the pins in %s are current: %v\n", own.GoMod, err)
		return true, nil
	}
	stale := map[string]bool{}
	for _, theirs := range current {
		// A package that only the test needs has no files in the host.
		if ours, ok := tested[theirs.ImportPath]; ok && len(theirs.files()) > 0 && !sameSource(ours, theirs) {
			stale[ours.Module.Path] = true
		}
	}
	if len(stale) > 0 {
		const update = "lightcone new --library ."
		return true, fmt.Errorf("the pins are stale: %s now builds with other code for %s\n    to update them, run this in %s: %s",
			host, strings.Join(slices.Sorted(maps.Keys(stale)), ", "), own.Dir, update)
	}
	return true, nil
}

func pinnedModules(goMod string) map[string]bool {
	text, _ := os.ReadFile(goMod) // the build reports a file that cannot be read
	pinned := map[string]bool{}
	for _, match := range pinLine.FindAllSubmatch(text, -1) {
		pinned[string(match[1])] = true
	}
	return pinned
}

// enclosingModule returns the root of the nearest module above a directory, or "".
func enclosingModule(dir string) string {
	for dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}

// findIn lists packages as another module sees them, through its own replace directives, workspace and vendor directory.
func (b *builder) findIn(ctx context.Context, module string, paths []string) ([]listedPackage, error) {
	tools := *b.tools
	tools.dir = module
	args := []string{"list", "-e", "-find", listFormat(), "-overlay=", "-modfile=", "-tags=" + strings.Join(b.flags.tags, ",")}
	return decodePackages(tools.Go(ctx, append(args, paths...)...))
}

// sameSource compares files and not versions, since vendored code can change under one version.
func sameSource(a, b listedPackage) bool {
	differs := func(name string) bool {
		first, _ := os.ReadFile(filepath.Join(a.Dir, name)) // a missing file differs from any source
		second, _ := os.ReadFile(filepath.Join(b.Dir, name))
		return !bytes.Equal(first, second)
	}
	return a.Dir == b.Dir || !slices.ContainsFunc(append(a.files(), b.files()...), differs)
}
