// Command assertions calls the assertion of the Antithesis SDK that KIND names, with the condition HOLDS.
package main

import (
	"os"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	holds := os.Getenv("HOLDS") == "true"
	n := -1
	if holds {
		n = 1
	}
	conditions := []assert.NamedBool{{First: "holds", Second: holds}}
	details := map[string]any{"index": 7}
	switch os.Getenv("KIND") {
	case "Always":
		assert.Always(holds, "Always", details)
	case "AlwaysOrUnreachable":
		assert.AlwaysOrUnreachable(holds, "AlwaysOrUnreachable", details)
	case "AlwaysGreaterThan":
		assert.AlwaysGreaterThan(n, 0, "AlwaysGreaterThan", details)
	case "AlwaysGreaterThanOrEqualTo":
		assert.AlwaysGreaterThanOrEqualTo(n, 1, "AlwaysGreaterThanOrEqualTo", details)
	case "AlwaysLessThan":
		assert.AlwaysLessThan(0, n, "AlwaysLessThan", details)
	case "AlwaysLessThanOrEqualTo":
		assert.AlwaysLessThanOrEqualTo(1, n, "AlwaysLessThanOrEqualTo", details)
	case "AlwaysSome":
		assert.AlwaysSome(conditions, "AlwaysSome", details)
	case "Sometimes":
		assert.Sometimes(holds, "Sometimes", details)
	case "SometimesGreaterThan":
		assert.SometimesGreaterThan(n, 0, "SometimesGreaterThan", details)
	case "SometimesGreaterThanOrEqualTo":
		assert.SometimesGreaterThanOrEqualTo(n, 1, "SometimesGreaterThanOrEqualTo", details)
	case "SometimesLessThan":
		assert.SometimesLessThan(0, n, "SometimesLessThan", details)
	case "SometimesLessThanOrEqualTo":
		assert.SometimesLessThanOrEqualTo(1, n, "SometimesLessThanOrEqualTo", details)
	case "SometimesAll":
		assert.SometimesAll(conditions, "SometimesAll", details)
	case "Reachable":
		if holds {
			assert.Reachable("Reachable", details)
		}
	case "Unreachable":
		if !holds {
			assert.Unreachable("Unreachable", details)
		}
	}
	time.Sleep(time.Hour)
}
