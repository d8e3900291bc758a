//go:build linux

package clustertest_test

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/kernel"
	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/clustertest"
	"lightcone/sim/clustertest/testdata/cgo"
)

func lockBoth(a, b *sync.Mutex) {
	a.Lock()
	time.Sleep(time.Second)
	b.Lock()
}

func waitForever() { <-make(chan int) }

var spins int

func spin() {
	for {
		spins++
	}
}

// outside is a service that an init function has started.
var outside = func() chan int {
	c := make(chan int)
	go func() {
		for range c {
		}
	}()
	return c
}()

func TestFailures(t *testing.T) {
	spinning := func(main func()) func(*cluster) {
		return func(c *cluster) {
			c.SpinLimit = 200 * time.Millisecond
			c.Client("solo", does(main))
		}
	}
	for name, test := range map[string]struct {
		setup func(*cluster)
		want  []string
	}{
		"panic in a goroutine": {alone(func() {
			log.Print("last words")
			go func() { panic(errors.New("boom")) }()
			select {}
		}), []string{"^seed 1: violation\n +panic: boom on solo", `goroutine on solo:\n.*TestFailures.*\n.*failure_test.go:\d+`, `0.000000s solo \| .* last words`}},
		"nil pointer": {alone(func() { _ = *(*int)(nil) }), []string{"nil pointer dereference"}},
		"fatal error": {alone(func() { new(sync.Mutex).Unlock() }), []string{"fatal error: sync: unlock of unlocked mutex", "failure_test.go"}},
		"exit":        {alone(func() { log.Fatal("no config") }), []string{"exit status 1 at failure_test.go:[0-9]+ on solo", "log.Fatal", "no config"}},
		"handler panic": {func(c *cluster) {
			c.Node("server", func() error {
				return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("boom") }))
			})
			c.Client("client", does(func() { http.Get("http://server/") }))
		}, []string{"an HTTP handler panicked on server: .*boom"}},
		"client exit under Restart": {func(c *cluster) {
			c.Restart = time.Second
			c.Client("solo", does(func() { os.Exit(2) }))
		}, []string{"exit status 2 at failure_test.go:[0-9]+ on solo"}},
		"client exit with status 0": {alone(func() { os.Exit(0) }), []string{"exit status 0 at failure_test.go:[0-9]+ on solo"}},
		"server exit with status 0": {func(c *cluster) {
			c.Node("server", does(func() { os.Exit(0) }))
		}, []string{"exit status 0 at failure_test.go:[0-9]+ on server"}},
		"main error": {func(c *cluster) {
			c.Node("server", func() error { return errors.New("no quorum") })
		}, []string{"main returned an error on server: no quorum"}},
		"lock order": {func(c *cluster) {
			c.Node("server", does(func() {
				var a, b sync.Mutex
				go lockBoth(&a, &b)
				go lockBoth(&b, &a)
			}))
		}, []string{"^seed 1: deadlock", `goroutine on server \[sync.Mutex.Lock\]:\n.*Lock\n.*\n.*lockBoth`}},
		"blocked client": {alone(waitForever), []string{"^seed 1: deadlock", `\[chan receive\]:\n.*waitForever`}},
		"blocked server": {func(c *cluster) { c.Node("server", does(waitForever)) }, []string{"^seed 1: deadlock", "waitForever"}},
		"no reply": {func(c *cluster) {
			c.Node("server", serving(func(conn net.Conn) { defer conn.Close(); waitForever() }))
			c.Client("client", does(func() { must(net.Dial("tcp", "server:80")).Read(make([]byte, 1)) }))
		}, []string{"^seed 1: liveness\n +a client did not return on client: still running after 10m0s", `\[IO wait\]:\n +net.\(\*conn\).Read`}},
		"within": {alone(func() { clustertest.Within(time.Minute, "Shutdown", waitForever) }),
			[]string{"Shutdown did not return on solo: still blocked after 1m0s", "waitForever"}},
		"invariant": {func(c *cluster) {
			var n atomic.Int32
			c.Node("server", does(func() {
				for range time.Tick(time.Second) {
					n.Add(1)
				}
			}))
			c.Always("small", func() error {
				if n.Load() > 2 {
					return fmt.Errorf("n is %d", n.Load())
				}
				return nil
			})
		}, []string{`invariant "small" violated: n is 3`, "virtual time 3s"}},
		"invariant of the world": {func(c *cluster) {
			server := c.Node("server", does(func() {
				time.Sleep(3 * time.Second)
				clustertest.SetRole("leader", "")
			}))
			c.Property(sim.Property{Name: "follows", Check: func(v sim.View) error {
				if slices.Contains(v.Holders("leader"), server) {
					return errors.New("it leads")
				}
				return nil
			}})
		}, []string{`invariant "follows" violated: it leads`, "virtual time 3s"}},
		"final check": {func(c *cluster) {
			c.Node("server", does(func() {}))
			c.Finally("done", func() error { return errors.New("not done") })
		}, []string{`final check "done" failed: not done`}},
		"stale read": {func(c *cluster) {
			c.CheckHistory(check.Linearizable)
			c.Client("alice", does(func() {
				clustertest.Invoke(check.Op{Kind: check.Put, Key: "k", Value: "1"}).OK(check.Result{})
				time.Sleep(time.Second)
				clustertest.Invoke(check.Op{Kind: check.Get, Key: "k"}).OK(check.Result{})
			}))
		}, []string{`consistency check "linearizable" violated`, "alice"}},
		"empty history": {func(c *cluster) {
			c.CheckHistory(check.Linearizable)
			c.Client("solo", does(func() {}))
		}, []string{"the history is empty"}},
		"not reached": {func(c *cluster) {
			sometimes(c, "never")
			c.Client("solo", does(func() {}))
		}, []string{`sometimes property "never" was not reached`}},
		"invalid cluster": {func(c *cluster) {
			c.Node("a b", nil)
			c.Node("x", does(spin))
			c.Node("X", does(spin))
			c.Stall = -1
		}, []string{`named "a b"`, "no main function", `two nodes are named "X"`, "Stall is -1ns"}},
		"blocked check": {func(c *cluster) {
			var mu sync.Mutex
			c.Node("server", does(func() { lockBoth(&mu, new(sync.Mutex)) }))
			c.Always("locks", does(mu.Lock))
		}, []string{"a check is blocked"}},
		"nondeterminism": {func(c *cluster) {
			pid := os.Getpid() // outside the nodes, so the real one
			c.Node("other", does(func() {}))
			c.Client("solo", does(func() { fmt.Fprint(must(net.Dial("udp", "other:1")), pid) }))
		}, []string{"^seed 1: nondeterminism", `one run: .* sends UDP \d+`}},

		"spin loop": {spinning(spin), []string{"^seed 1: spin loop\n +virtual time cannot advance on solo", `clustertest_test.spin\n`}},
		"yielding forever": {spinning(func() {
			for {
				runtime.Gosched()
			}
		}), []string{"^seed 1: spin loop", "failure_test.go"}},
		"exec":       {alone(func() { exec.Command("true").Run() }), []string{"^seed 1: unsupported\n +os/exec cannot be simulated", "failure_test.go"}},
		"raw socket": {alone(func() { net.ListenPacket("ip4:1", "127.0.0.1") }), []string{"raw sockets are not simulated"}},
		"multicast": {alone(func() { net.ListenMulticastUDP("udp4", nil, &net.UDPAddr{IP: net.IPv4(224, 0, 0, 251)}) }),
			[]string{"multicast is not simulated"}},
		"unknown system call": {alone(func() { syscall.EpollCreate1(0) }), []string{
			"the system call epoll_create1 is not simulated", "called by package lightcone/sim/clustertest_test", "syscall.EpollCreate1"}},
		"outside goroutine": {func(c *cluster) {
			outside <- 0
			runtime.Gosched()
			c.Client("solo", does(func() { outside <- 1 }))
		}, []string{"started outside the simulation"}},
		"real file": {func(c *cluster) {
			f := must(os.Open("doc.go"))
			c.Client("solo", does(func() { f.Read(make([]byte, 1)) }))
		}, []string{"opened by another node, before a crash or outside the simulation"}},
		"byzantine fault": {func(c *cluster) {
			c.Node("server", does(func() {}))
			c.Faults = schedule(at(1, sim.TearWrites{P: 1}))
		}, []string{`the fault "tear writes of server with 1" is not supported`}},
	} {
		t.Run(name, func(t *testing.T) {
			if slices.Contains(sharesMemory, name) {
				fails(t, 1, test.setup, test.want...)
				return
			}
			inBothPlaces(t, func(t *testing.T, place placer) { fails(t, 1, place(test.setup), test.want...) })
		})
	}
}

