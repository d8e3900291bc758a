package hunttest_test

import (
	"testing"

	"lightcone/experiments/hunttest"
	"lightcone/protocols/kv"
)

// The body of a protocol's test, which lies beside a scenario.yaml.
func Example() {
	_ = func(t *testing.T) {
		hunttest.Run(t, "scenario.yaml", kv.Protocol())        // seeds 1 to 20: nothing falls
		hunttest.Swarm(t, "scenario.yaml", 500, kv.Protocol()) // nor in 500 runs with drawn settings
		hunttest.Bugs(t, "scenario.yaml", kv.Protocol())       // but with each planted bug, what should fall
	}
}
