package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
)

const tableFile = ".ci/checks.yaml"

// The levels. A check without one runs only by its name.
const (
	quickLevel   = "quick"
	releaseLevel = "release"
	soakLevel    = "soak"
)

// ownCode is the value of protects for a check that tests no claim of the manual.
const ownCode = "code"

// table is the content of tableFile, whose first lines explain the fields.
type table struct {
	Programs map[string]program
	Checks   []*check
}

type program struct {
	Debian string
	Probe  string
}

type check struct {
	Name     string
	About    string
	Protects string   // the page whose claim the check tests, with an optional #anchor, or ownCode
	Changes  []string // the changes that need the check
	Level    string
	Needs    []string
	Minutes  float64
	Seeded   bool
	Cached   bool // go test may reuse the results of unchanged packages
	Steps    []step
}

// step has either Sh or Test.
type step struct {
	Sh     string
	Prints string

	Test  string
	Run   string
	Tier  string
	Flags string

	Dir string
	Env string
}

// tiers has the value of LIGHTCONE_LONG for each tier.
var tiers = map[string]string{"": "", "long": "1", "full": "full"}

func readTable(file string) (*table, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("%w; run this in the root of the repository", err)
	}
	t := &table{}
	if err := yaml.UnmarshalWithOptions(data, t, yaml.Strict()); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	var errs []error
	for _, c := range t.Checks {
		for _, problem := range t.problems(c) {
			errs = append(errs, fmt.Errorf("%s: check %q: %s", file, c.Name, problem))
		}
	}
	return t, errors.Join(errs...)
}

func (t *table) problems(c *check) (all []string) {
	require := func(holds bool, format string, args ...any) {
		if !holds {
			all = append(all, fmt.Sprintf(format, args...))
		}
	}
	isNamesake := func(other *check) bool { return other != c && other.Name == c.Name }
	require(c.Name != "" && !slices.ContainsFunc(t.Checks, isNamesake), "give it a name of its own")
	require(slices.Contains([]string{"", quickLevel, releaseLevel, soakLevel}, c.Level), "level is %q, want quick, release or soak", c.Level)
	require(c.Level != soakLevel || c.Minutes > 0, "add minutes, so that make soak can plan")
	require(c.Level != soakLevel || c.Protects != "", "add protects, with the page whose claim it tests, or %q", ownCode)
	require(len(c.Steps) > 0, "add a step")
	for _, name := range c.Needs {
		_, isKnown := t.Programs[name]
		require(isKnown, "it needs %q; add that to programs", name)
	}
	for i, s := range c.Steps {
		require((s.Sh == "") != (s.Test == ""), "step %d needs either sh or test", i+1)
		_, isKnown := tiers[s.Tier]
		require(isKnown, "step %d has the tier %q, want long or full", i+1, s.Tier)
		for _, pattern := range append(strings.Fields(s.Run), s.Prints) {
			_, err := regexp.Compile(pattern)
			require(err == nil, "step %d: %v", i+1, err)
		}
	}
	return all
}

// named returns the checks that have the given names, or are in a group of that name.
func (t *table) named(names []string) (checks []*check, err error) {
	for _, name := range names {
		found := t.where(func(c *check) bool { return c.Name == name || strings.HasPrefix(c.Name, name+"/") })
		if found == nil {
			err = errors.Join(err, fmt.Errorf("there is no check %q; make checks lists them", name))
		}
		checks = append(checks, found...)
	}
	return checks, err
}

func (t *table) where(selects func(*check) bool) (checks []*check) {
	for _, c := range t.Checks {
		if selects(c) {
			checks = append(checks, c)
		}
	}
	return checks
}

// missing returns the Debian packages of the programs that some checks need, and that this machine lacks.
func (t *table) missing(checks []*check) (packages []string) {
	var names []string
	for _, c := range checks {
		names = append(names, c.Needs...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		p := t.Programs[name]
		_, err := exec.LookPath(name)
		if p.Probe != "" {
			err = exec.Command("bash", "-c", p.Probe).Run()
		}
		if err != nil {
			packages = append(packages, p.Debian)
		}
	}
	return packages
}
