// Command apicheck compares the importable packages of the working tree with the baseline in .ci/api.yaml. With -programs, it
// checks instead that the programs of the latest release build. Run it in the root of a git checkout that has both commits.
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"

	"github.com/goccy/go-yaml"
)

const rulesFile = ".ci/api.yaml"

// rules is the content of rulesFile, which explains the fields.
type rules struct {
	Release  string
	Baseline string
	Accepted []string
}

func main() {
	programs := flag.Bool("programs", false, "build the manual's programs and the starters of the latest release")
	flag.Parse()
	if err := run(*programs); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(programs bool) error {
	data, err := os.ReadFile(rulesFile)
	if err != nil {
		return err
	}
	var r rules
	if err := yaml.UnmarshalWithOptions(data, &r, yaml.Strict()); err != nil {
		return fmt.Errorf("%s: %w", rulesFile, err)
	}
	old, err := os.MkdirTemp("", "apicheck")
	if err != nil {
		return err
	}
	defer os.RemoveAll(old)

	if programs {
		if err := extract(r.Release, old); err != nil {
			return err
		}
		return checkPrograms(old, ".")
	}
	if err := extract(r.Baseline, old); err != nil {
		return err
	}
	baseline, err := load(old)
	if err != nil {
		return err
	}
	current, err := load(".")
	if err != nil {
		return err
	}
	return breaks(baseline, current, r.Accepted)
}

// extract writes the files of a commit into a folder.
func extract(commit, dir string) error {
	command := exec.Command("bash", "-o", "pipefail", "-c", `git archive "$0" | tar -x -C "$1"`, commit, dir)
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", command, err, out)
	}
	return nil
}
