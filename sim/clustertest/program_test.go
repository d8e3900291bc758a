//go:build linux

package clustertest_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/clustertest"
)

func actor(args ...string) clustertest.Program {
	return clustertest.Program{Package: "./testdata/actor", Args: args}
}

func actingClient(args ...string) func(*cluster) {
	return func(c *cluster) {
		p := actor(args...)
		p.Client = true
		c.Program("actor", p)
	}
}

// fetchAt returns the response to a request that is sent at a time, or "unreachable".
func fetchAt(when time.Duration, url string) string {
	time.Sleep(when - time.Duration(clustertest.Now()))
	client := http.Client{Timeout: 100 * time.Millisecond, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Get("http://" + url)
	if err != nil {
		return "unreachable"
	}
	defer response.Body.Close()
	return string(must(io.ReadAll(response.Body)))
}

func TestProgramHasItsOwnNameArgumentsFilesAndVariables(t *testing.T) {
	passes(t, 2, func(c *cluster) {
		p := actor("serve", "-x")
		p.Env = []string{"COLOR=red"}
		p.Files = map[string]string{"etc/db.conf": "size=3"}
		a := c.Program("a", p)
		c.Program("b", actor("serve"))
		c.Faults = schedule(at(2*time.Second, sim.Crash{Node: a}), at(3*time.Second, sim.Recover{Node: a}))
		c.Client("client", does(func() {
			require.Equal(t, `a version 1 request 1 ["-x"] "red"`, fetchAt(time.Second, "a/describe"))
			require.Equal(t, `a version 1 request 2 ["-x"] "red"`, fetchAt(time.Second, "a/describe"))
			require.Equal(t, `b version 1 request 1 [] ""`, fetchAt(time.Second, "b/describe"))
			require.Equal(t, `a version 1 request 1 ["-x"] "red"`, fetchAt(4*time.Second, "a/describe"))
			require.Equal(t, "size=3", fetchAt(4*time.Second, "a/file/etc/db.conf"))
		}))
	})
}

func TestTerminateGivesTheProgramItsGracePeriod(t *testing.T) {
	const s = time.Second
	for name, test := range map[string]struct {
		mode     string
		grace    time.Duration
		servesAt time.Duration // after the signal at 2 s, or 0
		restarts time.Duration
		farewell string
	}{
		"handled":   {"graceful", 5 * s, 2500 * time.Millisecond, 3 * s, "goodbye"},
		"too slow":  {"graceful", s / 2, 2300 * time.Millisecond, 2500 * time.Millisecond, ""},
		"ignored":   {"stubborn", 5 * s, 6 * s, 7 * s, ""},
		"unhandled": {"serve", 5 * s, 0, 2 * s, ""},
	} {
		t.Run(name, func(t *testing.T) {
			passes(t, 1, func(c *cluster) {
				db := c.Program("db", actor(test.mode))
				c.Faults = schedule(at(2*s, sim.Terminate{Node: db, Grace: test.grace}), at(2*s, sim.Recover{Node: db}))
				c.Client("client", does(func() {
					require.Contains(t, fetchAt(s, "db/describe"), "request 1")
					if test.servesAt > 0 {
						require.Contains(t, fetchAt(test.servesAt, "db/describe"), "request 2")
					}
					require.Contains(t, fetchAt(test.restarts+s/100, "db/describe"), "request 1")
					require.Equal(t, test.farewell, fetchAt(10*s, "db/file/farewell"))
				}))
			})
		})
	}
}

func TestUpgradeChangesTheVersionOfANodeThatIsUpOrDown(t *testing.T) {
	const s = time.Second
	passes(t, 1, func(c *cluster) {
		p := actor("serve")
		p.Versions = map[string]clustertest.Program{
			"new":     {LDFlags: "-X main.version=2"},
			"verbose": {Args: []string{"serve", "-v"}},
		}
		db := c.Program("db", p)
		c.Faults = schedule(
			at(s, sim.Upgrade{Node: db, Version: "new", Grace: s}), at(s, sim.Recover{Node: db}),
			at(3*s, sim.Kill{Node: db}), at(4*s, sim.Upgrade{Node: db, Version: "verbose"}), at(5*s, sim.Recover{Node: db}),
		)
		c.Client("client", does(func() {
			require.Equal(t, `db version 2 request 1 [] ""`, fetchAt(2*s, "db/describe"))
			require.Equal(t, "unreachable", fetchAt(4*s, "db/describe"))
			require.Equal(t, `db version 1 request 1 ["-v"] ""`, fetchAt(6*s, "db/describe"))
		}))
	})
}

func TestSignalsThatCannotArriveAreRefused(t *testing.T) {
	t.Run("no program", func(t *testing.T) {
		fails(t, 1, func(c *cluster) {
			c.Faults = schedule(at(time.Second, sim.Terminate{Node: c.Node("db", does(func() {}))}))
		}, "only a node from Cluster.Program gets signals")
	})
	t.Run("unknown version", func(t *testing.T) {
		fails(t, 1, func(c *cluster) {
			c.Faults = schedule(at(time.Second, sim.Upgrade{Node: c.Program("db", actor("serve")), Version: "v2"}))
		}, `the versions of db are \[\]`)
	})
}

func TestProgramThatExitsIsRestartedOnlyOnRequest(t *testing.T) {
	setup := func(restart time.Duration) func(*cluster) {
		return func(c *cluster) {
			c.Restart = restart
			c.Program("db", actor("serve"))
			c.Client("client", does(func() {
				fetchAt(time.Second, "db/exit")
				require.Equal(t, "unreachable", fetchAt(1500*time.Millisecond, "db/describe"))
				require.Contains(t, fetchAt(3*time.Second, "db/describe"), "request 1")
			}))
		}
	}
	t.Run("restart", func(t *testing.T) {
		passes(t, 1, setup(time.Second))
	})
	t.Run("no restart", func(t *testing.T) {
		fails(t, 1, setup(0), "exit status 3 at main.go:[0-9]+ on db")
	})
}

func TestPowerFailureCancelsAPendingRestart(t *testing.T) {
	const s = time.Second
	passes(t, 1, func(c *cluster) {
		c.Restart = 2 * s
		db := c.Program("db", actor("serve"))
		c.Faults = schedule(at(2*s, sim.Crash{Node: db}), at(5*s, sim.Recover{Node: db}))
		c.Client("client", does(func() {
			fetchAt(s, "db/exit")
			require.Equal(t, "unreachable", fetchAt(4*s, "db/describe"))
			require.Contains(t, fetchAt(6*s, "db/describe"), "request 1")
		}))
	})
}

func TestDataSentBeforeAnExitArrives(t *testing.T) {
	passes(t, 3, func(c *cluster) {
		actingClient("send")(c)
		c.Client("sink", does(func() {
			conn := must(must(net.Listen("tcp", ":9")).Accept())
			require.Equal(t, "last words", string(must(io.ReadAll(conn))))
			_, err := net.Dial("tcp", "actor:80")
			require.ErrorContains(t, err, "connection refused")
		}))
	})
}

func TestLogLineNamesTheRoleThatAFaultAimsAt(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		p := actor("serve")
		p.Roles = map[string]string{"leader": `became leader at term \d+$`}
		c.Program("a", p)
		c.Program("b", p)
		c.Faults = schedule(at(2*time.Second, fault.ByRole{Text: "crash leader"}))
		c.Client("client", does(func() {
			fetchAt(time.Second, "b/lead")
			require.Contains(t, fetchAt(3*time.Second, "a/describe"), "request 1")
			require.Equal(t, "unreachable", fetchAt(3*time.Second, "b/describe"))
		}))
	})
}

