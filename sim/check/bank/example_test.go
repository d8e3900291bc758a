package bank_test

import (
	"fmt"
	"log"
	"strings"

	"lightcone/sim/check/bank"
	"lightcone/sim/check/jepsen"
)

// The second read overlaps a transfer, and sees the withdrawal without the deposit.
func ExampleCheck() {
	recording, err := jepsen.Read(strings.NewReader(`
{:process 0, :type :invoke, :f :read}
{:process 0, :type :ok,     :f :read, :value {0 50, 1 50}}
{:process 1, :type :invoke, :f :transfer, :value {:from 0, :to 1, :amount 5}}
{:process 0, :type :invoke, :f :read}
{:process 0, :type :ok,     :f :read, :value {0 45, 1 50}}
{:process 1, :type :ok,     :f :transfer, :value {:from 0, :to 1, :amount 5}}
`))
	if err != nil {
		log.Fatal(err)
	}
	report := bank.Check(recording.History, bank.Options{})
	fmt.Println(report.Verdict)
	fmt.Println(report.Detail)
	// Output:
	// violated
	// wrong total: the balances of operation 2 (read by process 0 at 0s) sum to 95, want 100 (the total before any transfer); wrong reads: 1 of 2
}
