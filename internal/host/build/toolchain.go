package build

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/launch"
	"lightcone/internal/host/patch"
)

// Toolchain is a go command that the patch supports, with its settings in one directory.
type Toolchain struct {
	Root string // its GOROOT

	dir      string            // absolute
	env      []string          // added to this process's environment
	settings map[string]string // from go env, which also knows those of go env -w
}

// codeSettings lists the settings of the go command that select or change the code, other than the platform.
var codeSettings = []string{"CGO_ENABLED", "GOEXPERIMENT", "GOFIPS140"}

// FindToolchain returns the toolchain that builds a kind of binary in a directory. env is added to the environment.
func FindToolchain(kind Kind, dir string, env []string) (*Toolchain, error) {
	if err := supportedPlatform(kind, runtime.GOOS, runtime.GOARCH); err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	t := &Toolchain{dir: dir, env: slices.Clone(env)}
	if !kind.isTest() {
		t.env = append(t.env, "CGO_ENABLED=0")
	}
	if kind == Lockstep {
		t.env = append(t.env, "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH)
	}
	if err := t.selectVersion(kind); err != nil {
		return nil, err
	}
	if t.Root, err = t.overlayableRoot(); err != nil {
		return nil, err
	}
	readOnly := strings.ReplaceAll(t.settings["GOFLAGS"], "-mod=mod", "-mod=readonly") // a build must not edit go.mod
	t.env = append(t.env, "GOROOT="+t.Root, "GOTOOLCHAIN=local", "GOFLAGS="+readOnly)
	return t, nil
}

func supportedPlatform(kind Kind, goos, goarch string) error {
	knownProcessor := goarch == "amd64" || goarch == "arm64"
	switch {
	case kind == Handlers:
		return nil
	case knownProcessor && (goos == "linux" || goos == "darwin" && kind == Lockstep):
		return nil
	case kind == Lockstep:
		return unsupported("%s/%s is not supported: use Linux or macOS (amd64 or arm64)", goos, goarch)
	}
	return unsupported("%s/%s is not supported: run the test on Linux (amd64 or arm64), for example in a container", goos, goarch)
}

// selectVersion reads the settings of the toolchain that the go command selects. If the patch does not support that one, and
// the go command may switch toolchains, it selects the one that built the running binary.
func (t *Toolchain) selectVersion(kind Kind) error {
	if err := t.readSettings(); err != nil {
		return err
	}
	own := plainVersion(runtime.Version())
	if kind == Worker && t.version() != own {
		return fmt.Errorf("the test was built with %s but the go command on the PATH is %s: run it with go test", own, t.version())
	}
	if patch.Supports(t.version()) != nil && strings.HasSuffix(t.settings["GOTOOLCHAIN"], "auto") {
		_ = t.readSettings("GOTOOLCHAIN=" + own + "+auto") // if that fails, the first version is reported below
	}
	if err := patch.Supports(t.version()); err != nil {
		return unsupported("%v", err)
	}
	return nil
}

func (t *Toolchain) version() string { return plainVersion(t.settings["GOVERSION"]) }

// plainVersion removes the experiments from a version such as "go1.26.3 X:jsonv2" or "go1.26.3-X:jsonv2".
func plainVersion(version string) string {
	version, _, _ = strings.Cut(version, " ")
	version, _, _ = strings.Cut(version, "-")
	return version
}

func (t *Toolchain) readSettings(env ...string) error {
	names := []string{"GOROOT", "GOVERSION", "GOTOOLCHAIN", "GOARCH", "GOFLAGS", "GOMODCACHE", "GOMOD", "GOWORK"}
	cmd := exec.Command("go", slices.Concat([]string{"env", "-json"}, names, codeSettings)...)
	if cmd.Err != nil {
		return unsupported("the go command is not on the PATH; install Go from https://go.dev/dl")
	}
	cmd.Dir = t.dir
	cmd.Env = slices.Concat(cmd.Environ(), t.env, env)
	out, err := Output(cmd)
	if err != nil {
		return unsupported("the go command failed: %v", err)
	}
	return json.Unmarshal(out, &t.settings)
}

func (t *Toolchain) inModuleCache(path string) bool {
	cache := t.settings["GOMODCACHE"]
	return cache != "" && strings.HasPrefix(path, cache+string(filepath.Separator))
}

// overlayableRoot returns a GOROOT that can be overlaid. The go command refuses to overlay files in the module cache, where
// GOTOOLCHAIN puts toolchains, so such a toolchain is reached by a symbolic link.
func (t *Toolchain) overlayableRoot() (string, error) {
	root := t.settings["GOROOT"]
	if !t.inModuleCache(root) {
		return root, nil
	}
	folder, err := Folder("goroot-"+shortHash(root), func(dir string) error { return os.Symlink(root, filepath.Join(dir, "go")) })
	return filepath.Join(folder, "go"), err
}

// inCache reports whether the go command runs in a module that lightcone has written.
func (t *Toolchain) inCache() bool {
	return strings.HasPrefix(t.dir, cacheDir()+string(filepath.Separator))
}

// Go returns a command that runs the toolchain, without the patch.
func (t *Toolchain) Go(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(t.Root, "bin", "go"), args...)
	cmd.Dir = t.dir
	cmd.Env = append(cmd.Environ(), t.env...)
	if t.inCache() {
		// Flags such as -mod=vendor are about the user's own module. An empty GOFLAGS would fall back to go env -w.
		cmd.Env = append(cmd.Env, "GOWORK=off", "GOFLAGS=-buildvcs=false")
	}
	Supervise(cmd)
	return cmd
}

// Supervise makes the end of a command's context interrupt the command and its children, which can then remove their
// temporary files. The command is killed if it has not exited a second later.
func Supervise(cmd *exec.Cmd) {
	cmd.SysProcAttr = launch.Attributes()
	cmd.Cancel = func() error { return launch.Interrupt(cmd.Process) }
	cmd.WaitDelay = time.Second
}

// Output runs a command and returns its standard output. If it fails, the error is its standard error.
func Output(cmd *exec.Cmd) ([]byte, error) {
	runtime.LockOSThread() // the command dies with the thread that starts it
	defer runtime.UnlockOSThread()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, errors.New(cmp.Or(strings.TrimSpace(stderr.String()), err.Error()))
	}
	return out, nil
}
