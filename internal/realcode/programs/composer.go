package programs

import (
	"cmp"
	"errors"
	"regexp"
	"regexp/syntax"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

// composer checks a section against the rest of its scenario, and completes both.
type composer struct {
	*section
	s        *scenario.Scenario
	problems document.Problems
}

// bad reports a problem with the value at a path, unless that value already has one. An empty got means the value itself.
func (c *composer) bad(path, got, want string) {
	if slices.ContainsFunc(c.problems, func(p document.Problem) bool { return p.Path == path }) {
		return
	}
	v := c.root.Follow(path)
	c.problems = append(c.problems, v.Problem(path, cmp.Or(got, v.String()), want))
}

// badKey reports a problem with a key of the mapping at a path.
func (c *composer) badKey(path, key, got, want string) {
	k := c.root.Follow(path).Key(key)
	c.problems = append(c.problems, k.Problem(document.Member(path, key), got, want))
}

// forgive removes the problems that were reported at a path by rules that do not apply to programs.
func (c *composer) forgive(path string) {
	c.problems = slices.DeleteFunc(c.problems, func(p document.Problem) bool { return p.Path == path })
}

// has reports whether the mapping at a path has a key.
func (c *composer) has(path, key string) bool { return c.root.Follow(path).Get(key) != nil }

// compile returns the regular expression at a path. It returns nil if that is empty or invalid.
func (c *composer) compile(text, path string) *regexp.Regexp {
	if text == "" {
		return nil
	}
	pattern, err := regexp.Compile(text)
	if err != nil {
		why := err.Error()
		if e, ok := errors.AsType[*syntax.Error](err); ok {
			why = e.Code.String()
		}
		c.bad(path, c.root.Follow(path).String()+" ("+why+")", `a regular expression in Go's syntax; escape special characters with \`)
	}
	return pattern
}
