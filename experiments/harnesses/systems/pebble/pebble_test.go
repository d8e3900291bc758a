// Package pebble tests one Pebble database whose node crashes: every synced write must survive. Pebble keeps a table of
// locked directories in a package variable, so the node has a process of its own. Run it with CGO_ENABLED=0.
package pebble

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

func TestSyncedWritesSurviveCrashes(t *testing.T) { clustertest.Run(t, cluster(pebble.Sync)) }

// TestUnsyncedWritesAreCaught shows that the harness can fail.
func TestUnsyncedWritesAreCaught(t *testing.T) {
	r := &recorder{TB: t}
	clustertest.RunN(r, 3, cluster(pebble.NoSync))
	if !strings.Contains(r.report, `"acknowledged writes survive" violated`) {
		t.Errorf("no crash lost data: %s", r.report)
	}
}

// recorder captures the report of a run that is expected to fail.
type recorder struct {
	testing.TB
	report string
}

func (r *recorder) Error(args ...any) { r.report += fmt.Sprint(args...) }

func cluster(durability *pebble.WriteOptions) func(*clustertest.Cluster) {
	return func(c *clustertest.Cluster) {
		db := c.Node("db", func() error { return serve(durability) })
		c.OwnProcess(db)
		faults := crashes(db)
		c.Faults = []sim.Fault{faults}
		c.Client("client", func() error { return writeAndReadBack(faults[len(faults)-1].Time.Add(time.Second)) })
	}
}

// crashes returns eight power failures and kills. Some come so soon after a restart that they hit the recovery.
func crashes(node sim.NodeID) (schedule sim.Schedule) {
	var now sim.Time
	for range 8 {
		longest := []time.Duration{30 * time.Millisecond, time.Second}[rand.N(2)]
		now = now.Add(time.Millisecond + rand.N(longest))
		fault := []sim.Action{sim.Crash{Node: node}, sim.Crash{Node: node}, sim.Kill{Node: node}}[rand.N(3)]
		schedule = append(schedule, sim.At{Time: now, Action: fault})
		now = now.Add(time.Millisecond)
		schedule = append(schedule, sim.At{Time: now, Action: sim.Recover{Node: node}})
	}
	return schedule
}

// serve serves the database over HTTP. The memtable is small, so that flushes and compactions are frequent.
func serve(durability *pebble.WriteOptions) error {
	db, err := pebble.Open("db", &pebble.Options{MemTableSize: 64 << 10, FormatMajorVersion: pebble.FormatNewest})
	if err != nil {
		return err
	}
	http.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err == nil {
			err = db.Set([]byte(r.PathValue("key")), value, durability)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		value, closer, err := db.Get([]byte(r.PathValue("key")))
		if err != nil {
			http.Error(w, err.Error(), http.StatusNotFound)
			return
		}
		defer closer.Close()
		w.Write(value)
	})
	return http.ListenAndServe(":80", nil)
}

// The keys are scattered and the values vary in size, so that tables overlap.
func key(i int) string   { return fmt.Sprintf("k%06d", i*7919%100003) }
func value(i int) []byte { return bytes.Repeat([]byte(key(i)), 1+i%400) }

func writeAndReadBack(until sim.Time) error {
	var acknowledged []int
	for i := 0; clustertest.Now() < until; i++ {
		if _, err := request("PUT", i, value(i)); err == nil {
			acknowledged = append(acknowledged, i)
		}
	}
	const fewest = 100
	if len(acknowledged) < fewest {
		return fmt.Errorf("only %d writes succeeded", len(acknowledged))
	}
	for _, i := range acknowledged {
		if got, err := request("GET", i, nil); err != nil || !bytes.Equal(got, value(i)) {
			clustertest.Fail("acknowledged writes survive", "%s has %d bytes, want %d: %v", key(i), len(got), len(value(i)), err)
		}
	}
	return nil
}

var client = http.Client{Timeout: 100 * time.Millisecond}

func request(method string, i int, body []byte) ([]byte, error) {
	r, err := http.NewRequest(method, "http://db/"+key(i), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := client.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(text))
	}
	return text, err
}
