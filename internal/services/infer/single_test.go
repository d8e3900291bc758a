package infer

import (
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/services/spans"
	"lightcone/internal/testkit/long"
)

var exportFolder = flag.String("traces", "", "a folder of real exports; each file with a single trace must reproduce its latency")

// requireOwnLatency checks that a single trace gives a scenario with that trace's latency. It first gives every span
// its own name, so that no two requests share an endpoint and all times are constant.
func requireOwnLatency(t *testing.T, set *spans.Set) {
	for i := range set.Spans {
		set.Spans[i].Name = set.Intern(fmt.Sprint("span ", i))
	}
	m, err := Infer(set, Options{Endpoints: 1000})
	require.NoError(t, err)
	m.WarmUp, m.Duration = 0, time.Duration(20*len(m.Entries))*time.Second
	list, err := m.Compare(load(t, m), 1)
	require.NoError(t, err)
	for _, c := range list {
		want, got := c.Measured.Percentiles[0], c.Simulated.Percentiles[0]
		// Times are written with three digits, and the simulated percentile comes from a histogram.
		require.LessOrEqual(t, (got - want).Abs(), want/50+time.Microsecond, "%s: simulated %v, want %v\n%s", c.Entry.To.Label(), got, want, m.YAML())
	}
}

// randomRequest adds a server span with calls that are sequential, parallel, staggered or slightly overlapping, and
// returns its end. Each callee has a skewed clock.
func randomRequest(tr *tracer, r *rand.Rand, parent uint64, depth int, from float64) (to float64) {
	service := fmt.Sprint("s", r.IntN(6)) // so some services call themselves
	id, next := tr.span(parent, spans.Server, service, from, from), from+r.Float64()
	to = next
	for range r.IntN(2+depth) * min(depth, 1) {
		client := tr.span(id, spans.Client, service, next, next)
		length := 1 + 10*r.Float64()
		if r.IntN(4) == 0 {
			tr.last().Peer = tr.Intern("db")
		} else {
			skewed := next + 1000*r.NormFloat64()
			length = randomRequest(tr, r, client, depth-1, skewed) - skewed + 0.2 + r.Float64()
		}
		tr.Spans[client-1].Duration, to = time.Duration(length*1e6), max(to, next+length)
		next = []float64{to, next, next + length*r.Float64(), next + length/25, next + length - 0.15}[r.IntN(5)]
	}
	to += 1 + 5*r.Float64()
	tr.Spans[id-1].Duration = time.Duration((to - from) * 1e6)
	return to
}

func TestSingleTraceReproducesItsLatency(t *testing.T) {
	for seed := range uint64(long.Size(30, 1000)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			requireOwnLatency(t, &each(1, func(tr *tracer, _ int) { randomRequest(tr, r, 0, 3, 0) }).Set)
		})
	}
}

func TestRealSingleTraces(t *testing.T) {
	if *exportFolder == "" {
		t.Skip("needs -traces FOLDER")
	}
	require.NoError(t, filepath.WalkDir(*exportFolder, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		set, unreadable := spans.Load([]string{name}, nil)
		if unreadable == nil && slices.ContainsFunc(set.Spans, func(s spans.Span) bool { return s.Duration > 0 }) &&
			!slices.ContainsFunc(set.Spans, func(s spans.Span) bool { return s.Trace != set.Spans[0].Trace }) {
			t.Run(entry.Name(), func(t *testing.T) { requireOwnLatency(t, set) })
		}
		return nil
	}))
}
