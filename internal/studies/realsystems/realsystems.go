// Package realsystems holds the built-in scenarios that model how real systems replicate. To add a system, add its YAML file.
//
// The tests compare the scenarios with the trials of real servers in testdata, which the scripts in measure repeat.
package realsystems

import (
	"embed"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

//go:embed *.yaml
var files embed.FS

// System is the scenario of one system, by its name.
type System string

// Except returns all systems but those whose name a protocol has taken.
func Except(protocols []declare.Protocol) (systems []scenario.Study) {
	entries, _ := files.ReadDir(".") // they are embedded
	for _, entry := range entries {
		name := strings.TrimSuffix(entry.Name(), ".yaml")
		if !slices.ContainsFunc(protocols, func(p declare.Protocol) bool { return p.Name == name }) {
			systems = append(systems, System(name))
		}
	}
	return systems
}

// Name returns the name by which commands open the scenario.
func (s System) Name() string { return string(s) }

// About describes the scenario in one line.
func (s System) About() string { return document.About(s.Scenario()) }

// Scenario returns the YAML.
func (s System) Scenario() []byte {
	text, _ := files.ReadFile(s.Name() + ".yaml")
	return text
}

// Analyse adds nothing to the usual results.
func (System) Analyse(*scenario.Plan) (*scenario.Analysis, error) { return &scenario.Analysis{}, nil }
