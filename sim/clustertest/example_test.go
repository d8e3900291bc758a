package clustertest_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"lightcone/sim/clustertest"
)

// An ordinary HTTP server and its client run as two nodes, in virtual time. This example is compiled but not run, because
// Run first builds a second test binary against a patched standard library.
func ExampleRun() {
	var t *testing.T // that of the test

	clustertest.Run(t, func(c *clustertest.Cluster) {
		c.Node("web", func() error {
			hello := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "hello") }
			return http.ListenAndServe(":80", http.HandlerFunc(hello))
		})
		c.Client("client", func() error {
			time.Sleep(time.Second) // the server starts meanwhile
			response, err := http.Get("http://web/")
			if err != nil {
				return err
			}
			return response.Body.Close()
		})
	})
}