func TestReportedHistoryIsChecked(t *testing.T) {
	reading := func(value string) func(*cluster) {
		return func(c *cluster) {
			c.CheckHistory(check.Linearizable)
			actingClient("print",
				`{"lightcone":"invoke","id":1,"op":"put","key":"x","value":"new"}`,
				`ordinary output`,
				`{"id":1,"lightcone":"ok"}`,
				`{"lightcone":"invoke","id":2,"op":"get","key":"x"}`,
				fmt.Sprintf(`{"lightcone":"ok","id":2,"value":%s}`, value),
			)(c)
		}
	}
	t.Run("fresh", func(t *testing.T) {
		passes(t, 1, reading(`"new"`))
	})
	t.Run("stale", func(t *testing.T) {
		fails(t, 1, reading("null"), `consistency check "linearizable" violated`)
	})
}

// Computing takes no virtual time, so the goroutines of an embedded store report everything at one instant.
func TestReportsAtOneInstantKeepTheirOrder(t *testing.T) {
	const (
		put      = `{"lightcone":"invoke","id":1,"op":"put","key":"x","value":"new"}` + "\n"
		putDone  = `{"lightcone":"ok","id":1}` + "\n"
		get      = `{"lightcone":"invoke","id":2,"op":"get","key":"x"}` + "\n"
		notFound = `{"lightcone":"ok","id":2}` + "\n"
	)
	reporting := func(lines string) func(*cluster) {
		return func(c *cluster) {
			c.CheckHistory(check.Linearizable)
			actingClient("print", lines)(c)
		}
	}
	t.Run("concurrent", func(t *testing.T) {
		passes(t, 1, reporting(put+get+putDone+notFound))
	})
	t.Run("stale after concurrent", func(t *testing.T) {
		fails(t, 1, reporting(put+get+putDone+notFound+get+notFound), `"linearizable" violated`)
	})
}

