package stress

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/services/assumed"
	"lightcone/internal/testkit/long"
)

const imported = `
services:
  web:
    instances: 2 # distinct hosts or instance ids; assumed: no health checks
    workers: 100 # assumed: enough that no request waits
    time: 1ms
    calls:
      - {to: db, probability: 0.3} # assumed: no fallback, no retries
      - ads # assumed: no fallback
      - {to: pay, probability: 0.1}
  db:
    # assumed: independent calls (40 % of requests reach it in the traces, and 30 % in the scenario)
    instances: 1 # assumed: one instance, no health checks
    workers: 100 # assumed: enough that no request waits
    time: 10ms
  ads:
    workers: 100 # assumed: enough that no request waits
    time: 1ms
  pay:
    workers: 100 # assumed: enough that no request waits
    time: 1ms
clients: # assumed: no retries
  workload: {loop: open, rate: 100/s}
`

func TestFindingsThatRestOnAssumptionsAreConditions(t *testing.T) {
	t.Parallel()
	r := only(t, *plan(t, imported, Options{For: 2 * time.Second, Seeds: 2}), string(Dead), string(OneDead))
	require.Regexp(t, `Single points of failure, with one instance each: pay \([\d.]+ % fail\)\.`, r.text())
	require.Contains(t, r.text(), "Possible single points of failure: ads (if web has no fallback for ads, 100 % fail); "+
		"db (if db has one instance, web has no fallback for db and the calls that lead to db are independent, ")
	require.Contains(t, r.text(), "depend on each other: db (40 % of requests reach it in the traces, and 30 % in the scenario).")
	require.Contains(t, r.text(), "web (if web has no health checks, the clients do not retry and web has enough workers, ")
	require.Contains(t, r.text(), "If web has no fallback for ads, the worst fault")
	require.Contains(t, string(r.csv()), "if web has no fallback for ads")

	// A fallback for ads saves all requests, a retry saves the half that go to the dead web, and a fallback for db 30 %.
	require.Contains(t, r.Headline[1], "1. Does web have a fallback for ads? If so, about 0 % instead of 100 % fail with ads dead")
	require.Contains(t, r.Headline[1], "--fallback web:ads=yes")
	require.Contains(t, r.Headline[2], "2. Do the clients retry?")
	require.Contains(t, r.Headline[3], "3. Does web have a fallback for db?")
	require.Contains(t, r.Headline[4], "4. How many workers do web, db, ads and pay have?")
}

func TestNoFigureFollowsFromAGuessedNumberOfWorkers(t *testing.T) {
	long.Only(t, "raises the load of several systems")
	t.Parallel()
	o := Options{For: 2 * time.Second, Seeds: 2, Slow: 1000} // db then needs 300 workers, and so does web
	r := only(t, *plan(t, imported, o), string(Load), "db 1000x slower")
	require.Nil(t, r.Capacity)
	require.Empty(t, r.Loads)
	require.Zero(t, r.Faults[0].Backlog)

	// db serves 2 / 10ms = 200/s, which is 30 % of the load.
	known := plan(t, strings.Replace(imported, "100 # assumed: enough that no request waits\n    time: 10ms", "2\n    time: 10ms", 1), o)
	require.InEpsilon(t, 200/0.3, known.Capacity.Rate, 0.1)
	require.Contains(t, only(t, *known, string(Load)).text(), "If db has one instance and web, ads and pay have enough workers, users begin")
}

func TestEditsAndOverridesResolveMarks(t *testing.T) {
	count := func(kind assumed.Kind, text string, sets ...string) int {
		s, err := catalog.Read("test.yaml", []byte(text), append(sets, "duration=1m")...)
		require.NoError(t, err)
		return len(ofKind(assumptionsOf(s), kind, nil))
	}
	for _, c := range []struct {
		kind          assumed.Kind
		old, new, set string
	}{
		{assumed.Fallback, "- ads #", "- {to: ads, fallback: partial} #", "services.web.calls[1].fallback=partial"},
		{assumed.Fallback, "no fallback, no retries", "no retries", "services.web.calls[0]=db"},
		{assumed.Workers, "workers: 100", "workers: 8", "services.web.workers=100"},
		{assumed.Instances, "instances: 1", "instances: 3", "services.db.instances=1"},
		{assumed.HealthChecks, "    time: 10ms", "    time: 10ms\n    health: {}", "services.db.health={}"},
	} {
		open := count(c.kind, imported)
		require.Equal(t, open, count(c.kind, strings.ReplaceAll(imported, "\n", "\r\n")))
		require.Equal(t, open-1, count(c.kind, strings.Replace(imported, c.old, c.new, 1)), c.new)
		require.Equal(t, open-1, count(c.kind, imported, c.set), c.set)
	}
}
