package services_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/models/fault"
	"lightcone/sim"
)

// zoned has the nodes web/0, web/1, web/warden, inbox, db/0, db/1 and a user.
const zoned = `services:
  web: {instances: 2, zones: [a, b c], health: {}, time: 1ms, calls: [{to: inbox, timeout: 100ms}]}
  inbox: {messages: {visibility: 200ms}, calls: [db]}
  db: {instances: 2, zones: [a, b c], store: true, effects: once}
disk: {latency: 1ms}` + asked

// crashes returns the distinct groups of nodes that crash at the same time.
func crashes(t *testing.T, more string) (groups []string) {
	p, err := read(t, zoned+more).Plan(1)
	require.NoError(t, err)
	at := map[sim.Time][]string{}
	for _, e := range p.Faults {
		if c, ok := e.Action.(sim.Crash); ok {
			at[e.Time] = append(at[e.Time], p.Lanes[c.Node])
		}
	}
	for _, names := range at {
		groups = append(groups, fmt.Sprint(names))
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

func TestWhomFaultsBefall(t *testing.T) {
	const drawn = "up: exponential(mean=300ms), down: exponential(mean=10ms)"
	for keys, want := range map[string][]string{
		"service: db, at: 1s":                                {"[db/0 db/1]"},
		"service: db, instance: 1, at: 1s":                   {"[db/1]"},
		"service: db, zone: a, at: 1s":                       {"[db/0]"},
		"node: db, at: 1s":                                   {"[db/0 db/1]"},
		"nodes: [b c, db/1, web/warden, 3, clients], at: 1s": {"[web/1 web/warden inbox db/1 user 0]"},
		"zone: a, every: 1s, for: 1ms":                       {"[web/0 db/0]"},
		"zone: a, " + drawn:                                  {"[web/0 db/0]"},
		"service: db, " + drawn:                              {"[db/0]", "[db/1]"},
		drawn:                                                {"[db/0]", "[db/1]", "[inbox]", "[web/0]", "[web/1]"},
	} {
		require.Equal(t, want, crashes(t, "faults: [{kind: crash, "+keys+"}]"), keys)
	}
	require.Equal(t, []string{"[web/0 db/0]", "[web/1 db/1]"}, crashes(t, "domains: {levels: [{name: zone, "+drawn+"}]}"))
}

func TestEveryKindOfFaultTakesNames(t *testing.T) {
	degrees := map[string]string{"for": "1s", "p": "0.5", "factor": "10", "ppm": "1000", "by": "1s", "how": "replay", "loss": "0.5"}
	for _, form := range fault.Forms() {
		if form.Name == "heal" || form.Name == "ask" || form.NeedsProgram() { // heal targets no node; services have no operations or signals
			continue
		}
		for _, whom := range []string{"service: inbox", "service: db, instance: 1", "zone: a"} {
			text := "kind: " + form.Name + ", at: 1s, " + whom
			for _, key := range form.Takes {
				if degrees[key] != "" {
					text += ", " + key + ": " + degrees[key]
				}
			}
			o := run(t, read(t, zoned+"faults: [{"+text+"}]"), scenario.Execution{Strict: true, Lean: true})
			require.NotEmpty(t, o.Plan.Faults, text)
			require.Equal(t, sim.Pass, o.Result.Verdict, "%s: %v", text, o.Verdicts)
		}
	}
}
