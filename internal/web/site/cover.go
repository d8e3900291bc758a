package site

import (
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/web/engine"
	"lightcone/sim"
)

// cover is the run on the start page. It is simulated when the page is built, so that the start page needs no engine.
type cover struct {
	Stage     json.RawMessage // the data of the diagram
	Narration string
	Link      string // opens the same run
}

// newCover runs a Raft cluster whose leader is cut off.
// It returns nil if the catalog cannot run that scenario, as when a program has replaced the protocol.
func newCover(catalog *scenario.Catalog) *cover {
	const (
		seed      = 2 // n0 wins the first election
		partition = "faults[]={kind: partition, from: [0], to: [1, 2, 3, 4], at: 1s}"
		end       = 1700 * time.Millisecond // after the second election
	)
	run, err := runOnPage(catalog, engine.Question{
		Name:   welcomeName,
		Source: string(welcome),
		Seed:   seed,
		Set:    []string{partition, "duration=" + end.String()},
		At:     new(sim.Time(end)),
	})
	if err != nil {
		return nil
	}
	return &cover{
		Stage:     run.Stage,
		Narration: run.narration(),
		Link:      fmt.Sprintf("#name=%s&seed=%d&at=%d&set=%s", welcomeName, seed, end.Nanoseconds(), url.QueryEscape(partition)),
	}
}