func TestReportWithoutANewlineIsRead(t *testing.T) {
	const violation = `{"lightcone":"violation","invariant":"sum"}`
	for name, test := range map[string]struct{ text, exitAfter, want string }{
		"server runs on": {violation, "1h", `"sum" violated`},
		"server exits":   {violation, "0s", `"sum" violated`},
		"cut off":        {violation[:30], "0s", `unexpected end of JSON|in string literal`},
	} {
		t.Run(name, func(t *testing.T) {
			fails(t, 1, func(c *cluster) {
				c.Program("db", actor("write", test.text, test.exitAfter))
				c.Client("client", does(func() { time.Sleep(time.Second) }))
			}, test.want)
		})
	}
}

func TestFailuresOfAProgramAreExplained(t *testing.T) {
	for name, test := range map[string]struct {
		args []string
		want string
	}{
		"exit":      {[]string{"fatal"}, `(?s)exit status 1 at main.go:\d+ on actor.*main\.main.*about to fail.*no configuration`},
		"panic":     {[]string{"panic"}, `(?s)panic: broken on actor.*main\.main\.func1`},
		"fatal":     {[]string{"recurse"}, `(?s)fatal error: stack overflow on actor.*main\.recurse`},
		"spin":      {[]string{"spin"}, `(?s)virtual time cannot advance.*main\.main`},
		"ping-pong": {[]string{"ping-pong"}, `(?s)virtual time cannot advance.*main\.main\.func`},
		"flood":     {[]string{"flood"}, `flooded its log with 16 MiB`},
		"hang":      {[]string{"hang"}, `(?s)a client did not return on actor.*time\.Sleep.*main\.main`},
		"exec":      {[]string{"exec"}, `os/exec cannot be simulated on actor`},
		"violation": {[]string{"print", `{"lightcone":"violation","invariant":"sum","message":"is 3"}`}, `"sum" violated on actor: is 3`},
		"nonsense":  {[]string{"print", `{"lightcone":"ok","id":4}`}, `invalid report on actor: no operation with this "id"`},
	} {
		t.Run(name, func(t *testing.T) {
			fails(t, 1, func(c *cluster) {
				c.SpinLimit = 30 * time.Second
				if name == "spin" || name == "ping-pong" {
					c.SpinLimit = 300 * time.Millisecond
				}
				actingClient(test.args...)(c)
			}, test.want)
		})
	}
}

func TestMistakesInProgramsAreReportedTogether(t *testing.T) {
	t.Run("settings", func(t *testing.T) {
		fails(t, 1, func(c *cluster) {
			c.Program("db", clustertest.Program{Env: []string{"COLOR"}, Roles: map[string]string{"leader": "("}})
			c.OwnProcess(7)
		}, "has no Package", `"COLOR" in Env`, `invalid pattern for the role "leader"`, "the ID 7")
	})
	t.Run("build", func(t *testing.T) {
		fails(t, 1, func(c *cluster) { c.Program("db", clustertest.Program{Package: "./testdata/none"}) }, "cannot build ./testdata/none")
	})
}
