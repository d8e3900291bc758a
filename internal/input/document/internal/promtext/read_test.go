package promtext

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/mutants"
	"lightcone/models/dist"
)

const scrape = `# HELP d_seconds A "histogram", with {braces}.
# TYPE d_seconds histogram
d_seconds_bucket{route="/a",le="0.01"} 6 # {trace_id="x"} 0.003 1767607200.5
d_seconds_bucket{le="+Inf", route="/a",} 10 1767607200000
d_seconds_bucket{route="/a",le="1e-1"} 10
d_seconds_sum{route="/a"} 0.15
d_seconds_count{route="/a"} 10
d_seconds_created{route="/a"} 1767607200
d_seconds_bucket{route="q\"\\,} #\n",le="0.01"} 0
d_seconds_bucket{route="q\"\\,} #\n",le="0.05"} 20
d_seconds_bucket{route="q\"\\,} #\n",le="0.1"} 29
d_seconds_bucket{route="q\"\\,} #\n",le="+Inf"} 30
d_seconds_sum{route="q\"\\,} #\n"} 1.85
d_seconds_other this line is of no interest
# UNIT "my.wait" milliseconds
{"my.wait_bucket", le="2"} 1
{"my.wait_count"} 1
gc_seconds{quantile="0.5"} 0.002
gc_seconds{quantile="0.999"} 0.02
gc_seconds_count 9
# EOF
`

func TestRead(t *testing.T) {
	route := func(values ...string) map[string][]string { return map[string][]string{"route": values} }
	for want, q := range map[string]Query{
		"histogram(10ms: 6, 100ms: 39, inf: 40, mean=50ms)": {Metric: "d_seconds"},
		"histogram(10ms: 6, 100ms: 10, inf: 10, mean=15ms)": {Metric: "d_seconds_bucket", Labels: route("/a")},
		"histogram(10ms: 0, 50ms: 20, 100ms: 29, inf: 30)":  {Metric: "d_seconds", Labels: route("q\"\\,} #\n"), Linear: true},
		"histogram(10us: 6, 100us: 39, inf: 40, mean=50us)": {Metric: "d_seconds", Labels: route("/a", "q\"\\,} #\n"), Unit: time.Millisecond},
		"histogram(2ms: 1, inf: 1)":                         {Metric: "my.wait"},
	} {
		for _, text := range []string{scrape, strings.ReplaceAll(scrape, "\n", "\r\n")} {
			h, p := Read(text, q)
			require.Nil(t, p, want)
			require.Equal(t, want, dist.Format(h, dist.Durations))
		}
	}
}

func TestReadSaysWhatIsWrong(t *testing.T) {
	const b = "x_seconds_bucket"
	for _, c := range []struct {
		text string
		q    Query
		want string
	}{
		{scrape, Query{}, `one of the histograms in the file: "d_seconds", "my.wait"`},
		{scrape, Query{Metric: "my.wai"}, `not a histogram in the file, want one of "my.wait", "d_seconds"`},
		{scrape, Query{Metric: "gc_seconds"}, `a summary.*quantiles\(p50=2ms, p99.9=20ms\)`},
		{scrape, Query{Metric: "d_seconds", Labels: map[string][]string{"path": {"/a"}}}, `a label of the metric: "route"$`},
		{scrape, Query{Metric: "d_seconds", Labels: map[string][]string{"route": {"/b"}}}, `route="/b", want one of "/a"`},
		{"up 1", Query{}, "a file without histograms"},
		{"# TYPE x_seconds histogram", Query{}, "an empty histogram"},
		{b + `{le="1"} 0` + "\nx_seconds_count 0", Query{}, "an empty histogram"},
		{b + `{le="1"} 5` + "\n" + b + `{le="+Inf"} 4`, Query{}, "line 2: got the count 4, want at least 5, as in line 1"},
		{b + `{le="1"} 5`, Query{}, "cut off"},
		{b + `{le="1"} 5` + "\n" + b + `{le="1.0"} 5`, Query{}, "the same series as in line 1"},
		{b + `{le="1"} NaN`, Query{}, "the count NaN"},
		{b + `{le=1} 5`, Query{}, "in double quotes"},
		{b + `{le="+Inf"} 5`, Query{}, "native histograms"},
		{b + `{vmrange="1...2"} 5`, Query{}, "native histograms"},
		{"# TYPE x_seconds histogram\nx_seconds {count:5,sum:1,schema:3}", Query{}, "native histograms"},
		{b + `{le="1"} 5` + "\nx_seconds_count 5\nx_seconds_sum 6", Query{}, "line 3: got a mean of 1200ms.*linear: true"},
		{`x_bytes_bucket{le="1"} 5`, Query{}, "no unit of time"},
	} {
		_, p := Read(c.text, c.q)
		require.NotNil(t, p, c.want)
		require.Regexp(t, c.want, p.Error())
	}
}

func FuzzRead(f *testing.F) {
	for _, metric := range []string{"d_seconds", "my.wait", "gc_seconds", ""} {
		mutants.Add(f, scrape, metric)
	}
	f.Fuzz(func(t *testing.T, text, metric string) {
		h, p := Read(text, Query{Metric: metric})
		if p != nil {
			require.NotEmpty(t, p.Want)
			return
		}
		again, err := dist.Parse(dist.Format(h, dist.Durations), dist.Durations)
		require.NoError(t, err)
		require.Equal(t, h, again)
		require.GreaterOrEqual(t, h.Quantile(0.5), 0.0)
	})
}