// sharesMemory lists the cases of TestFailures whose checks see a node's variables, which OwnProcess rules out.
var sharesMemory = []string{"invariant", "blocked check"}

func TestCgoIsRefused(t *testing.T) {
	if cgo.Call == nil {
		t.Skip("cgo is disabled")
	}
	inBothPlaces(t, func(t *testing.T, place placer) { fails(t, 1, place(alone(cgo.Call)), "cgo cannot be simulated") })
}

func TestAssertionsFailTheRun(t *testing.T) { inBothPlaces(t, testAssertions) }

func testAssertions(t *testing.T, place placer) {
	server := func(main func()) func(*cluster) {
		return place(func(c *cluster) { c.Node("server", does(main)) })
	}
	t.Run("in a node", func(t *testing.T) {
		fails(t, 1, place(alone(func() { t.Fatal("wrong answer") })), "the test failed", `solo \| +failure_test.go:\d+: wrong answer`)
	})
	t.Run("Fail", func(t *testing.T) { fails(t, 1, server(t.Fail), "the test failed") })
	t.Run("FailNow", func(t *testing.T) { fails(t, 1, server(t.FailNow), "the test failed") })
	t.Run("of an enclosing test", func(inner *testing.T) {
		fails(inner, 1, server(func() { t.Error("wrong sum") }), "the test failed", "wrong sum")
	})
	t.Run("in a cleanup function", func(t *testing.T) {
		fails(t, 1, place(func(c *cluster) {
			c.Node("server", does(func() {}))
			t.Cleanup(func() { t.Error("missing call") })
		}), "the test failed", "missing call")
	})
	t.Run("in a check", func(t *testing.T) {
		fails(t, 1, place(func(c *cluster) {
			c.Node("server", does(func() {}))
			c.Finally("", does(func() { t.Fatal("wrong total") }))
		}), "the test failed", "wrong total")
	})
	t.Run("after a check that skips", func(t *testing.T) {
		fails(t, 1, place(func(c *cluster) {
			c.Node("server", does(func() {}))
			c.Finally("first", does(t.SkipNow))
			c.Finally("second", func() error { return errors.New("wrong total") })
		}), "a check has skipped the test")
	})
}

