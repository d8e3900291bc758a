//go:build linux

package clustertest_test

import (
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// file returns one of the files of a reported failure.
func file(t *testing.T, report, suffix string) string {
	return string(must(os.ReadFile(capture(t, report, `diagram: (\S+)\.html,`) + suffix)))
}

// restarts returns a cluster whose node runs first, is crashed and restarted, and then fails unless intact holds.
func restarts(crash sim.Action, first func(), intact func() bool) func(*cluster) {
	return func(c *cluster) {
		c.Node("db", does(func() {
			if !hasRestarted() {
				first()
			} else if !intact() {
				clustertest.Fail("durability", "the data is gone")
			}
		}))
		c.Faults = schedule(at(time.Second, crash), at(2*time.Second, sim.Recover{}))
	}
}

func TestCrashesSayWhatTheyLost(t *testing.T) { inBothPlaces(t, testLossesOfCrashes) }

func testLossesOfCrashes(t *testing.T, place placer) {
	appendUnsynced := func() {
		f := must(os.Create("wal"))
		f.Sync()
		f.Write(make([]byte, 48))
	}
	notEmpty := func() bool { return must(os.Stat("wal")).Size() > 0 }
	t.Run("write", func(t *testing.T) {
		const lost = "crash db: lost 48 unsynced bytes of /data/wal"
		report := fails(t, 10, place(restarts(sim.Crash{}, appendUnsynced, notEmpty)), `\n +1s `+lost+`; 2s recover db\n`)
		require.Equal(t, "   1.000000s db | "+lost+"\n", file(t, report, ".log"))
		require.Contains(t, file(t, report, ".svg"), lost)
	})
	t.Run("rename", func(t *testing.T) {
		fails(t, 10, place(restarts(sim.Crash{}, func() {
			must(os.Create("new")).Sync()
			os.Rename("new", "state")
		}, func() bool { return os.Remove("state") == nil })), `1s crash db: undid the rename of /data/new to /data/state; 2s recover`)
	})
	t.Run("many files", func(t *testing.T) {
		report := fails(t, 10, place(restarts(sim.Crash{}, func() {
			for _, name := range strings.Fields("a b c d e") {
				must(os.Create(name))
			}
		}, func() bool { return os.Remove("a") == nil })), `1s crash db: undid the creation of /data/a; .*/data/c; and 2 more in the log; 2s recover`)
		require.Contains(t, file(t, report, ".log"), "undid the creation of /data/e\n")
	})
	t.Run("delayed crash", func(t *testing.T) {
		fails(t, 10, place(restarts(sim.CrashDuring{}, func() {
			appendUnsynced()
			time.Sleep(1500 * time.Millisecond)
			clustertest.Note("an effect")
		}, notEmpty)), `\n {6}1s crash db .*\n {6}1.5\d*s crash db: lost 48 unsynced bytes of /data/wal\n`)
	})
}

// The fault is thousands of events before the failure, and has healed by then.
func TestDiagramShowsFaultAndFailure(t *testing.T) { inBothPlaces(t, testDiagramOfAFailure) }

func testDiagramOfAFailure(t *testing.T, place placer) {
	setFlag(t, "sim.v", "true")
	r := record(t, 10, place(func(c *cluster) {
		c.Node("queue", serving(func(conn net.Conn) { defer conn.Close(); waitForever() }))
		c.Client("alice", does(func() {
			time.Sleep(time.Millisecond)
			conn := must(net.Dial("tcp", "queue:80"))
			conn.SetDeadline(time.Now().Add(2 * time.Second))
			if _, err := conn.Read(make([]byte, 1)); os.IsTimeout(err) {
				return
			}
			udp := must(net.Dial("udp", "queue:1"))
			for range 1500 {
				time.Sleep(10 * time.Millisecond)
				udp.Write([]byte("ping"))
			}
			clustertest.Fail("connected", "it was reset")
		}))
		c.Faults = schedule(at(time.Second, sim.Crash{}), at(2*time.Second, sim.Recover{}))
	}))
	svg := file(t, r.errors, ".svg")
	for _, want := range []string{"crash queue", "it was reset", "connection reset by queue", "messages omitted", `width="1400"`} {
		require.Contains(t, svg, want)
	}
	require.NotRegexp(t, "SYN-ACK|timer.* fires", svg)
	require.Less(t, strings.Count(svg, `<g class="message">`), 50)
	require.NotContains(t, file(t, r.errors, "-full.html"), "messages omitted")
	require.Contains(t, r.logs, "1.000000s alice: connection reset by queue\n")
	require.NotRegexp(t, "alice sends .* to alice", r.logs)
}

func TestDiagramMarksAFaultThatWaitsForARole(t *testing.T) {
	inBothPlaces(t, testDiagramOfAWaitingFault)
}

func testDiagramOfAWaitingFault(t *testing.T, place placer) {
	report := fails(t, 1, place(func(c *cluster) {
		c.Client("solo", does(func() {
			time.Sleep(2 * time.Second)
			clustertest.SetRole("leader", "")
			time.Sleep(time.Second)
		}))
		c.Node("other", does(func() { time.Sleep(5 * time.Second); clustertest.Note("alone") }))
		c.Faults = schedule(at(time.Second, fault.ByRole{Text: "pause leader"}))
	}), "a fault stopped it for good")
	require.Contains(t, file(t, report, ".html"), `"caption":"pause leader"`)
}

func TestIdleGoroutinesAreCounted(t *testing.T) { inBothPlaces(t, testIdleGoroutines) }

func testIdleGoroutines(t *testing.T, place placer) {
	report := fails(t, 1, place(func(c *cluster) {
		c.Node("server", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/stuck" {
					waitForever()
				}
			}))
		})
		c.Client("client", does(func() {
			go http.ListenAndServe(":80", nil)
			time.Sleep(time.Second)
			http.Get("http://client/")
			go http.Get("http://server/stuck")
			clustertest.Within(time.Minute, "Get", func() { http.Get("http://server/stuck") })
		}))
	}), `(?s)goroutine on client \[select\]:\n +net/http.Get.*2 goroutines on server \[chan receive\]:\n[^\n]*waitForever.*not shown: \d+ idle goroutines`)
	require.NotRegexp(t, `ListenAndServe|Accept|readLoop`, report)
}

func TestBlockedSetup(t *testing.T) {
	for name, block := range map[string]func(){
		"sleep":   func() { time.Sleep(time.Hour) },
		"channel": waitForever,
		"lock":    func() { mu := new(sync.Mutex); mu.Lock(); mu.Lock() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fails(t, 1, func(*cluster) { block() }, "^clustertest: the setup function is blocked: .*\n", "report_test.go")
		})
	}
}

func TestClosingSharedIdleConnections(t *testing.T) {
	fails(t, 1, func(c *cluster) {
		c.Node("server", func() error { return http.ListenAndServe(":80", nil) })
		c.Client("a", does(func() { time.Sleep(time.Second); http.Head("http://server/") }))
		c.Client("b", does(func() { time.Sleep(2 * time.Second); http.DefaultClient.CloseIdleConnections() }))
	}, "CloseIdleConnections was called on an http.Transport that nodes share on b: give the node its own")
}
