package kvhttp_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/experiments/harnesses/subjects/kvhttp"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/clustertest"
)

const (
	faultsEnd = 5 * time.Second
	clientEnd = faultsEnd + time.Second
)

var keys = []string{"x", "y"}

// cluster is the harness: one server and three clients, all subject to faults. It only passes the bug on.
func cluster(bug kvhttp.Bug) func(*clustertest.Cluster) {
	return func(c *clustertest.Cluster) {
		config := kvhttp.Config{Lease: 100 * time.Millisecond, Timeout: 250 * time.Millisecond, Attempts: 4, Bug: bug}
		c.Node("server", func() error {
			server, err := kvhttp.Open(".", config)
			if err != nil {
				return err
			}
			return http.ListenAndServe(":80", server)
		})
		var values atomic.Int64 // makes every written value unique
		for i := range 3 {
			c.Client(fmt.Sprint("client-", i+1), func() error {
				client := kvhttp.NewClient("http://server", config)
				for clustertest.Now() < sim.Time(clientEnd) {
					time.Sleep(rand.N(150 * time.Millisecond))
					kinds := []check.Kind{check.Get, check.Get, check.Get, check.Get, check.Append, check.Append, check.Put, check.Delete}
					op := check.Op{Kind: kinds[rand.N(len(kinds))], Key: keys[rand.N(len(keys))]}
					if op.Kind == check.Put || op.Kind == check.Append {
						op.Value = fmt.Sprint(values.Add(1), ";")
					}
					do(client, op) // errors are expected during faults
				}
				// The faults have healed, so a write must succeed before the run ends. It may first have to wait for a
				// sync that began on a slow disk.
				for wait := time.Second; do(client, check.Op{Kind: check.Delete, Key: keys[0]}) != nil; wait *= 2 {
					time.Sleep(wait)
				}
				return nil
			})
		}
		steps := fault.WallSteps{Every: dist.Exponential{Mean: float64(faultsEnd)}, By: dist.Uniform{Lo: -2 * sim.Second, Hi: 2 * sim.Second}}
		chaos := fault.Chaos(faultsEnd, nil)
		chaos.Laws = append(chaos.Laws, steps)
		c.Faults = []sim.Fault{chaos}
		c.CheckHistory(check.Linearizable)
	}
}

// do performs an operation and records it in the history. After an error its outcome is unknown.
func do(client *kvhttp.Client, op check.Op) (err error) {
	var result check.Result
	call := clustertest.Invoke(op)
	switch op.Kind {
	case check.Get:
		result.Value, result.Found, err = client.Get(op.Key)
	case check.Put:
		err = client.Put(op.Key, op.Value)
	case check.Append:
		err = client.Append(op.Key, op.Value)
	case check.Delete:
		result.Found, err = client.Delete(op.Key)
	}
	if err == nil {
		call.OK(result)
	}
	return err
}

func TestCluster(t *testing.T) { clustertest.Run(t, cluster("")) }

// recorder captures the report of a run that is expected to fail.
type recorder struct {
	testing.TB
	report string
}

func (r *recorder) Error(args ...any) { r.report += fmt.Sprint(args...) }

// minimized matches a report that lists one or two faults, and captures the list.
var minimized = regexp.MustCompile(`Minimized: (?:\d+ faults → [12],|1 fault |2 faults \().*\n((?: {6}.*\n)+)`)

func TestPlantedBugs(t *testing.T) {
	for _, test := range []struct {
		bug   kvhttp.Bug
		needs string // a fault without which the bug cannot show
	}{
		{kvhttp.MissingFsync, "crash server"},
		{kvhttp.UnsafeRetry, ""}, // any fault that delays a response will do
		{kvhttp.WallClockLease, "wall"},
	} {
		t.Run(string(test.bug), func(t *testing.T) {
			r := &recorder{TB: t}
			clustertest.Run(r, cluster(test.bug))
			t.Log(r.report)
			if flag.Lookup("sim.hunt").Value.String() != "0s" && !strings.Contains(r.report, "Critical event at") {
				t.Error("the hunt found no critical event")
			}
			if want := `consistency check "linearizable" violated`; !strings.Contains(r.report, want) {
				t.Fatalf("the report does not say %s", want)
			}
			if faults := minimized.FindStringSubmatch(r.report); faults == nil {
				t.Error("the failure was not minimized to one or two faults")
			} else if !strings.Contains(faults[1], test.needs) {
				t.Errorf("the minimized faults do not include %q", test.needs)
			}
		})
	}
}