func TestServerRestartsAfterExitWithStatus0(t *testing.T) {
	inBothPlaces(t, func(t *testing.T, place placer) {
		passes(t, 1, place(func(c *cluster) {
			c.Restart = time.Second
			c.Duration = 1500 * time.Millisecond
			db := c.Node("db", does(func() { os.Exit(0) }))
			c.Property(sim.Property{Name: "restarts", Mode: sim.Sometimes, Check: func(v sim.View) error {
				if v.Incarnation(db) == 0 {
					return errors.New("not yet")
				}
				return nil
			}})
		}))
	})
}

func TestNodeStartsInItsFolderAfterRemovingIt(t *testing.T) {
	inBothPlaces(t, func(t *testing.T, place placer) {
		passes(t, 1, place(func(c *cluster) {
			c.Node("db", func() error {
				require.Equal(t, "/data", must(os.Getwd()))
				return errors.Join(os.WriteFile("state", nil, 0o644), os.RemoveAll("/data"))
			})
			c.Faults = schedule(at(time.Second, sim.Kill{}), at(2*time.Second, sim.Recover{}))
		}))
	})
}

func TestDataRaces(t *testing.T) { inBothPlaces(t, testDataRaces) }

func testDataRaces(t *testing.T, place placer) {
	if !clustertest.RaceEnabled {
		t.Skip("needs -race")
	}
	fails(t, 1, place(alone(func() {
		go func() { spins++ }()
		time.Sleep(time.Second) // the order is fixed, but nothing synchronizes the two writes
		spins++
	})), "^seed 1: data race", "failure_test.go")
}

func TestDataRaceDoesNotHideAnAssertion(t *testing.T) { inBothPlaces(t, testRaceAndAssertion) }

func testRaceAndAssertion(t *testing.T, place placer) {
	if !clustertest.RaceEnabled {
		t.Skip("needs -race")
	}
	t.Run("in a subtest", func(t *testing.T) {
		fails(t, 1, place(func(c *cluster) {
			c.Client("solo", does(func() {}))
			c.Finally("", does(func() {
				t.Error("wrong total")
				go func() { spins++ }()
				runtime.Gosched()
				spins++
			}))
		}), "data race", "the test failed: .*wrong total")
	})
}

