package parquet

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/stretchr/testify/require"

	"lightcone/internal/sweep/runs"
)

// example returns a sweep with three factors: a duration in seconds, named cases and a plain number. It has missing
// values and a ratio metric.
func example(seeds int) *runs.Table {
	nan := math.NaN()
	t := &runs.Table{
		Factors: []runs.Factor{
			{Name: "params.retry", Unit: "s", Numeric: true, Levels: []runs.Level{{Label: "10ms", Value: 0.01}, {Label: "150ms", Value: 0.15}}},
			{Name: "policy", Levels: []runs.Level{{Label: "none", Value: nan}, {Label: "full", Value: nan}}},
			{Name: "network.loss", Numeric: true, Levels: []runs.Level{{Label: "0"}, {Label: "0.1", Value: 0.1}}},
		},
		Points:   [][]int{{0, 0, 0}, {1, 1, 1}},
		Measures: []runs.Measure{{Name: "pings per round"}, {Name: "latency, p99", Unit: "ms"}},
	}
	for p := range t.Points {
		for s := range seeds {
			r := runs.Row{Point: p, Seed: uint64(s + 1), Verdict: "pass", Digest: fmt.Sprintf("%016x", p*seeds+s), Events: uint64(100 * s), VirtualTime: float64(s) / 7,
				Values: []float64{float64(s) / 2, nan}, Parts: []float64{float64(s), nan}, Wholes: []float64{2, nan}}
			if s == 2 {
				r.Verdict, r.Failed, r.Values[1] = "violation", "agreement", math.Inf(1)
			}
			t.Rows = append(t.Rows, r)
		}
	}
	return t
}

// TestParquetHasTheColumnsOfCSV reads the export back, by the names and types that the file itself declares.
func TestParquetHasTheColumnsOfCSV(t *testing.T) {
	table := example(3)
	var b bytes.Buffer
	require.NoError(t, Write(table, &b))
	f, err := parquet.OpenFile(bytes.NewReader(b.Bytes()), int64(b.Len()))
	require.NoError(t, err)
	var names []string
	kinds := map[string]parquet.Kind{}
	for _, c := range f.Root().Columns() {
		names = append(names, c.Name())
		kinds[c.Name()] = c.Type().Kind()
	}
	require.Equal(t, []string{"params.retry", "params.retry (s)", "policy", "network.loss", "seed", "verdict", "failed", "digest", "events", "virtual_time_s",
		"pings per round", "latency, p99 (ms)", "pings per round (part)", "pings per round (whole)"}, names)
	require.Equal(t, parquet.ByteArray, kinds["params.retry"])
	require.Equal(t, parquet.Double, kinds["params.retry (s)"])
	require.Equal(t, parquet.Double, kinds["network.loss"])
	require.Equal(t, parquet.Int64, kinds["seed"])
	require.Equal(t, "INT(64,false)", f.Root().Column("seed").Type().String())
	require.Equal(t, parquet.Double, kinds["latency, p99 (ms)"])

	rows := make([]parquet.Row, len(table.Rows)+1)
	reader := parquet.NewReader(f)
	n, _ := reader.ReadRows(rows)
	require.Equal(t, len(table.Rows), n)
	for i, r := range table.Rows {
		got := rows[i]
		require.Equal(t, table.Factors[0].Levels[table.Points[r.Point][0]].Label, got[0].String())
		require.Equal(t, table.Factors[0].Levels[table.Points[r.Point][0]].Value, got[1].Double())
		require.Equal(t, table.Factors[1].Levels[table.Points[r.Point][1]].Label, got[2].String())
		require.Equal(t, table.Factors[2].Levels[table.Points[r.Point][2]].Value, got[3].Double())
		require.Equal(t, r.Seed, got[4].Uint64())
		require.Equal(t, r.Verdict, got[5].String())
		require.Equal(t, r.Failed == "", got[6].IsNull())
		require.Equal(t, r.Digest, got[7].String())
		require.Equal(t, r.Events, got[8].Uint64())
		require.Equal(t, r.VirtualTime, got[9].Double())
		for m, v := range r.Values {
			require.Equal(t, math.IsNaN(v), got[10+m].IsNull())
			if !math.IsNaN(v) {
				require.Equal(t, v, got[10+m].Double())
			}
		}
	}
	require.NoError(t, reader.Close())
}

func TestParquetIsTheSameBytes(t *testing.T) {
	var a, b bytes.Buffer
	require.NoError(t, Write(example(3), &a))
	require.NoError(t, Write(example(3), &b))
	require.Equal(t, a.Bytes(), b.Bytes())
}

func BenchmarkWriteParquet(b *testing.B) {
	t := example(10_000)
	b.ReportAllocs()
	for b.Loop() {
		require.NoError(b, Write(t, io.Discard))
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(len(t.Rows)), "ns/run")
}
