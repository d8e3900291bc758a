package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"

	"lightcone/internal/host/huntshard"
)

// goTest is a harness that uses package clustertest.
type goTest struct {
	dir    string
	test   string
	module string // whose version varies; "" if none does
	flags  []string
}

// command runs the hunt as one shard, which neither builds nor minimizes.
func (g goTest) command(b *builder, a attempt, version string) (*exec.Cmd, error) {
	dir, err := b.once(g.dir+"@"+version, func(dir string) error { return g.build(dir, version) })
	if err != nil {
		return nil, err
	}
	return g.shard(dir, os.Environ(), huntshard.Request{Record: os.DevNull, First: a.first, Last: a.first + math.MaxUint32}), nil
}

// shard returns the command for a step of a sharded hunt. dir has the binaries.
func (g goTest) shard(dir string, env []string, r huntshard.Request) *exec.Cmd {
	r.Worker = filepath.Join(dir, "worker")
	request, _ := json.Marshal(r) // it has only plain data
	cmd := exec.Command(filepath.Join(dir, "test"), append([]string{"-test.run=^" + g.test + "$"}, g.flags...)...)
	cmd.Dir = g.dir
	cmd.Env = append(env, huntshard.Variable+"="+string(request))
	return cmd
}

// build writes the test binary and its worker to dir. It selects the version in a copy of go.mod.
func (g goTest) build(dir, version string) error {
	env := os.Environ()
	goCommand := func(args ...string) (string, error) {
		cmd := exec.Command("go", args...)
		cmd.Dir = g.dir
		cmd.Env = env
		return outputOf(cmd)
	}
	if g.module != "" {
		modFile, err := goCommand("env", "GOMOD")
		if err != nil {
			return err
		}
		if err := copyFiles(dir, filepath.Dir(modFile), "go.mod", "go.sum"); err != nil {
			return err
		}
		env = append(env, "GOFLAGS="+os.Getenv("GOFLAGS")+" -mod=mod -modfile="+filepath.Join(dir, "go.mod"))
		if _, err := goCommand("get", g.module+"@"+version); err != nil {
			return err
		}
	}
	if _, err := goCommand("test", "-c", "-vet=off", "-o", filepath.Join(dir, "test"), "."); err != nil {
		return err
	}
	if g.module != "" { // another module may have required a newer version
		if got, err := goCommand("list", "-m", "-f", "{{.Version}}", g.module); err != nil || got != version {
			return fmt.Errorf("the build uses %s %s, want %s (%v)", g.module, got, version, err)
		}
	}
	_, err := outputOf(g.shard(dir, env, huntshard.Request{Build: true}))
	return err
}

func copyFiles(to, from string, names ...string) error {
	for _, name := range names {
		data, err := os.ReadFile(filepath.Join(from, name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(to, name), data, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// outputOf runs a command, and returns its standard output. An error includes all that it has printed.
func outputOf(cmd *exec.Cmd) (string, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}

// builder builds each version of each harness once.
type builder struct {
	dir    string
	builds sync.Map // of func() (string, error), by key
}

// once calls build with a new folder the first time that it sees a key, and returns that folder.
func (b *builder) once(key string, build func(dir string) error) (string, error) {
	result, _ := b.builds.LoadOrStore(key, sync.OnceValues(func() (string, error) {
		dir, err := os.MkdirTemp(b.dir, "")
		if err != nil {
			return "", err
		}
		return dir, build(dir)
	}))
	return result.(func() (string, error))()
}
