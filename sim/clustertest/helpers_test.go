//go:build linux

package clustertest_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

type cluster = clustertest.Cluster

// recorder captures what Run reports.
type recorder struct {
	testing.TB
	errors, logs string
}

func (r *recorder) Error(args ...any)               { r.errors += fmt.Sprint(args...) }
func (r *recorder) Log(args ...any)                 { r.logs += fmt.Sprint(args...) }
func (r *recorder) Logf(format string, args ...any) { r.logs += fmt.Sprintf(format, args...) }

// record runs a cluster with seeds 1 to n and returns what Run reported.
func record(t *testing.T, n int, setup func(*cluster)) *recorder {
	t.Helper()
	long.Only(t, "builds the simulated runtime")
	r := &recorder{TB: t}
	clustertest.RunN(r, n, setup)
	return r
}

// passes requires that seeds 1 to n pass.
func passes(t *testing.T, n int, setup func(*cluster)) {
	t.Helper()
	if r := record(t, n, setup); r.errors != "" {
		t.Error(r.errors)
	}
}

// fails requires that one of the seeds 1 to n fails with a report that matches all patterns, and returns the report.
func fails(t *testing.T, n int, setup func(*cluster), patterns ...string) string {
	t.Helper()
	report := record(t, n, setup).errors
	require.NotEmpty(t, report, "no seed failed")
	for _, p := range patterns {
		require.Regexp(t, p, report)
	}
	return report
}

// inBothPlaces runs a test twice. place wraps a setup function, so that the nodes share a process, or each has its own.
func inBothPlaces(t *testing.T, test func(t *testing.T, place placer)) {
	t.Run("shared", func(t *testing.T) {
		test(t, func(setup func(*cluster)) func(*cluster) { return setup })
	})
	t.Run("own", func(t *testing.T) { test(t, inOwnProcesses) })
}

func inOwnProcesses(setup func(*cluster)) func(*cluster) {
	return func(c *cluster) {
		setup(c)
		clustertest.OwnProcesses(c)
	}
}

func firstInOwnProcess(setup func(*cluster)) func(*cluster) {
	return func(c *cluster) {
		setup(c)
		c.OwnProcess(0)
	}
}

type placer func(setup func(*cluster)) func(*cluster)

// hasRestarted reports whether a node has restarted. Its main function must ask before it lets any time pass.
func hasRestarted() bool { return clustertest.Now() > 0 }

// since is time.Since without the nanoseconds that readings of the clock take.
func since(start time.Time) time.Duration { return time.Since(start).Truncate(time.Microsecond) }

// alone returns the setup of a cluster with one client.
func alone(main func()) func(*cluster) {
	return func(c *cluster) { c.Client("solo", does(main)) }
}

func does(f func()) func() error {
	return func() error {
		f()
		return nil
	}
}

func at(d time.Duration, a sim.Action) sim.At { return sim.At{Time: sim.Time(d), Action: a} }

func schedule(actions ...sim.At) []sim.Fault { return []sim.Fault{sim.Schedule(actions)} }

// sometimes requires that a flag is set in at least one run.
func sometimes(c *cluster, name string) *atomic.Bool {
	seen := new(atomic.Bool)
	c.Property(sim.Property{Name: name, Mode: sim.Sometimes, Check: func(sim.View) error {
		if !seen.Load() {
			return errors.New("not yet")
		}
		return nil
	}})
	return seen
}

// sometimesReported is like sometimes, for a node that may have a process of its own. The node calls the result.
func sometimesReported(c *cluster, name string) (report func()) {
	c.Property(sim.Property{Name: name, Mode: sim.Sometimes, Check: func(v sim.View) error {
		if len(v.Holders(name)) == 0 {
			return errors.New("not yet")
		}
		return nil
	}})
	return func() { clustertest.SetRole(name, "") }
}

// checkDurability requires that a node recovers every write that it has acknowledged. The node reports both counts as its
// status, so the check also works if it has a process of its own.
func checkDurability(c *cluster, name string, node sim.NodeID) {
	acknowledged := 0
	c.Property(sim.Property{Name: name, Check: func(v sim.View) error {
		if !v.Up(node) {
			return nil
		}
		_, status := v.Process(node).(sim.StatusReporter).Badge()
		verb, number, _ := strings.Cut(status, " ")
		count, _ := strconv.Atoi(number)
		if verb == "recovered" && count < acknowledged {
			return fmt.Errorf("%d of %d writes are left", count, acknowledged)
		}
		if verb == "acknowledged" {
			acknowledged = count
		}
		return nil
	}})
}

// The role never changes, since a hunt would aim its crashes at that moment.
func reportRecovered(writes int64)    { clustertest.SetRole("", fmt.Sprint("recovered ", writes)) }
func reportAcknowledged(writes int64) { clustertest.SetRole("", fmt.Sprint("acknowledged ", writes)) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
