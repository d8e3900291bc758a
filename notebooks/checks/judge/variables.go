package judge

import (
	"testing"

	"lightcone/internal/search/harness/captured"
)

// RefuseSharedVariables ends the test if the code in a Go file changes one of its package variables outside init. All nodes
// would share that variable, and it would survive a crash. Any lab can call this for its hand-in.
//
// The check reads the source, and follows references by their names. It stops mistakes, but not a determined cheat.
func RefuseSharedVariables(t testing.TB, file string) {
	t.Helper()
	change, err := captured.PackageChange(file)
	if err != nil {
		t.Fatal(err)
	}
	if change != nil {
		t.Fatalf("%v: this changes the package variable %s, which all nodes would share; make it a field", change.At, change.Variable)
	}
}
