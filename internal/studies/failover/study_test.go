package failover

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/studies"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
)

var (
	study   = New(studies.Declare("failover", "", studies.Text("failover")))
	catalog = scenariotest.Catalog(study)
)

// At full size, each kind of failover gets ten times as many runs, and the table shows the count.
func TestFullFailovers(t *testing.T) {
	long.Only(t, "88 failovers")
	s, _, err := catalog.Open("failover")
	require.NoError(t, err)
	for _, c := range []struct {
		full bool
		runs int
	}{{false, 8}, {true, 80}} {
		p, err := s.Plan(1)
		require.NoError(t, err)
		p.Full = c.full
		params, err := paramsOf(p)
		require.NoError(t, err)
		f := slices.DeleteFunc(kinds(params, p), func(f failovers) bool { return f.name != "naive" || f.replication != "async" || f.failure != crash })[0]
		require.NoError(t, f.try(p, params))
		require.Len(t, f.takeovers, c.runs) // one per crash
		r := &studies.Report{Plan: p}
		table(r, []failovers{f})
		rows, err := csv.NewReader(bytes.NewReader(r.Files[0].Data)).ReadAll()
		require.NoError(t, err)
		require.Equal(t, strconv.Itoa(c.runs), rows[1][3])
	}
}

// crashAt3s runs one crash of a fenced primary under a view service.
func crashAt3s(t *testing.T, replication string, sets ...string) failovers {
	t.Helper()
	s, _, err := catalog.Open("failover", sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	params, err := paramsOf(p)
	require.NoError(t, err)
	f := failovers{variant: variant{primary: 1}, replication: replication, failure: crash, begins: []begin{{at: 3 * time.Second}}}
	require.NoError(t, f.try(p, params))
	return f
}

func TestUnfinishedFailoverIsALowerBound(t *testing.T) {
	f := crashAt3s(t, "semi-sync", "duration=3100ms") // the timeout is 200ms
	m := f.takeover("takeover", f.takeovers)
	require.True(t, m.Above)
	require.InDelta(t, 100, m.Value, 1e-9)
	require.Equal(t, 1, unfinished(f.downtimes))
}

func TestStrictModeSparesAsynchronousTrials(t *testing.T) {
	f := crashAt3s(t, "async", "params.strict=true", "duration=4s")
	require.Equal(t, 1, f.takeovers.Ends())
}
