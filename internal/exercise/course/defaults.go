package course

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/internal/release"
)

// defaultsFile holds the version whose defaults the runs of a course use. notebooks/lightcone.py reads it. The file is among
// the scenarios, so that it reaches the checks and a student's code alike.
const defaultsFile = "scenarios/defaults.txt"

// lastUnrecordedVersion is the last version that wrote no defaults into course.json.
const lastUnrecordedVersion = "0.9.0"

// keepDefaults makes a course that was read from the named file run as it did when it was first packed. An answer may be an
// event or a seed, which other defaults would make wrong.
func (c *Course) keepDefaults(name string) error {
	c.Defaults = cmp.Or(c.Defaults, lastUnrecordedVersion)
	if !slices.Contains(release.Versions(), c.Defaults) {
		return fmt.Errorf("%s has the defaults of version %q, want %s or earlier; use the lightcone that packed the course",
			name, c.Defaults, release.Version)
	}
	if c.Defaults != release.Version {
		c.Own = c.Own.With(Labs{defaultsFile: c.Defaults + "\n"})
	}
	return nil
}
