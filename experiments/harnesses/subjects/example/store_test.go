package example

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

func TestAcknowledgedWritesSurvive(t *testing.T) {
	clustertest.Run(t, func(c *clustertest.Cluster) {
		c.Node("a", serve)
		c.Node("b", serve)
		c.Client("client", func() error {
			var stored []string
			for i := range 40 {
				url := "http://" + []string{"a", "b"}[i%2] + "/" + strings.Repeat("k", i+1)
				if r, err := http.Post(url, "", nil); err == nil && r.StatusCode == http.StatusOK {
					stored = append(stored, url)
				}
				time.Sleep(250 * time.Millisecond)
			}
			time.Sleep(time.Minute) // all faults have been healed
			for _, url := range stored {
				if r, err := http.Head(url); err != nil || r.StatusCode != http.StatusOK {
					clustertest.Fail("writes survive", "%s is gone", url)
				}
			}
			return nil
		})
		c.Faults = []sim.Fault{fault.Chaos(10*time.Second, c.Servers())}
	})
}
