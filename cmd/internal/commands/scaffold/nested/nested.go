// Package nested writes a test module inside a user's module, the host, for lightcone new --library.
//
// If the host required lightcone, Go would raise the host's dependencies to lightcone's versions, and so change the code
// under test. The nested module requires both instead, and pins each of the host's dependencies with a replace directive.
// No file of the host is changed.
package nested

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"lightcone/internal/host/build"
)

//go:embed _adapter/*
var adapter embed.FS

// Config describes a nested module.
type Config struct {
	Dir       string // an absolute path inside the host
	Module    string // the path of a new module; "" means the directory's import path in the host
	Lightcone Pin
	GoVersion string // of lightcone's go.mod
	Sums      string // lightcone's go.sum
}

// Result says what Write has done.
type Result struct {
	Host    string // the host's module path
	Created bool   // false if an existing module was updated
	Pinned  int    // the number of the host's dependencies
	Notes   []string
}

// Write creates a nested module with an adapter, or updates the pins of an existing one and keeps its code. If it fails,
// it leaves a new module's directory empty, and an existing module's go.mod and go.sum as they were.
func Write(c Config) (_ *Result, err error) {
	mod, err := readNested(c.Dir)
	if err != nil {
		return nil, err
	}
	h, err := findHost(c.Dir)
	if err != nil {
		return nil, err
	}
	r := &Result{Host: h.path(), Created: mod == nil}
	if r.Created {
		name := cmp.Or(c.Module, path.Join(h.path(), LocalPath(h.dir, c.Dir)))
		if mod, err = newGoMod(name, c.GoVersion); err != nil {
			return nil, err
		}
	} else if name := mod.Module.Mod.Path; c.Module != "" && c.Module != name {
		return nil, fmt.Errorf("--module is %s, but %s already holds %s; leave the flag out", c.Module, c.Dir, name)
	}

	restore := preserve(c.Dir, "go.mod", "go.sum", "go.work")
	defer func() {
		if err != nil {
			err = errors.Join(err, restore())
			if r.Created {
				err = errors.Join(err, os.RemoveAll(filepath.Join(c.Dir, vendorCopy)))
			}
		}
	}()
	if err := writeModule(c, h, mod, r); err != nil {
		return nil, err
	}
	if !r.Created {
		return r, nil
	}
	files, err := fs.Sub(adapter, "_adapter")
	if err != nil {
		return nil, err
	}
	return r, os.CopyFS(c.Dir, files)
}

// writeModule writes go.mod, go.sum and, inside a workspace, go.work.
func writeModule(c Config, h *host, mod *modfile.File, r *Result) error {
	pins, err := h.pins(c.Dir)
	if err != nil {
		return err
	}
	unpinned := []string{c.Lightcone.Path, build.Checker, mod.Module.Mod.Path}
	pins = slices.DeleteFunc(pins, func(p Pin) bool { return slices.Contains(unpinned, p.Path) })
	r.Pinned = len(pins) - 1 // the host is no dependency
	overridden, err := setPins(mod, append(pins, c.Lightcone))
	if err != nil {
		return err
	}
	for _, name := range overridden {
		r.Notes = append(r.Notes, fmt.Sprintf("Kept your own replace directive for %s.", name))
	}
	if h.vendor != "" {
		r.Notes = append(r.Notes, fmt.Sprintf("The vendored modules are copied to %s, since a module cannot use another's vendor directory.", vendorCopy))
	}

	write := func(name, text string) error { return os.WriteFile(filepath.Join(c.Dir, name), []byte(text), 0o644) }
	err = errors.Join(
		os.MkdirAll(c.Dir, 0o755),
		write("go.mod", string(modfile.Format(mod.Syntax))),
		write("go.sum", mergeSums(c.Sums, sumsIn(h.dir), sumsIn(c.Dir))))
	if err != nil {
		return err
	}
	err = resolve(c, h, r.Created)
	if err != nil || h.workspace == "" || exists(filepath.Join(c.Dir, "go.work")) {
		return err
	}
	r.Notes = append(r.Notes, "The module has its own go.work, which keeps it out of your workspace.")
	_, err = goCommand(c.Dir, filepath.Join(c.Dir, "go.work"), "work", "init", ".")
	return err
}

