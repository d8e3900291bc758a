package clustertest_test

import (
	"flag"
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"

	"lightcone/internal/testkit/long"
	"lightcone/sim/clustertest"
)

// An ordinary HTTP server and its client run as two nodes, in virtual time. The client wrongly assumes that the server is
// ready at once.
func ExampleRun() {
	t := &printingT{TB: new(testing.T)} // in a test, use its *testing.T

	clustertest.Run(t, func(c *clustertest.Cluster) {
		c.Node("web", func() error {
			time.Sleep(time.Minute) // a slow start takes no real time
			return http.ListenAndServe(":80", http.NotFoundHandler())
		})
		c.Client("client", func() error {
			response, err := http.Get("http://web/")
			if err != nil {
				return err
			}
			return response.Body.Close()
		})
	})
	// Output:
	// seed 1: violation
	//     main returned an error on client: Get "http://web/": dial tcp 10.0.0.1:80: connect: connection refused
}

// printingT stands in for the *testing.T of a test. It prints a failure, up to its digest, which depends on the version of Go.
type printingT struct {
	testing.TB
	failed bool
}

func (*printingT) Name() string        { return "ExampleRun" }
func (*printingT) Helper()             {}
func (*printingT) Cleanup(func())      {}
func (*printingT) Logf(string, ...any) {}
func (*printingT) SkipNow()            { runtime.Goexit() }
func (*printingT) Skipped() bool       { return false }
func (t *printingT) Failed() bool      { return t.failed }

func (t *printingT) Error(args ...any) {
	t.failed = true
	summary, _, _ := strings.Cut(fmt.Sprint(args...), "    event ")
	fmt.Println(summary)
}

// TestMain leaves the example to the long tier, since Run builds a second test binary. An example cannot skip itself.
func TestMain(m *testing.M) {
	flag.Parse()
	isSelected := flag.Lookup("test.run").Value.String() != "" || flag.Lookup("test.skip").Value.String() != ""
	if !long.On() && !isSelected {
		flag.Set("test.skip", "^ExampleRun$")
	}
	m.Run()
}
