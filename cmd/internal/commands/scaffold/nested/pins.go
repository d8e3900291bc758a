package nested

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"lightcone/internal/host/build"
)

// Pin fixes the code of one module, whichever version of it Go selects.
type Pin struct {
	Path    string
	Target  module.Version // without a version, its path is a directory, relative to the nested module
	Require string         // the version to require; "" if other modules' requirements are enough
}

// pinMark tells our replace directives from the user's.
const pinMark = build.PinMark

func isPin(r *modfile.Replace) bool {
	return slices.ContainsFunc(r.Syntax.Suffix, func(c modfile.Comment) bool { return strings.TrimSpace(c.Token) == pinMark })
}

// setPins replaces the pins of a go.mod. It returns the modules that the user has replaced, which it does not pin.
func setPins(mod *modfile.File, pins []Pin) (overridden []string, err error) {
	own := map[string]bool{}
	for _, r := range mod.Replace {
		if old := r.Old; isPin(r) {
			// The requirement goes too, since its version may not exist without the pin.
			err = errors.Join(err, mod.DropRequire(old.Path), mod.DropReplace(old.Path, old.Version))
		} else {
			own[old.Path] = true
		}
	}
	mod.Cleanup()

	block := &modfile.LineBlock{Token: []string{"replace"}}
	for _, p := range pins {
		if p.Require != "" {
			err = errors.Join(err, mod.AddRequire(p.Path, p.Require))
		}
		if own[p.Path] {
			overridden = append(overridden, p.Path)
			continue
		}
		line := &modfile.Line{InBlock: true, Token: []string{p.Path, "=>", modfile.AutoQuote(p.Target.Path)}}
		if p.Target.Version != "" {
			line.Token = append(line.Token, p.Target.Version)
		}
		line.Suffix = []modfile.Comment{{Token: pinMark, Suffix: true}}
		block.Line = append(block.Line, line)
	}
	mod.Syntax.Stmt = append(mod.Syntax.Stmt, block)
	mod.SortBlocks()
	return overridden, err
}

// placeholderVersion returns a version with which a module in a directory can be required.
func placeholderVersion(path string) string {
	if _, major, ok := module.SplitPathVersion(path); ok && major != "" {
		return module.PathMajorPrefix(major) + ".0.0"
	}
	return "v0.0.0"
}

// LocalPath returns the path of source for a replace directive in dir. Go treats a path as a directory only if it is
// absolute or starts with a dot.
func LocalPath(dir, source string) string {
	near, err := filepath.Rel(dir, source)
	switch {
	case err != nil:
		return filepath.ToSlash(source)
	case strings.HasPrefix(near, ".."):
		return filepath.ToSlash(near)
	}
	return "./" + filepath.ToSlash(near)
}
