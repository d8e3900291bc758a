package nested

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
)

// host is the user's module.
type host struct {
	dir       string
	mod       *modfile.File
	workspace string // the go.work that the go command finds there, or ""
	vendor    string // the vendor directory that the host is built from, or ""
}

func (h *host) path() string { return h.mod.Module.Mod.Path }

// findHost returns the module that encloses a directory.
func findHost(nested string) (h *host, err error) {
	h = &host{dir: filepath.Dir(nested)}
	for !exists(filepath.Join(h.dir, "go.mod")) {
		if h.dir == filepath.Dir(h.dir) {
			return nil, fmt.Errorf("%s is not inside a Go module; name a directory below your library's go.mod, or run go mod init first", nested)
		}
		h.dir = filepath.Dir(h.dir)
	}
	if h.mod, err = readGoMod(h.dir); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(h.mod.Replace, isPin) {
		return nil, fmt.Errorf("%s is a test module already; to update it, run lightcone new --library . there", h.dir)
	}
	out, err := goCommand(h.dir, os.Getenv("GOWORK"), "env", "-json", "GOWORK", "GOFLAGS")
	if err != nil {
		return nil, err
	}
	var env struct{ GOWORK, GOFLAGS string }
	if err := json.Unmarshal(out, &env); err != nil {
		return nil, err
	}

	vendor := filepath.Join(h.dir, "vendor")
	usesVendor := h.mod.Go != nil && version.Compare("go"+h.mod.Go.Version, "go1.14") >= 0 // the go command's rule
	if env.GOWORK != "" && env.GOWORK != "off" {
		h.workspace = env.GOWORK
		vendor = filepath.Join(filepath.Dir(h.workspace), "vendor")
		list, _ := os.ReadFile(filepath.Join(vendor, "modules.txt"))
		usesVendor = bytes.HasPrefix(list, []byte("## workspace"))
	}
	if strings.Contains(env.GOFLAGS, "-mod=") {
		usesVendor = strings.Contains(env.GOFLAGS, "-mod=vendor")
	}
	if usesVendor && exists(filepath.Join(vendor, "modules.txt")) {
		h.vendor = vendor
	}
	return h, nil
}

func readGoMod(dir string) (*modfile.File, error) {
	name := filepath.Join(dir, "go.mod")
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	mod, err := modfile.Parse(name, data, nil)
	if err == nil && mod.Module == nil {
		return nil, fmt.Errorf("%s has no module line; add one", name)
	}
	return mod, err
}

// listedModule is a module in the output of go list -m -json.
type listedModule struct {
	Path, Version, Dir string
	Main               bool
	Replace            *listedModule
}

// pins returns a pin for the host and for each module of its build list. That includes the modules that only other
// platforms or build tags need.
func (h *host) pins(nested string) (pins []Pin, err error) {
	out, err := h.listModules()
	if err != nil {
		return nil, err
	}
	hasHost := false
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var m listedModule
		if err := decoder.Decode(&m); err != nil {
			return nil, err
		}
		hasHost = hasHost || m.Main && m.Path == h.path()
		code := cmp.Or(m.Replace, &m)
		pin := Pin{Path: m.Path, Target: module.Version{Path: code.Path, Version: code.Version}}
		if code.Version == "" {
			if !exists(filepath.Join(code.Dir, "go.mod")) {
				return nil, fmt.Errorf("%s replaces %s with %s, which has no go.mod; fix that replace directive", h.path(), m.Path, code.Path)
			}
			pin.Target.Path = LocalPath(nested, code.Dir)
		}
		if m.Main {
			pin.Require = placeholderVersion(m.Path)
		} else if slices.ContainsFunc(h.mod.Require, func(r *modfile.Require) bool { return r.Mod.Path == m.Path }) {
			pin.Require = m.Version
		}
		pins = append(pins, pin)
	}
	if !hasHost {
		return nil, fmt.Errorf("%s does not list %s; add it with go work use, or set GOWORK=off", h.workspace, h.dir)
	}
	if h.vendor == "" {
		return pins, nil
	}
	vendored, err := copyVendored(h.vendor, nested)
	return append(pins, vendored...), err
}

// listModules runs go list -m for the modules that are not vendored, and leaves the host's files unchanged.
func (h *host) listModules() ([]byte, error) {
	if h.vendor != "" {
		return goCommand(h.dir, cmp.Or(h.workspace, "off"), "list", "-m", "-json")
	}
	if h.workspace != "" {
		restore := preserve(filepath.Dir(h.workspace), filepath.Base(h.workspace)+".sum")
		out, err := goCommand(h.dir, h.workspace, "list", "-mod=readonly", "-m", "-e", "-json", "all")
		return out, errors.Join(err, restore())
	}

	// The go command may complete a copy of go.mod and go.sum, so an untidy module works too.
	scratch, err := os.MkdirTemp("", "lightcone-new-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	goMod := filepath.Join(scratch, "go.mod")
	err = errors.Join(
		os.WriteFile(goMod, modfile.Format(h.mod.Syntax), 0o644),
		os.WriteFile(filepath.Join(scratch, "go.sum"), []byte(sumsIn(h.dir)), 0o644))
	if err != nil {
		return nil, err
	}
	return goCommand(h.dir, "off", "list", "-mod=mod", "-modfile="+goMod, "-m", "-e", "-json", "all")
}

// goCommand runs the go command in a directory, with the given value of GOWORK, and returns its output.
func goCommand(dir, workspace string, args ...string) ([]byte, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "GOWORK="+workspace)
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("go %s failed in %s; check that your module builds, and that modules can be downloaded:\n%s",
			args[0], dir, bytes.TrimSpace(exit.Stderr))
	}
	if err != nil {
		return nil, fmt.Errorf("%w; install Go, and put it on your PATH", err)
	}
	return out, nil
}