func TestLogBesideADataRaceIsNoFailure(t *testing.T) { inBothPlaces(t, testRaceAndLog) }

func testRaceAndLog(t *testing.T, place placer) {
	if !clustertest.RaceEnabled {
		t.Skip("needs -race")
	}
	report := fails(t, 1, place(func(c *cluster) {
		c.Client("solo", does(func() {}))
		c.Finally("", does(func() {
			t.Log("the total is right")
			go func() { spins++ }()
			runtime.Gosched()
			spins++
		}))
	}), "data race")
	require.NotContains(t, report, "the test failed")
}

// A file or connection may be closed while another goroutine uses it, so the patch must add no race of its own there.
func TestUseAfterAConcurrentCloseIsNoDataRace(t *testing.T) { inBothPlaces(t, testUseAfterClose) }

func testUseAfterClose(t *testing.T, place placer) {
	if !clustertest.RaceEnabled {
		t.Skip("needs -race")
	}
	passes(t, 1, place(alone(func() {
		file := must(os.Create("file"))
		conn := must(net.Dial("udp", "127.0.0.1:7"))
		for _, stream := range []io.ReadWriteCloser{file, conn} {
			go stream.Close()
			time.Sleep(time.Second) // the order is fixed, but nothing synchronizes the goroutines
			_, writeErr := stream.Write([]byte("x"))
			_, readErr := stream.Read(make([]byte, 1))
			if writeErr == nil || readErr == nil {
				clustertest.Fail("closed", "Write returned %v, and Read %v", writeErr, readErr)
			}
		}
	})))
}

// forgetful fails if its node has restarted.
func forgetful(c *cluster) {
	c.Node("db", func() error {
		if hasRestarted() {
			return errors.New("restarted")
		}
		return nil
	})
	c.Node("other", does(func() {}))
	c.Faults = []sim.Fault{fault.Chaos(30*time.Second, nil)}
}

// setFlag changes a flag's value for one test.
func setFlag(t *testing.T, name, value string) {
	if clustertest.InWorker() {
		return
	}
	f := flag.Lookup(name).Value
	before := f.String()
	require.NoError(t, f.Set(value))
	t.Cleanup(func() { f.Set(before) })
}

// capture returns the first submatch of a pattern. In a worker, earlier calls to Run have reported nothing.
func capture(t *testing.T, text, pattern string) string {
	if clustertest.InWorker() {
		return ""
	}
	require.Regexp(t, pattern, text)
	return regexp.MustCompile(pattern).FindStringSubmatch(text)[1]
}

func TestMinimizeAndReplay(t *testing.T) { inBothPlaces(t, testMinimizeAndReplay) }

func testMinimizeAndReplay(t *testing.T, place placer) {
	long.Only(t, "builds the simulated runtime")
	r := &recorder{TB: t}
	clustertest.RunN(r, 10, place(forgetful))
	report := r.errors
	capture(t, report, `(Minimized: .*1.*)\n +\S+ crash db; \S+ recover db\n`)
	digest := capture(t, report, `digest (\w+)`)
	if name := capture(t, report, `diagram: (\S+)\.html`); name != "" {
		require.Contains(t, string(must(os.ReadFile(name+".svg"))), "other")
		require.FileExists(t, name+".log")
	}

	setFlag(t, "sim.seed", capture(t, report, `replay: go test (?:-race )?-run "\^TestMinimizeAndReplay\$/\^\w+\$" lightcone/sim/clustertest --sim.seed=(\d+)`))
	if strings.Contains(report, "-sim.faults") {
		setFlag(t, "sim.faults", capture(t, report, `-sim.faults=(\S+)`))
	}
	setFlag(t, "sim.v", "true")
	r.errors = ""
	clustertest.Run(r, place(forgetful))
	require.Contains(t, r.errors, digest)
	require.Contains(t, r.logs, "db crashes")
}

func TestSurveyDoesNotMinimize(t *testing.T) { inBothPlaces(t, testSurvey) }

func testSurvey(t *testing.T, place placer) {
	setFlag(t, "sim.survey", "true")
	require.NotContains(t, fails(t, 10, place(forgetful), "crash db", `\d+ of 10 seeds failed`), "Minimized")
}

