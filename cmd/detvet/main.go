// Command detvet reports code that can make a simulation nondeterministic: goroutines and channels, the wall clock,
// global or unseeded randomness, map iteration order, unstable sorts, pointer addresses, package-level state, and
// floating-point operations whose rounding depends on the compiler or platform. Run it on your protocols and models:
//
//	go get -tool lightcone/cmd/detvet
//	go tool detvet ./...
//
// It also works as a vet tool: go vet -vettool=PATH, where PATH is the built command.
//
// To suppress a report for a line that provably cannot affect a run, put a comment with //det:ok and the reason on that
// line or the one above. Test files are not checked.
//
// # Limits
//
// detvet reads one package at a time, and does not follow values through calls or data structures. It misses:
//
//   - a change of a package-level variable by a function that gets it as an argument, by a method of another package or
//     of an interface, or through a reference that is kept in a field. It does know the functions of slices, sort and maps.
//   - map order that a callback of maps.DeleteFunc or maps.EqualFunc exposes, unless it is a literal with a statement
//     that has an effect; and map order in reflect.Value.Seq, reflect.Value.Seq2 or other libraries.
//   - an address that is printed from within a struct, a slice, a map or an interface, or by a package other than fmt.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"golang.org/x/tools/go/analysis/unitchecker"
)

func main() {
	if packages := os.Args[1:]; len(packages) > 0 && !strings.HasPrefix(packages[0], "-") && !strings.HasSuffix(packages[0], ".cfg") {
		os.Exit(vet(packages))
	}
	unitchecker.Main(Analyzer)
}

// vet runs go vet on packages with this command as its tool, and returns the exit code.
func vet(packages []string) int {
	self, err := os.Executable()
	if err != nil {
		fmt.Fprintln(os.Stderr, "detvet:", err)
		return 2
	}
	c := exec.Command("go", append([]string{"vet", "-vettool=" + self, "--"}, packages...)...)
	c.Stdout, c.Stderr = os.Stdout, os.Stderr
	err = c.Run()
	var exit *exec.ExitError
	switch {
	case errors.As(err, &exit):
		return exit.ExitCode()
	case err != nil:
		fmt.Fprintln(os.Stderr, "detvet:", err)
		return 2
	}
	return 0
}
