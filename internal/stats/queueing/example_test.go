package queueing_test

import (
	"fmt"

	"lightcone/internal/stats/queueing"
)

// A server with a mean service time of 10 ms gets 80 requests per second.
func Example() {
	q := queueing.MMC{Rate: 80, Time: 0.010}
	fmt.Printf("wait %.3f s, 99 %% within %.3f s\n", q.Wait(), q.Quantile(0.99))
	// Output: wait 0.040 s, 99 % within 0.230 s
}
