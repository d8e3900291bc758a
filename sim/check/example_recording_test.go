package check_test

import (
	"fmt"
	"os"
	"strings"

	"lightcone/sim"
	"lightcone/sim/check"
)

// This example checks operations on a queue, which may be listed in any order.
func ExampleRecord() {
	at := func(from, to sim.Time) (sim.Time, sim.Time) { return from * ms, to * ms }
	entry := func(client int, function string, value, result any, from, to sim.Time) check.Entry {
		e := check.Entry{Client: client, Function: function, Value: value, Result: result, Outcome: check.OK}
		e.Invoke, e.Return = at(from, to)
		return e
	}
	recording, err := check.Record([]check.Entry{
		entry(2, "dequeue", nil, "b", 50, 60),
		entry(1, "enqueue", "a", nil, 0, 10),
		entry(1, "enqueue", "b", nil, 20, 30),
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	judgement, _ := recording.Judge(check.Question{Model: "queue"})
	fmt.Println(judgement.Reports[0].Verdict)
	judgement.Reports[0].Witness.WriteText(os.Stdout)
	// Output:
	// violated
	// c2 dequeued b at 50ms..60ms, but a was before it in the queue, and nobody had taken it
	// c1 enqueue a, 0s..10ms
	// c1 enqueue b, 20ms..30ms
	// c2 dequeue: b, 50ms..60ms
	//
	// c1  enqueue a   |-----|  0s to 10ms
	// c1  enqueue b               |-----|  20ms to 30ms
	// c2  dequeue: b                          |-----|  50ms to 60ms
}

// This example reads a Jepsen history of a register whose initial value was 0.
func ExampleReadRecording() {
	recording, err := check.ReadRecording(strings.NewReader(`
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value 0}`))
	if err != nil {
		fmt.Println(err)
		return
	}
	judgement, _ := recording.Judge(check.Question{})
	fmt.Println(judgement.Model, judgement.Reports[0].Verdict, "unless it held", *judgement.Initial)
	zero := "0"
	judgement, _ = recording.Judge(check.Question{Initial: &zero})
	fmt.Println(judgement.Model, judgement.Reports[0].Verdict)
	// Output:
	// register violated unless it held 0
	// register ok
}
