// Client sends random operations to an etcd cluster and reports them as JSON lines, for the linearizability check.
// Afterwards it requires that every member serves again.
//
// With -whole-api, it also checks the other guarantees of https://etcd.io/docs/v3.6/learning/api_guarantees.
package main

import (
	"flag"
	"log"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

var (
	endpoints  = flag.String("endpoints", "localhost:2379", "the members' addresses, separated by commas")
	duration   = flag.Duration("duration", 30*time.Second, "how long to send operations")
	rate       = flag.Float64("rate", 20, "mean number of operations per second, over all workers")
	workers    = flag.Int("workers", 5, "maximum number of operations in flight")
	mix        = flag.String("operations", "get,get,put,cas,delete", "the operations to choose from, separated by commas")
	keys       = flag.Int("keys", 5, "number of keys")
	timeout    = flag.Duration("timeout", time.Second, "how long to wait for a response")
	keepalive  = flag.Duration("keepalive", 2*time.Second, "how long a silent connection may take to respond; 0 means forever")
	maxBackoff = flag.Duration("max-backoff", backoff.DefaultConfig.MaxDelay, "longest wait before a reconnection")
	recovery   = flag.Duration("recovery", time.Minute, "how long a member may take to serve again at the end; 0 skips the check")
	storage    = flag.String("storage-version", "", "the storage version that every member must reach at the end, such as 3.7.0")
	retries    = flag.Bool("retries", true, "let the client library retry requests")
	wholeAPI   = flag.Bool("whole-api", false, "use and check the whole API; the operations, rates, keys and timeout are then sampled")
)

func main() {
	flag.Parse()
	if *rate <= 0 || *workers < 1 || *keys < 1 {
		log.Fatal("-rate, -workers and -keys must be positive")
	}
	members := strings.Split(*endpoints, ",")
	if *wholeAPI {
		testWholeAPI(members)
		return
	}
	load, err := newWorkload(connect(members...), strings.Split(*mix, ","))
	if err != nil {
		log.Fatal(err)
	}
	run(load)
	if *recovery > 0 {
		for _, member := range members {
			requireService(load, member)
		}
	}
}

// connect returns a client that balances its requests over some members, and connects in the background.
func connect(members ...string) *clientv3.Client { return connectWith(members) }

func connectWith(members []string, options ...grpc.DialOption) *clientv3.Client {
	reconnect := grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: 20 * time.Second} // gRPC's defaults
	reconnect.Backoff.MaxDelay = *maxBackoff
	config := clientv3.Config{
		Endpoints:   members,
		Logger:      zap.NewNop(),
		DialOptions: append(options, grpc.WithConnectParams(reconnect)),
	}
	if !*retries {
		config.MaxUnaryRetries = 1 // it counts the first attempt
	}
	if *keepalive > 0 {
		config.DialKeepAliveTime = 10 * time.Second // the least that gRPC allows
		config.DialKeepAliveTimeout = *keepalive
	}
	client, err := clientv3.New(config)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// run starts operations at random times. With enough workers, slow responses do not lower the rate.
func run(load *workload) {
	due := make(chan struct{})
	var running sync.WaitGroup
	for range *workers {
		running.Go(func() {
			for range due {
				load.doRandom()
			}
		})
	}
	for start := time.Now(); time.Since(start) < *duration; {
		due <- struct{}{}
		time.Sleep(time.Duration(rand.ExpFloat64() / *rate * float64(time.Second)))
	}
	close(due)
	running.Wait()
}
