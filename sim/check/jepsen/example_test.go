package jepsen_test

import (
	"fmt"
	"log"
	"strings"

	"lightcone/sim/check/jepsen"
)

// This example reads the history of a set and checks it. The set has acknowledged two elements, and lost one.
func Example() {
	recording, err := jepsen.Read(strings.NewReader(`
{:process 0, :type :invoke, :f :add, :value 1}
{:process 0, :type :ok,     :f :add, :value 1}
{:process 1, :type :invoke, :f :add, :value 2}
{:process 1, :type :ok,     :f :add, :value 2}
{:process 0, :type :invoke, :f :read}
{:process 0, :type :ok,     :f :read, :value #{1}}
`))
	if err != nil {
		log.Fatal(err)
	}
	report := jepsen.Set(recording.History)
	fmt.Println(report.Verdict)
	fmt.Println(report.Detail)
	// Output:
	// violated
	// 1 of 2 values lost: 2 was added by operation 1 (add by process 1 at 0s), but is missing from operation 2 (read by process 0 at 0s)
}
