// Package slip describes how to correct what a user has typed. An error that knows the correction carries it as an [Edit], from
// which the command builds the line that it offers.
package slip

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/text/nearest"
	"lightcone/internal/text/spell"
)

// Edit replaces one word of the input. The zero value means that no correction is known.
type Edit struct {
	Wrong, Right string
	Otherwise    string // the replacement if Right is refused too, or ""

	// Some advice needs another protocol with a setting, as key=value. These are "" otherwise.
	Protocol, Setting string
}

// Rename returns the edit that replaces a word by a name, which may be "".
func Rename(word, name string) Edit {
	if name == "" || name == word {
		return Edit{}
	}
	return Edit{Wrong: word, Right: name}
}

// Nearest returns the edit that replaces a word by one of some names, if the word can only be a misspelling of that name.
func Nearest(word string, names []string) Edit {
	name := nearest.Name(word, names)
	distance := func(name string) int { return spell.Distance(strings.ToLower(word), strings.ToLower(name)) }
	isRival := func(other string) bool {
		return other != name && distance(other) == distance(name) && nearest.Name(word, []string{other, name}) == other
	}
	const (
		shortestName   = 3
		lettersPerSlip = 5 // in a short name, two slips make another word: sender is not leader
	)
	switch {
	case len(name) < shortestName, distance(name) > max(1, len(name)/lettersPerSlip), slices.ContainsFunc(names, isRival):
		return Edit{}
	case word == name+"s": // followers are more than one follower
		return Edit{}
	case strings.TrimRight(word, digits) == strings.TrimRight(name, digits): // dc4 is another site than dc1
		return Edit{}
	}
	return Rename(word, name)
}

const digits = "0123456789"

// bareNumbers matches a number without a unit, alone or as one end of a range, as in 5..10ms.
var bareNumbers = regexp.MustCompile(`(^|\.\.)(-?\d+(?:\.\d+)?)($|\.\.)`)

// Unit returns the edit that gives a unit to each number of a value that lacks one.
func Unit(value, unit string) Edit {
	completed := value
	for range 2 { // the matches of a range overlap in its dots
		completed = bareNumbers.ReplaceAllString(completed, "${1}${2}"+unit+"${3}")
	}
	return Rename(value, completed)
}

// TimeUnit is like [Unit] for a timer, which may be in seconds or in milliseconds.
func TimeUnit(value string) Edit {
	likely := Unit(value, "ms")
	other := Unit(value, "s")
	const fewestMilliseconds = 10
	if n, err := strconv.ParseFloat(value, 64); err == nil && n < fewestMilliseconds {
		likely, other = other, likely
	}
	likely.Otherwise = other.Right
	return likely
}

// Error is an error with its correction.
type Error struct {
	Err  error
	Edit Edit
}

func (e *Error) Error() string { return e.Err.Error() }

func (e *Error) Unwrap() error { return e.Err }
