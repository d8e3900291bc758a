//go:build linux

package clustertest_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

func TestHandlerPanicFailsWhateverIsLogged(t *testing.T) {
	inBothPlaces(t, func(t *testing.T, place placer) {
		fails(t, 1, place(func(c *cluster) {
			c.Node("a", func() error {
				handler := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("oops") })
				return (&http.Server{Addr: ":80", ErrorLog: log.New(io.Discard, "", 0), Handler: handler}).ListenAndServe()
			})
			c.Client("client", does(func() {
				time.Sleep(time.Second)
				_, _ = http.Get("http://a/")
			}))
		}), "an HTTP handler panicked", "oops")
	})
}

// etcd's handler for Raft's messages does that while it shuts down.
func TestHandlerMayPanicToDropItsConnection(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		c.Node("a", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				http.Error(w, "stopped", http.StatusInternalServerError)
				w.(http.Flusher).Flush()
				panic(errors.New("stopped"))
			}))
		})
		c.Client("client", does(func() {
			time.Sleep(time.Second)
			must(http.Get("http://a/"))
		}))
	})
}

func TestEachLoopOverAMapHasItsOwnOrder(t *testing.T) {
	fails(t, 5, alone(func() {
		m := map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true, 6: true, 7: true, 8: true}
		if !slices.Equal(slices.Collect(maps.Keys(m)), slices.Collect(maps.Keys(m))) {
			panic("two orders")
		}
	}), "two orders")
}

func TestReadingsOfTheClockIncrease(t *testing.T) {
	inBothPlaces(t, func(t *testing.T, place placer) {
		passes(t, 2, place(alone(func() {
			last := time.Now()
			for i := range 100 {
				pause := time.Duration(i % 3)
				time.Sleep(pause)
				now := time.Now()
				if now.UnixNano() <= last.UnixNano() || now.Sub(last) < pause {
					panic(fmt.Sprint(now, " follows ", last))
				}
				last = now
			}
		})))
	})
}

func TestBitRotReachesARunningProgram(t *testing.T) {
	store := func(faults ...sim.At) func(*cluster) {
		return func(c *cluster) {
			c.Duration = 5 * time.Second
			c.Faults = schedule(faults...)
			c.Node("a", func() error {
				want := bytes.Repeat([]byte("v"), 100)
				if !hasRestarted() {
					f := must(os.Create("db"))
					must(f.Write(want))
					must(0, f.Sync())
				}
				for ; bytes.Equal(must(os.ReadFile("db")), want); time.Sleep(100 * time.Millisecond) {
				}
				return errors.New("corrupt data")
			})
		}
	}
	rot := at(2*time.Second, sim.Rot{Undetected: true})
	inBothPlaces(t, func(t *testing.T, place placer) {
		t.Run("running", func(t *testing.T) { fails(t, 1, place(store(rot)), "corrupt data") })
		t.Run("killed", func(t *testing.T) {
			fails(t, 1, place(store(at(time.Second, clustertest.Kill{}), rot, at(3*time.Second, sim.Recover{}))), "corrupt data")
		})
		t.Run("no rot", func(t *testing.T) { passes(t, 1, place(store())) })
	})
}

func TestRunsWithoutAnyOfTheirFaultsAreUndecided(t *testing.T) {
	withCrashAt := func(when time.Duration) func(*cluster) {
		return func(c *cluster) {
			c.Node("a", does(func() {}))
			c.Client("client", does(func() { time.Sleep(2 * time.Second) }))
			c.Faults = schedule(at(when, sim.Crash{}))
		}
	}
	t.Run("too late", func(t *testing.T) { fails(t, 2, withCrashAt(3*time.Second), "undecided: no fault came") })
	t.Run("in time", func(t *testing.T) { passes(t, 2, withCrashAt(time.Second)) })
}

// serverStarts counts the starts of a server in a package variable, which a crash must erase.
var serverStarts int

func TestCrashErasesPackageVariablesInSomeSeeds(t *testing.T) {
	forgetful := func(sharesMemory bool) func(*cluster) {
		return func(c *cluster) {
			c.SharedMemory = sharesMemory
			c.Faults = schedule(at(time.Second, sim.Crash{}), at(2*time.Second, sim.Recover{}))
			c.Node("a", func() error {
				if serverStarts++; hasRestarted() && serverStarts == 1 {
					return errors.New("the data is gone")
				}
				return nil
			})
		}
	}
	t.Run("by default", func(t *testing.T) {
		fails(t, 3, forgetful(false), "the data is gone", "process of its own", "Cluster.SharedMemory", "sim.repro")
	})
	t.Run("shared memory", func(t *testing.T) { passes(t, 3, forgetful(true)) })
}

func TestCheckAfterRunSeesTheNodesWork(t *testing.T) {
	long.Only(t, "builds the simulated runtime")
	const variable = "CLUSTERTEST_COUNTS_ERRORS"
	if limit := os.Getenv(variable); limit != "" {
		count := 0
		clustertest.RunN(t, 2, alone(func() { count++ }))
		if fmt.Sprint(count) > limit {
			t.Fatal("the client has counted an error")
		}
		return
	}
	run := func(limit string) (string, error) {
		cmd := exec.Command(must(os.Executable()), "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), variable+"="+limit)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	out, err := run("0")
	require.Error(t, err)
	require.Contains(t, out, "the client has counted an error")
	out, err = run("1")
	require.NoError(t, err, out)
}
