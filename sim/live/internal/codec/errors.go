package codec

import (
	"errors"
	"fmt"
	"reflect"
)

var (
	errTooDeep   = fmt.Errorf("the value has a cycle, or is nested over %d levels deep", maxDepth)
	errMissing   = errors.New("the data has this field, but the type does not; restore it, with the tag `live:\"-\"` to drop its values")
	errMalformed = errors.New("the data is malformed")
)

// fieldError names the innermost field in which a problem lies.
type fieldError struct {
	field string
	err   error
}

func (e *fieldError) Error() string { return e.field + ": " + e.err.Error() }
func (e *fieldError) Unwrap() error { return e.err }

func inField(t reflect.Type, name string, err error) error {
	if _, hasField := errors.AsType[*fieldError](err); hasField {
		return err
	}
	return &fieldError{t.String() + "." + name, err}
}

func missingField(t reflect.Type, name string) error {
	return inField(t, name, errMissing)
}
