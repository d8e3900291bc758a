package scenario

import (
	"fmt"
	"strings"
)

// Code identifies the source from which a program was built. It does not depend on where the source is.
type Code struct {
	Program string `yaml:"program" json:"program" jsonschema:"required,maxLength=200" jsonschema_description:"the program's name"`
	Hash    string `yaml:"hash" json:"hash" jsonschema:"required,pattern=^[0-9a-f]+$" jsonschema_description:"hash of its files, dependencies and build settings"`
	Go      string `yaml:"go" json:"go,omitempty" jsonschema:"maxLength=100" jsonschema_description:"version of Go that built it"`
}

func (c Code) String() string {
	return strings.TrimSpace("code of " + c.Program + ": " + c.Hash + " " + c.Go)
}

// Compiled is a [System] that builds the code of its nodes.
type Compiled interface {
	// Code builds the programs, unless it has done so before, and identifies them.
	Code() ([]Code, error)
}

// Code builds and identifies the scenario's programs. It returns nil unless the system is [Compiled].
func (s *Scenario) Code() ([]Code, error) {
	if system, ok := s.system.(Compiled); ok {
		return system.Code()
	}
	return nil, nil
}

// Build builds the scenario's programs, which the first plan would otherwise do.
func (s *Scenario) Build() error {
	_, err := s.Code()
	return err
}

// CodeChange says how the current programs differ from those that a file records. It returns "" if they do not, or if the
// file records none.
func CodeChange(recorded, current []Code) string {
	for i, before := range recorded {
		switch {
		case len(current) != len(recorded):
			return "the programs have changed"
		case current[i].Go != before.Go:
			return fmt.Sprintf("the version of Go has changed from %s to %s", before.Go, current[i].Go)
		case current[i] != before:
			return fmt.Sprintf("the code of %s has changed", before.Program)
		}
	}
	return ""
}

// CheckPlannedCode returns an error if the current programs are not those of a plan.
func CheckPlannedCode(planned, current []Code) error {
	if change := CodeChange(planned, current); change != "" {
		return fmt.Errorf("experiments: %s since the plan was made; restore it, or make a new plan in another directory", change)
	}
	return nil
}

// AsSaved returns the scenario as it ran for a repro or a plan that records the given code. A file without any is from
// lightcone 0.4, in which programs had other defaults.
func (s *Scenario) AsSaved(recorded []Code) (*Scenario, error) {
	if system, ok := s.system.(interface{ SettingsOf04() []string }); ok && recorded == nil {
		return s.With(system.SettingsOf04()...)
	}
	return s, nil
}
