// Command client is the built-in client of a scenario of programs. Its only argument is a workload.Config, as JSON.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"lightcone/internal/host/workload"
)

func main() {
	log.SetFlags(0) // the simulator stamps each line
	var cfg workload.Config
	if err := json.Unmarshal([]byte(os.Args[len(os.Args)-1]), &cfg); err != nil {
		log.Fatal("cannot read the configuration: ", err)
	}
	if len(cfg.Servers) == 0 {
		var probes sync.WaitGroup
		for _, p := range cfg.Probes {
			probes.Go(func() { probe(p) })
		}
		probes.Wait()
		return
	}
	started, err := time.ParseDuration(os.Getenv(workload.StartVariable))
	if err != nil {
		log.Fatal(workload.StartVariable, ": ", err)
	}
	s := newSession(cfg, time.Now().Add(cfg.Until-started))
	s.awaitCluster()
	report(line{"lightcone": "ready"})
	s.work()
	if cfg.Index == 0 {
		s.verify()
	}
}

// line is a report to the simulator.
type line map[string]any

func report(l line) { json.NewEncoder(os.Stdout).Encode(l) }

// retryDelay is the time between two attempts at something that must eventually succeed.
const retryDelay = 100 * time.Millisecond

// retry calls attempt until it succeeds. It logs each new error, so the end of the log says what the client waits for.
func retry(attempt func() error) {
	last := ""
	for err := attempt(); err != nil; err = attempt() {
		if err.Error() != last {
			last = err.Error()
			log.Print(last)
		}
		time.Sleep(retryDelay)
	}
}

// probe reports a node as ready once it responds with the right status.
func probe(p workload.Probe) {
	client := &http.Client{Timeout: time.Second, CheckRedirect: keepRedirect}
	if strings.HasPrefix(p.URL, "https:") {
		client.Transport = &http.Transport{DialTLSContext: dialTLS("")}
	}
	retry(func() error {
		resp, err := client.Get(p.URL)
		if err != nil {
			return err
		}
		resp.Body.Close()
		if resp.StatusCode == p.Status || p.Status == 0 && resp.StatusCode < http.StatusBadRequest {
			return nil
		}
		return fmt.Errorf("GET %s: %s", p.URL, resp.Status)
	})
	report(line{"lightcone": "ready", "node": p.Node})
}
