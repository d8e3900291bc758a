package simtest

import (
	"errors"
	"fmt"
	"strings"

	"lightcone/internal/prose"
	"lightcone/internal/search"
)

// coverage sums up what the runs of a hunt have exercised.
type coverage struct {
	longest uint64 // the most events of any run
}

// add counts the run of one seed.
func (c *coverage) add(a *attempt) { c.longest = max(c.longest, a.res.Events) }

// pass logs what a hunt without a new failure has covered. A hunt that could not use its default budget is undecided.
func (h *hunt) pass(tally *search.Tally, timedOut bool) error {
	h.t.Helper()
	failures := "no failure"
	if tally.Failed() > 0 {
		failures = "no new failure"
	}
	text := fmt.Sprintf("%s in %s (%d events)", failures, prose.Count(tally.Runs, "run"), tally.Events)
	if timedOut {
		text += ", but the hunt stopped early to end before go test -timeout; add -timeout 0"
		if h.request.Hunt == 0 {
			return errors.New("undecided: " + text)
		}
	} else if h.request.Hunt == 0 && !h.request.OneSeed {
		text += "; -sim.hunt=5m searches for longer"
	}
	if len(h.hunter.cfg.Properties) == 0 {
		text += "\nConfig.Properties is empty, so the runs were checked only for panics"
	}
	if names := tally.NotReached(); len(names) > 0 {
		for i, name := range names {
			names[i] = fmt.Sprintf("%q", name)
		}
		text += "\nnot reached in any run: " + strings.Join(names, ", ")
	}
	h.t.Logf("%s", text)
	return nil
}
