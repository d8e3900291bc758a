// Package cgo calls C, if cgo is enabled.
package cgo

// #include <stdlib.h>
import "C"

func init() { Call = func() { C.abs(-1) } }
