package hunttest_test

import (
	"fmt"
	"strings"
	"testing"

	"lightcone/experiments/hunttest"
	"lightcone/protocols/pingpong"
)

// This is the body of a protocol's test. The scenario has two nodes, and a network that loses 10% of the messages.
func Example() {
	t := &printingT{} // in a test, use its *testing.T

	hunttest.Run(t, "testdata/pingpong.yaml", pingpong.Protocol())       // the scenario as written, with seeds 1 to 20
	hunttest.Swarm(t, "testdata/pingpong.yaml", 20, pingpong.Protocol()) // 20 runs with random settings
	// Output:
	// no failure in 18 distinct, independent runs: at most 16.7 % of such runs fail (95 % confidence)
	// no failure in 16 distinct, independent runs: at most 18.8 % of such runs fail (95 % confidence); this holds for the invariants, and liveness was checked in 15 of them
}

// printingT stands in for the *testing.T of a test. It prints the first line of each message.
type printingT struct {
	testing.TB
	failed bool
}

func (*printingT) Name() string   { return "Example" }
func (*printingT) Helper()        {}
func (*printingT) Cleanup(func()) {}
func (*printingT) Skipped() bool  { return false }
func (t *printingT) Failed() bool { return t.failed }

func (t *printingT) Error(args ...any) { t.Errorf("%s", fmt.Sprint(args...)) }

func (t *printingT) Errorf(format string, args ...any) {
	t.failed = true
	t.Logf(format, args...)
}

func (*printingT) Logf(format string, args ...any) {
	first, _, _ := strings.Cut(fmt.Sprintf(format, args...), "\n")
	fmt.Println(first)
}
