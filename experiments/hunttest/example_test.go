package hunttest_test

import (
	"testing"

	"lightcone/experiments/hunttest"
	"lightcone/protocols/kv"
)

// This is the body of a protocol's test, in the same directory as its scenario.yaml.
func Example() {
	_ = func(t *testing.T) {
		hunttest.Run(t, "scenario.yaml", kv.Protocol())        // seeds 1 to 20 pass
		hunttest.Swarm(t, "scenario.yaml", 500, kv.Protocol()) // so do 500 runs with random settings
		hunttest.Bugs(t, "scenario.yaml", kv.Protocol())       // each planted bug fails its expected check
	}
}