// fixed has the nodes of forgetful, without its bug.
func fixed(c *cluster) {
	c.Node("db", does(func() {}))
	c.Client("client", does(func() {}))
}

func TestOldKeptCaseThatPassesSaysThatItsRunHasChanged(t *testing.T) {
	output := printed(t, func() { passes(t, 1, fixed) })
	require.Regexp(t, `seed-10.json passes, but its run has changed.*\n`+searchAgain, output)
}

const searchAgain = `.*main returned an error.*\n +go test .*-sim.hunt=5m --sim.keep`

// printed returns what f writes to standard output, which plain go test shows even if the test passes.
func printed(t *testing.T, f func()) string {
	file := must(os.Create(filepath.Join(t.TempDir(), "stdout")))
	defer file.Close()
	if !clustertest.InWorker() {
		stdout := os.Stdout
		defer func() { os.Stdout = stdout }()
		os.Stdout = file
	}
	f()
	return string(must(os.ReadFile(file.Name())))
}

func TestReproWithoutARateConfirmsNoFix(t *testing.T) { inBothPlaces(t, testChangedRun) }

func testChangedRun(t *testing.T, place placer) {
	file := filepath.Join(t.TempDir(), "repro.json")
	repro := harness.Kept{Test: t.Name(), Symptom: "main returned an error", Digest: "0", Kernel: kernel.Version}
	require.NoError(t, repro.Write(file))
	setFlag(t, "sim.repro", file)
	fails(t, 1, place(fixed), `undecided: .*does not record(.*\n)+ *the run differs from the saved one.*\n`+searchAgain)
}

func TestPackageVariablesAreASuspectOnlyAfterARestart(t *testing.T) {
	const suspect = "package variables survive a crash"
	t.Run("restart", func(t *testing.T) { fails(t, 10, forgetful, suspect) })
	t.Run("restart in a process of its own", func(t *testing.T) {
		require.NotContains(t, fails(t, 10, inOwnProcesses(forgetful)), suspect)
	})
	t.Run("no restart", func(t *testing.T) {
		require.NotContains(t, fails(t, 1, alone(func() { panic("at once") })), suspect)
	})
}

func TestKeptCase(t *testing.T) { inBothPlaces(t, testKeptCase) }

func testKeptCase(t *testing.T, place placer) {
	long.Only(t, "builds the simulated runtime")
	r := &recorder{TB: t}
	setFlag(t, "sim.keep", "true")
	run := func(seeds int, setup func(*cluster)) { clustertest.RunN(r, seeds, place(setup)) } // the call that owns the case
	run(10, forgetful)
	if file := capture(t, r.errors, `kept: (\S+)`); file != "" {
		defer os.Remove(filepath.Dir(file))
		defer os.Remove(file)
	}
	require.NotContains(t, printed(t, func() { run(1, fixed) }), "its run has changed")
	r.errors = ""
	run(1, func(c *cluster) {
		forgetful(c)
		c.Faults = nil
	})
	ownReport := r.errors

	r.errors = ""
	setFlag(t, "sim.keep", "false")
	clustertest.RunN(r, 10, place(forgetful))
	require.Regexp(t, `^kept case testdata/kept/TestKeptCase\S+-seed-\d+.json: seed \d+: violation\n.*restarted`, ownReport)
	require.NotContains(t, r.errors, "kept case", "another call has run the case")
}

func TestPollingTheClockTakesVirtualTime(t *testing.T) { inBothPlaces(t, testPollingTheClock) }

func testPollingTheClock(t *testing.T, place placer) {
	passes(t, 2, place(alone(func() {
		start := time.Now()
		for time.Since(start) < time.Second {
		}
		if waited := time.Since(start); waited > time.Second+2*time.Millisecond {
			clustertest.Fail("the wait is about as long as asked for", "%v", waited)
		}
	})))
}

func TestManyReadingsOfTheClockTakeLittleVirtualTime(t *testing.T) {
	passes(t, 2, alone(func() {
		const readings = 400_000
		start := time.Now()
		var took time.Duration
		for range readings {
			took = time.Since(start)
		}
		if took > readings*time.Microsecond {
			clustertest.Fail("a reading takes at most a microsecond", "%v in all", took)
		}
	}))
}
