// Package cmd holds the commands. lightcone runs scenarios, detvet checks code for nondeterminism, and moved checks
// that programs written against a released version still build. The tests of this package check properties of the whole
// repository.
//
// Most programs need not import this package.
package cmd
