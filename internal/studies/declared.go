package studies

import (
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

// Declared is a study that is defined entirely in YAML. Its scenario declares the factors, metrics, expected values and
// plots.
type Declared struct {
	name, about string
	text        []byte
}

// Declare returns the study with the given name, one-line description and scenario.
func Declare(name, about string, text []byte) Declared { return Declared{name, about, text} }

// Name returns the name that the command uses for the study.
func (d Declared) Name() string { return d.name }

// About returns the study's one-line description.
func (d Declared) About() string { return d.about }

// Scenario returns the study's YAML source.
func (d Declared) Scenario() []byte { return d.text }

// Analyse returns an empty analysis.
func (Declared) Analyse(*scenario.Plan) (*scenario.Analysis, error) { return &scenario.Analysis{}, nil }

// About returns the value of a scenario's about key.
func About(text []byte) string { return document.About(text) }
