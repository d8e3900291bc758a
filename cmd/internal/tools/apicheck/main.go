// Command apicheck compares the Go API of the working tree with the latest release in .ci/api.yaml or, with -earlier, with
// the other releases. Run it in the root of a git checkout that has their commits.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"

	"github.com/goccy/go-yaml"
)

const rulesFile = ".ci/api.yaml"

// rules is the content of rulesFile, which explains the fields.
type rules struct {
	Releases []release
	Accepted []string
	Added    []string
}

type release struct {
	Commit   string
	Moved    []string
	Accepted []string
	Programs []string
}

func main() {
	earlier := flag.Bool("earlier", false, "compare with all releases but the latest")
	flag.Parse()
	if err := run(*earlier); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(earlier bool) error {
	data, err := os.ReadFile(rulesFile)
	if err != nil {
		return err
	}
	var r rules
	if err := yaml.UnmarshalWithOptions(data, &r, yaml.Strict()); err != nil {
		return fmt.Errorf("%s: %w", rulesFile, err)
	}
	if len(r.Releases) == 0 {
		return fmt.Errorf("%s lists no release", rulesFile)
	}
	current, err := load(".")
	if err != nil {
		return err
	}
	var errs []error
	for i, old := range r.Releases {
		isLatest := i == len(r.Releases)-1
		if isLatest == earlier {
			continue
		}
		if err := r.check(old, current, isLatest); err != nil {
			errs = append(errs, fmt.Errorf("since %s:\n%w", old.Commit, err))
		}
	}
	return errors.Join(errs...)
}

func (r rules) check(old release, current *api, isLatest bool) error {
	dir, err := os.MkdirTemp("", "apicheck")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := execute("bash", "-o", "pipefail", "-c", `git archive "$0" | tar -x -C "$1"`, old.Commit, dir); err != nil {
		return err
	}
	released, err := load(dir)
	if err != nil {
		return err
	}
	d := compare(released, current)
	fmt.Printf("%s: %d names have been added since\n", old.Commit, len(d.added))
	errs := []error{r.breaks(old, d)}
	if isLatest {
		errs = append(errs, r.unlisted(d, current))
	}
	if old.Moved != nil {
		args := []string{"run", "./cmd/moved", dir, "."}
		for _, folder := range old.Moved {
			args = append(args, path.Join(current.Path, folder))
		}
		errs = append(errs, execute("go", args...))
	}
	for _, folder := range old.Programs {
		errs = append(errs, buildHere(filepath.Join(dir, folder)))
	}
	return errors.Join(errs...)
}

// buildHere builds a copy of a package within the current module.
func buildHere(source string) error {
	const copied = "./bin/_released" // the underscore hides it from ./...
	defer os.RemoveAll(copied)
	if err := errors.Join(os.RemoveAll(copied), os.CopyFS(copied, os.DirFS(source))); err != nil {
		return err
	}
	return execute("go", "build", "-o", os.DevNull, copied)
}

func execute(name string, args ...string) error {
	command := exec.Command(name, args...)
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", command, err, out)
	}
	return nil
}
