// Package origin says where a saved run comes from: the hunt that found its failure, and the version whose defaults it has.
package origin

import "lightcone/internal/search"

// Hunt describes the hunt that found a failure, so that a replay can repeat it on changed code.
type Hunt struct {
	Set      []string `yaml:"set" json:"set,omitempty" jsonschema_description:"overrides of the hunted scenario"`
	First    uint64   `yaml:"first" json:"first" jsonschema:"required,minimum=0" jsonschema_description:"the hunt's first seed"`
	Swarm    bool     `yaml:"swarm" json:"swarm,omitempty" jsonschema_description:"the hunt sampled settings"`
	Unguided bool     `yaml:"unguided" json:"unguided,omitempty" jsonschema_description:"as the flag of hunt"`
	Strict   bool     `yaml:"strict" json:"strict,omitempty" jsonschema_description:"as the flag of hunt"`

	Sampled []string `yaml:"sampled" json:"sampled,omitempty" jsonschema_description:"the settings that were sampled for the failing run"`
	Strain  int      `yaml:"strain" json:"strain,omitempty" jsonschema:"minimum=0,maximum=2" jsonschema_description:"1 if they are too harsh for liveness properties, and 2 if also for progress"`

	Style *uint64 `yaml:"style" json:"style,omitempty" jsonschema:"minimum=0" jsonschema_description:"the seed of the adversary's style, if the adversary chose the faults of the failing run"`

	Liveness bool `yaml:"liveness" json:"liveness,omitempty" jsonschema_description:"the failure shows only in a run of full length, with its seed's own faults"`

	Recurrence *search.Recurrence `yaml:"recurrence" json:"recurrence" jsonschema:"required" jsonschema_description:"how to recognize the failure, and how often it recurred"`

	// Check is the check that has the failure, which need not be the run's leading one. A repro stores it as its property.
	Check string `yaml:"-" json:"-"`

	// IsMinimized makes the report of the run say so. A repro does not store it.
	IsMinimized bool `yaml:"-" json:"-"`
}

// CheckOr returns Check, or else the given name. h may be nil.
func (h *Hunt) CheckOr(name string) string {
	if h == nil || h.Check == "" {
		return name
	}
	return h.Check
}
