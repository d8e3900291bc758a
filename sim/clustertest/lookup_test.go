//go:build linux

package clustertest_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// follower has a server that connects to its leader in the middle of an outage. It retries the connection. Unless
// retriesLookup is set, it resolves the leader's name only once, and gives up if that fails.
func follower(retriesLookup bool) func(*cluster) {
	return func(c *cluster) {
		c.Node("follower", func() error {
			time.Sleep(2 * time.Second)
			address, err := net.ResolveTCPAddr("tcp", "leader:80")
			for err != nil && retriesLookup {
				time.Sleep(100 * time.Millisecond)
				address, err = net.ResolveTCPAddr("tcp", "leader:80")
			}
			for err == nil {
				if _, err := net.DialTCP("tcp", nil, address); err == nil {
					break
				}
				time.Sleep(100 * time.Millisecond)
			}
			return nil
		})
		c.Client("leader", func() error {
			listener := must(net.ListenTCP("tcp", &net.TCPAddr{Port: 80}))
			listener.SetDeadline(time.Now().Add(time.Minute))
			if _, err := listener.Accept(); err != nil {
				clustertest.Fail("the follower connects", "%v", err)
			}
			return nil
		})
		c.Faults = []sim.Fault{sim.Schedule{at(time.Second, failingLookups), at(5*time.Second, sim.Undo(failingLookups))}}
	}
}

var failingLookups = sim.Failpoints{Name: "dns", Node: 0, How: sim.FailpointDNS}

const lookupHit = `follower: DNS failure \(.*\) for leader, lasting .*, in ResolveTCPAddr at lookup_test.go:\d+`

func TestFailedLookupCatchesAServerThatResolvesOnce(t *testing.T) { inBothPlaces(t, testResolvingOnce) }

func testResolvingOnce(t *testing.T, place placer) {
	fails(t, 30, place(follower(false)), `"the follower connects" violated`, lookupHit)
}

func TestLookupOfAProgramFails(t *testing.T) {
	fails(t, 30, func(c *cluster) {
		c.Program("follower", clustertest.Program{Package: "./testdata/follower", Client: true})
		c.Node("leader", does(func() {}))
		c.Faults = []sim.Fault{sim.Schedule{at(time.Second, failingLookups)}}
	}, `follower: DNS failure .* in ResolveTCPAddr at main.go:\d+`, `lookup leader: `)
}

func TestServerThatRetriesSurvivesFailedLookups(t *testing.T) { inBothPlaces(t, testRetriedLookups) }

func testRetriedLookups(t *testing.T, place placer) {
	passes(t, 30, place(follower(true)))
}

// lookups has a node that is armed in the odd seconds, and passes the error of each lookup of a name to check.
func lookups(name string, timeout time.Duration, check func(started time.Duration, err *net.DNSError)) func(*cluster) {
	return func(c *cluster) {
		id := c.Client("client", func() error {
			for clustertest.Now() < sim.Time(time.Minute) {
				time.Sleep(70 * time.Millisecond)
				started := time.Duration(clustertest.Now())
				ctx, cancel := context.WithTimeout(context.Background(), timeout)
				if _, err := net.DefaultResolver.LookupHost(ctx, name); err != nil {
					failure, _ := errors.AsType[*net.DNSError](err)
					check(started, failure)
				}
				cancel()
			}
			return nil
		})
		c.Node("peer", does(func() {}))
		var armings sim.Schedule
		for i := range 30 {
			start := time.Duration(1+2*i) * time.Second
			armed := sim.Failpoints{Name: fmt.Sprint("a", i), Node: id, How: sim.FailpointDNS}
			armings = append(armings, at(start, armed), at(start+time.Second, sim.Undo(armed)))
		}
		c.Faults = []sim.Fault{armings}
	}
}

func TestLookupsFailInEveryWay(t *testing.T) { inBothPlaces(t, testWaysOfLookupsToFail) }

func testWaysOfLookupsToFail(t *testing.T, place placer) {
	for way, is := range map[string]func(*net.DNSError) bool{
		"no such host":      func(e *net.DNSError) bool { return e.IsNotFound && !e.Temporary() },
		"temporary failure": func(e *net.DNSError) bool { return e.Temporary() && !e.Timeout() },
		"timeout":           (*net.DNSError).Timeout,
	} {
		t.Run(way, func(t *testing.T) {
			fails(t, 4, place(lookups("peer", time.Minute, func(_ time.Duration, err *net.DNSError) {
				if is(err) {
					clustertest.Fail("lookups succeed", "%v", err)
				}
			})), `DNS failure \(`+way+`\) for peer`)
		})
	}
}

func TestLookupsFailOnlyWhileArmedAndKeepTheirDeadline(t *testing.T) {
	inBothPlaces(t, testLookupsWhileArmed)
}

func testLookupsWhileArmed(t *testing.T, place placer) {
	const timeout = 200 * time.Millisecond
	passes(t, 4, place(lookups("peer", timeout, func(started time.Duration, err *net.DNSError) {
		armed := (started-1)/time.Second%2 == 1 || started/time.Second%2 == 1
		if !armed || time.Duration(clustertest.Now()) > started+timeout+time.Microsecond {
			clustertest.Fail("lookups succeed", "one from %v: %v", started, err)
		}
	})))
}

func TestLookupOfTheOwnNameNeverFails(t *testing.T) { inBothPlaces(t, testLookupOfTheOwnName) }

func testLookupOfTheOwnName(t *testing.T, place placer) {
	fails(t, 4, place(lookups("client", time.Minute, func(_ time.Duration, err *net.DNSError) {
		clustertest.Fail("lookups succeed", "%v", err)
	})), "^undecided: .* no failpoint triggered")
}