// resolve lets the go command complete go.mod and go.sum. go mod tidy would drop what the adapter has yet to import, and can
// fail on the tests of dependencies.
func resolve(c Config, h *host, isNew bool) error {
	// The adapter will import the host or, if the host has no packages, a library that it requires.
	packages := []string{"-e", h.path() + "/..."}
	if own, err := goCommand(c.Dir, "off", "list", "-mod=mod", "-e", "-find", h.path()+"/..."); err == nil && len(own) == 0 {
		for _, r := range h.mod.Require {
			packages = append(packages, r.Mod.Path+"/...")
		}
	}
	lists := [][]string{{c.Lightcone.Path + "/protocols/kv"}, packages}
	if !isNew {
		lists = append(lists, []string{"-e", "-test", "./..."}) // -e, since the user's code need not compile yet
	}
	// go.mod must list every module that provides a package, but go list adds only those that are imported already.
	const requireFlags = "{{with .Module}}{{if not .Main}}-require={{.Path}}@{{.Version}}{{end}}{{end}}"
	var flags []string
	for _, list := range lists {
		out, err := goCommand(c.Dir, "off", append([]string{"list", "-mod=mod", "-deps", "-f", requireFlags}, list...)...)
		if err != nil {
			return err
		}
		flags = append(flags, strings.Fields(string(out))...)
	}
	slices.Sort(flags)
	if _, err := goCommand(c.Dir, "off", append([]string{"mod", "edit"}, slices.Compact(flags)...)...); err != nil {
		return err
	}
	// The new requirements can raise each other's versions. Listing a module loads the whole graph, which settles them.
	_, err := goCommand(c.Dir, "off", "list", "-mod=mod", "-m", "-e", c.Lightcone.Path+"/...")
	return err
}

// readNested returns the go.mod that an earlier Write has left in dir, or nil if dir is new or empty.
func readNested(dir string) (*modfile.File, error) {
	const want = "want a new or empty directory inside your module, such as hunt, or one that --library has written"
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w, %s", err, want)
	}
	if len(entries) == 0 {
		return nil, nil
	}
	if !exists(filepath.Join(dir, "go.mod")) {
		return nil, fmt.Errorf("%s holds %s, %s", dir, entries[0].Name(), want)
	}
	mod, err := readGoMod(dir)
	if err == nil && !slices.ContainsFunc(mod.Replace, isPin) {
		return nil, fmt.Errorf("%s holds the module %s, %s", dir, mod.Module.Mod.Path, want)
	}
	return mod, err
}

func newGoMod(name, goVersion string) (*modfile.File, error) {
	if err := module.CheckImportPath(name); err != nil {
		return nil, fmt.Errorf("%w; choose another directory, or set --module", err)
	}
	const text = `// "lightcone new --library ." rewrites the lines marked "pinned". Remove a line's mark to keep your own version.
module %s

go %s
`
	return modfile.Parse("go.mod", fmt.Appendf(nil, text, name, goVersion), nil)
}

// sumsIn returns a module's go.sum. Without one, the go command fetches the sums.
func sumsIn(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "go.sum"))
	return string(text)
}

func mergeSums(files ...string) string {
	lines := strings.FieldsFunc(strings.Join(files, "\n"), func(r rune) bool { return r == '\n' || r == '\r' })
	slices.Sort(lines)
	return strings.Join(slices.Compact(lines), "\n") + "\n"
}

// preserve returns a function that puts files back as they are now, and removes those that do not exist yet.
func preserve(dir string, names ...string) (restore func() error) {
	contents := make([][]byte, len(names))
	readErrs := make([]error, len(names))
	for i, name := range names {
		contents[i], readErrs[i] = os.ReadFile(filepath.Join(dir, name))
	}
	return func() (err error) {
		for i, name := range names {
			file := filepath.Join(dir, name)
			if errors.Is(readErrs[i], fs.ErrNotExist) {
				err = errors.Join(err, os.RemoveAll(file))
			} else if now, _ := os.ReadFile(file); readErrs[i] == nil && !slices.Equal(now, contents[i]) {
				err = errors.Join(err, os.WriteFile(file, contents[i], 0o644))
			}
		}
		return err
	}
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}
