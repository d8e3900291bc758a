package process

import (
	"testing"
)

// The tests of test helpers do this.
func TestRunsAnotherTestThatFails(t *testing.T) {
	ran := false
	inner := testing.InternalTest{Name: t.Name() + "Inner", F: func(t *testing.T) {
		ran = true
		t.Error("this failure is expected")
	}}
	matchAll := func(_, _ string) (bool, error) { return true, nil }
	if passed := testing.RunTests(matchAll, []testing.InternalTest{inner}); passed || !ran {
		t.Errorf("the inner test has passed: %t, and has run: %t; want false and true", passed, ran)
	}
}
