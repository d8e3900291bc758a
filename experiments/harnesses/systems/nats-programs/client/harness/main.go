// Harness uses much of the JetStream API while faults occur, and checks the guarantees that NATS documents.
//
// Each run samples its own mix of operations and its own stream configuration. Safety is checked on
// every response.
// Whatever a lagging server may get wrong for a while is checked only after the faults have ended,
// and with retries.
package main

import (
	"flag"
	"log"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

var (
	hosts    = flag.String("hosts", "localhost", "the servers' host names, separated by commas")
	duration = flag.Duration("duration", 40*time.Second, "how long to send requests; faults must end by then")
	timeout  = flag.Duration("timeout", time.Second, "how long to wait for a response")

	// The servers repair some state only on timers of two to three minutes.
	recovery = flag.Duration("recovery", 4*time.Minute, "how long a request that must succeed is retried")
)

// A workload is one use of JetStream, with its checks.
type workload interface {
	// operations returns the requests that the workload can send. Each is repeated by a goroutine of its own.
	operations() []operation
	// verify checks the final state, after the operations and the faults have ended.
	verify()
}

type operation struct {
	name     string
	send     func()
	pause    time.Duration // the typical time between two requests
	required bool          // whether every run has the operation
}

func main() {
	flag.Parse()
	log.SetFlags(0) // the simulator stamps each line
	end := time.Now().Add(*duration)
	servers := strings.Split(*hosts, ",")
	replicas := pick(1, 3, 3, 3, 5, 5)
	replicas = min(replicas, len(servers))
	log.Printf("replicas: %d", replicas)

	elections := watchElections(servers)
	js := connect(servers)
	operator := connectAsOperator(servers)
	events := newEvents(connect(servers), replicas)
	consumers := newConsumers(connect(servers), events)
	workloads := []workload{newCatalog(js, events.config), events}
	for _, c := range consumers {
		workloads = append(workloads, c)
	}
	workloads = append(workloads, sampleExtras(connect(servers), events)...)
	workloads = append(workloads, leadership{js, operator, consumers})
	members := &membership{
		js:        js,
		operator:  operator,
		config:    events.config,
		consumers: consumers,
		elections: elections,
		servers:   servers,
		replicas:  replicas,
	}
	if oneIn(3) {
		// An update names the number of replicas, so a late one would be a second change.
		events.fixed = true
		workloads = append(workloads, members)
	}

	var running sync.WaitGroup
	for _, w := range workloads {
		for _, op := range w.operations() {
			if op.required || pick(true, false) {
				running.Go(func() { repeat(op, end) })
			}
		}
	}
	running.Wait()
	elections.stop()
	log.Printf("verifying, after %d messages", events.ledger.last())
	for _, w := range workloads {
		w.verify()
	}
	verifyConsumed(events, consumers)
	verifyReplicas(members.servers, members.replicas)
	elections.verify()
}

// sampleExtras returns some of the optional workloads. Each is rare, so that most runs stay small.
func sampleExtras(js jetstream.JetStream, e *events) (all []workload) {
	replicas := e.config.Replicas
	if oneIn(3) {
		all = append(all, newBucket(js, replicas))
	}
	if oneIn(6) {
		all = append(all, newObjects(js, replicas))
	}
	if oneIn(5) {
		all = append(all, &backups{js: js, replicas: replicas})
	}
	// With any other retention, these readers would change which messages the stream keeps.
	if e.config.Retention == jetstream.LimitsPolicy {
		if oneIn(3) {
			all = append(all, newStreamCopy(js, e))
		}
		if oneIn(3) {
			all = append(all, newOrderedReader(js, e.ledger))
		}
	}
	return all
}

// repeat sends an operation at random times until the end.
func repeat(op operation, end time.Time) {
	mean := pick(op.pause/3, op.pause, op.pause*3)
	log.Printf("operation: %s, every %v", op.name, mean)
	for {
		time.Sleep(min(rand.N(2*mean), time.Until(end)))
		if !time.Now().Before(end) {
			return
		}
		op.send()
	}
}

func oneIn(n int) bool {
	return rand.IntN(n) == 0
}

func pick[T any](options ...T) T {
	return options[rand.IntN(len(options))]
}
