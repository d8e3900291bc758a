// Package mismatch has the error that says what was found and what was wanted. A caller that knows the place, such as a line of
// a scenario, takes the two parts from the error's fields.
package mismatch

import (
	"errors"
	"fmt"
	"strings"
)

// Error reads "GOT, want WANT", as in `kind is "pie", want lines or bars`.
type Error struct{ Got, Want string }

const separator = ", want "

func (e *Error) Error() string { return e.Got + separator + e.Want }

// Found is the first part of an [Error].
type Found string

// Got starts an error, as in Got("kind is %q", kind).Want("lines or bars").
func Got(format string, args ...any) Found { return Found(fmt.Sprintf(format, args...)) }

// Want completes the error.
func (f Found) Want(format string, args ...any) error {
	return &Error{Got: string(f), Want: fmt.Sprintf(format, args...)}
}

// Of returns the Error that err wraps. For any other error, Got is its whole text, and Want is empty.
func Of(err error) Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return *e
	}
	return Error{Got: err.Error()}
}

// Parse splits one line of a plain error. It is only for the interfaces that users implement, such as a protocol's Build, whose
// errors cannot have this internal type. Want is empty if the line has another form.
func Parse(line string) Error {
	got, want, _ := strings.Cut(line, separator)
	return Error{Got: got, Want: want}
}
