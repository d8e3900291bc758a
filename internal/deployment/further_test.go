package deployment

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
	"lightcone/internal/text/prose"
)

// harmlessCases also shows that a new case takes only YAML.
const harmlessCases = `
nothing: {about: No fault., faults: []}
rolling-restart: {about: All servers restart., faults: [{kind: crash, nodes: %s, for: 2, stagger: 6}]}
`

func TestHealthyStoresAreNotCalledHarmed(t *testing.T) {
	long.Only(t, "tests every store")
	names := []string{"etcd", "patroni", "redis-sentinel", "kafka", "cassandra", "cockroachdb"}
	for _, protocol := range experiments.Catalog().Protocols() {
		if protocol.Serves {
			names = append(names, protocol.Name)
		}
	}
	for _, name := range names {
		for _, network := range []string{"lan", "wan"} {
			t.Run(name+" "+network, func(t *testing.T) {
				t.Parallel()
				w, err := sweep.New(experiments.Catalog().StartersFirst(), name, sweep.Options{Set: []string{"network=" + network}})
				require.NoError(t, err)
				if !Takes(w.Scenario) {
					t.Skip("it is no store")
				}
				rows := harmlessRows(t, w)
				require.Equal(t, NoHarm, rows[0].Harm, "%+v", rows[0])
				require.NotContains(t, []Harm{Unstable, Slow, SiteDown}, rows[1].Harm, "%+v", rows[1])
				t.Log(rows[1].Harm, rows[1].Detail)
			})
		}
	}
}

func harmlessRows(t *testing.T, w *sweep.Sweep) []*FurtherRow {
	test, err := New(w, Options{FirstSeed: 1, Seeds: 2})
	require.NoError(t, err)
	p := test.points[0]
	p.cases = p.cases[:1]
	p.further, err = p.listFurtherCases(fmt.Appendf(nil, harmlessCases, quotedList(prose.Strings(p.replicas(), strconv.Itoa))))
	require.NoError(t, err)

	records, err := batch.Run(t.Context(), t.TempDir(), test.Task(), batch.Options{})
	require.NoError(t, err)
	results, err := test.Results(records, func(subcommand string) string { return "lightcone " + subcommand + " " + test.Name })
	require.NoError(t, err)
	return results.Points[0].Further
}
