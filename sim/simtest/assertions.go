package simtest

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"lightcone/sim"
)

// T is what the packages assert and require of testify need from a test.
type T interface {
	Errorf(format string, args ...any)
	FailNow()
}

// Assertions turns a function that makes assertions into the Check of a property. The first assertion that fails ends the
// function, and is a violation like any other:
//
//	sim.Property{Name: "balance", Check: simtest.Assertions(func(t simtest.T, v sim.View) {
//		require.LessOrEqual(t, balance(v), 10)
//	})}
//
// A failing assertion is slow, so return an error from a property that is often false, such as a liveness property.
func Assertions(check func(t T, v sim.View)) func(sim.View) error {
	return func(v sim.View) (err error) {
		t := &assertionT{}
		defer func() {
			if t.failure != nil { // any other panic keeps its stack
				_ = recover()
				err = t.failure
			}
		}()
		check(t, v)
		return nil
	}
}

// assertionT ends its caller with a panic at the first failure.
type assertionT struct{ failure error }

// The parts of testify's messages that do not fit on the line of a violation.
var (
	testifyTrace = regexp.MustCompile(`(?s)\tError Trace:.*?\n\tError:`)
	testifyDiff  = regexp.MustCompile(`\tDiff:(\n\t +\t.*)*`)
)

func (t *assertionT) Errorf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	text = testifyTrace.ReplaceAllString(text, "")
	text = testifyDiff.ReplaceAllString(text, "")
	t.failure = errors.New(strings.Join(strings.Fields(text), " "))
	panic(t.failure)
}

func (t *assertionT) FailNow() { t.Errorf("an assertion failed") }
