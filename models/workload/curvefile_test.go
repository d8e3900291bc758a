package workload

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sheet"
	"lightcone/internal/testkit/mutants"
)

// exports all describe 100, 0 and 1500 requests per second, for a minute each.
var exports = []string{
	"time,rps\n0,100\n60,0\n120,1500\n",
	"\ufeffTime;QPS\r\n0s;100,0\r\n1m;0\r\n2m;1.500,0\r\n",
	"minute,requests_per_second\n2,1500\n0,100\n1,0\n",
	"time (ms),Requests per minute\n0,6 000\n60000,0\n120000,90\u00a0000\n",
	"time,rpm,error rate\n23:59,6000,1\n00:00,0,1\n00:01,90000,1\n",
	"time,requests per row\n11:59 AM,6000\n12:00 PM,0\n12:01 PM,90000\n",
	"time,req/5min\n0,30000\n60,0\n120,450000\n",
	"time,krps\n0,0.1\n60,0\n120,1.5\n",
	"timestamp,value\n1767607200,100\n1767607260,0\n1767607320,1.5e3\n",
	"Time,Value\n1767607200000,100\n1767607215000,NaN\n1767607230000,\n1767607260000,0\n1767607320000,1500\n",
	"sep=,\n\"Time\",\"sum(rate(http_requests_total{path=\"\"/min\"\"}[5m]))\"\n2026-01-05 10:00:00,100 req/s\n2026-01-05 10:01:00,0 req/s\n2026-01-05 10:02:00,1.5K req/s\n",
	"Time,\"{job=\"\"api\"\"}\"\n2026-01-05T10:00:00Z,100\n2026-01-05T11:01:00+01:00,0\n2026-01-05T10:02:00Z,1500\n",
	`"Time","{job=""api"", route=""/""}"` + "\n0,100\n60,0\n120,1500\n",
	`"Time","Value #A"` + "\n0,100\n60,0\n120,1500\n",
	"date,requests\n2026-01-05 10:00,100/s\n2026-01-05 10:01,0/s\n2026-01-05 10:02,90K req/m\n",
}

func TestReadCurve(t *testing.T) {
	for _, text := range exports {
		require.True(t, Classify(text, sheet.Zero{}).Curve, text)
		steps, err := ReadCurve(text, "", sheet.Zero{})
		require.NoError(t, err, text)
		require.Len(t, steps, 3, text)
		for i, rate := range []float64{100, 0, 1500} {
			require.Equal(t, time.Duration(i)*time.Minute, steps[i].At, text)
			require.InDelta(t, rate, steps[i].Rate, 1e-9, text)
		}
	}
}

func TestZeroAndColumnOfACurve(t *testing.T) {
	zero := sheet.Zero{At: time.Date(2026, 1, 5, 10, 0, 30, 0, time.UTC), Known: true}
	for _, text := range []string{"time,a,b\n10:00,9,1\n10:01,9,2\n", "time,a,B\n1767607200,9,1\n1767607260,9,2\n"} {
		steps, err := ReadCurve(text, "b", zero)
		require.NoError(t, err)
		require.Equal(t, []Step{{-30 * time.Second, 1}, {30 * time.Second, 2}}, steps)
		c, err := Play(steps, 10, 3)
		require.NoError(t, err)
		require.Equal(t, []Step{{0, 10}, {10 * time.Second, 20}}, c.Steps())
	}
	_, err := ReadCurve("time,rps\n2026-01-04,1\n", "", zero)
	require.ErrorContains(t, err, "ends before the run starts")
}

func TestRequestLogsAreNotCurves(t *testing.T) {
	for _, text := range []string{"time\n1\n2\n3\n", "time,op,count\n0,get,1\n", "time,value\n0,7\n0.3,8\n1.1,9\n", "time,status\n0,200\n", "time,value\n0,a\n1,b\n2,c\n", "time,users\n0,5\n"} {
		require.False(t, Classify(text, sheet.Zero{}).Curve, text)
	}
}

func TestNumericValuesAreARequestLogIfTheyCanBe(t *testing.T) {
	const dates = "Time,Value\n2026-01-05 10:00:00,100\n2026-01-05 10:00:01,10\n"
	const unix = "timestamp,value\n1767607200,100\n1767607260,0\n1767607320,5\n"
	for _, c := range []struct {
		text string
		zero bool
		want Reading
	}{
		{"time,value\n1,100\n2,150\n3,300\n", false, Reading{false, "value"}},
		{"Time,Value\n1,100\n2.2,150\n", false, Reading{false, "Value"}},
		{"time,val\n1s,1\n2s,2\n3s,3\n", false, Reading{false, "val"}},
		{dates, true, Reading{false, "Value"}},
		{unix, true, Reading{false, "value"}},
		{dates, false, Reading{true, "Value"}},
		{unix, false, Reading{true, "value"}},
		{"time,value\n10:00,1\n10:01,2\n10:02,3\n", true, Reading{true, "value"}},
		{"hour,value\n0,1\n1,2\n2,3\n", false, Reading{true, "value"}},
		{"time,value\n0,100 req/s\n7,1.2K req/s\n", false, Reading{true, "value"}},
		{"time,value\n0,5 MB\n7,6 MB/s\n9,1\n", false, Reading{false, "value"}},
		{"time,op,value\n1,put,1\n2,put,2\n3,put,3\n", false, Reading{}},
		{"time,rps\n1,1\n", false, Reading{Curve: true}},
	} {
		require.Equal(t, c.want, Classify(c.text, sheet.Zero{At: time.Unix(1767607200, 0), Known: c.zero}), c.text)
	}
}

func TestReadCurveSaysWhatIsWrong(t *testing.T) {
	for text, want := range map[string]string{
		"time,rps\n0,-1\n60,many\n":  `(?s)line 2, column 3: got "-1", want a rate from 0.*line 3, column 4: got "many"`,
		"time,rps\n0,5 ms\n":         `"5 ms", want a rate`,
		"time,rate\n0,1\n1,5 MB/s\n": `"5 MB/s", want a rate`,
		"time,rate\n0,500 mreq/s\n":  `"500 mreq/s", want a rate`,
		`time,"{__name__=""http_requests_total"", job=""a""}"` + "\n0,100\n": `export a counter with rate`,
		"time,rps\n0,1 20\n":                  `"1 20", want a rate`,
		"time,rps\n0,0\n1,NaN\n":              `a curve without load`,
		"time,rps\n":                          `a curve without load`,
		"time,rps\n0,1\n0,2\n":                `the same time as in line 2.*add up`,
		"time,rps\n0,1\n2026-01-05,2\n":       `a date or Unix time, want a time since the start`,
		"time,rps\n10:05,1\n10:00,2\n":        `before the previous row`,
		"time,rps\n0,1,5\n":                   `3 fields`,
		"time,requests\n0,100\n60,100\n":      `^line 1, column 6: got a count of requests without a period[^\n]*$`,
		"time,http_requests_total{}\n0,100\n": `export a counter with rate`,
		"time,rate(x[1m]) * 60\n0,100\n":      `unit is unclear`,
		"time,a rps,b rps\n0,1,2\n":           `several columns.*clients.column with one of "a rps", "b rps"`,
		strings.Repeat("\n", maxSteps+1000):   `more than 1048576 rows`,
	} {
		_, err := ReadCurve(text, "", sheet.Zero{})
		require.Error(t, err, "%.80s", text)
		require.Regexp(t, want, err.Error())
	}
}

func FuzzReadCurve(f *testing.F) {
	for _, text := range exports {
		mutants.Add(f, text, false)
	}
	f.Fuzz(func(t *testing.T, text string, known bool) {
		Classify(text, sheet.Zero{Known: known})
		steps, err := ReadCurve(text, "", sheet.Zero{At: time.Unix(1767607230, 0), Known: known})
		if err != nil {
			require.ErrorAs(t, err, new(*sheet.Problem))
			return
		}
		c, err := NewCurve(steps)
		if err != nil {
			require.ErrorContains(t, err, "no load")
			return
		}
		require.GreaterOrEqual(t, c.Stretch(time.Minute, time.Second), time.Duration(0))
	})
}

// Each table describes 600, 1200 and 1800 requests in three minutes.
func TestCurvesAsSpreadsheetsAndDashboardsSaveThem(t *testing.T) {
	series := func(heading, description string, values ...string) string {
		text := heading + ",time,value\n"
		for i, value := range values {
			text += fmt.Sprintf("%s,2025-03-01T10:0%d:00.000Z,%s\n", description, i, value)
		}
		return text
	}
	for _, text := range []string{
		"Time;rpm\n01.03.2025 10:00;600\n01.03.2025 10:01;1.200\n01.03.2025 10:02;1.800\n",
		"Time,rpm\n3/13/25 10:00 AM,600\n3/13/25 10:01 AM,\"1,200\"\n3/13/25 10:02 AM,\"1,800\"\n",
		"Time,rpm\n12/03/2025 23:59,600\n13/03/2025 00:00,1’200\n13/03/2025 00:01,1’800\n",
		"Time;Value\n10:00;600 req/min\n10:01;1.200 req/min\n10:02;1.800 req/min\n",
		series("query,group", "sum:trace.http.request.hits{service:api}.as_count(),service:api", "600", "1200", "1800"),
		series("query", "sum:trace.http.request.hits{service:cpu}.as_rate()", "10", "20", "30"),
		series("metric,unit", "RequestCount,Count/Minute", "600", "1200", "1800"),
		series("metric", "rate(http_request_duration_seconds_count[1m])", "10", "20", "30"),
		"time,sum:hits{*}.as_count()\n0,600\n60,1200\n120,1800\n",
	} {
		reading := Classify(text, sheet.Zero{})
		require.True(t, reading.Curve, text)
		steps, err := ReadCurve(text, reading.Values, sheet.Zero{})
		require.NoError(t, err, text)
		require.Len(t, steps, 3, text)
		for i, step := range steps {
			require.Equal(t, time.Duration(i)*time.Minute, step.At, text)
			require.InDelta(t, float64(i+1)*600/60, step.Rate, 1e-9, text)
		}
	}
}

func TestASeriesThatIsNoRequestRateIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"query,time,value\navg:system.cpu.user{*},0,40\n":                   "does not count requests (cpu)",
		"query,time,value\nsum:nginx.net.bytes{*}.as_count(),0,40\n":        "does not count requests (bytes)",
		"metric,unit,time,value\nTargetResponseTime,Milliseconds,0,40\n":    "does not count requests (milliseconds)",
		"time,rate(node_network_receive_bytes_total[5m])\n0,40\n":           "does not count requests (bytes)",
		"time,histogram_quantile(0.99 rate(requests_bucket{a}[5m]))\n0,1\n": "does not count requests (quantile)",
		"time,load (%)\n0,40\n":                               "does not count requests (percent)",
		"metric,unit,time,value\nRequestCount,Count,0,40\n":   "a count of requests without a period",
		"query,time,value\nsum:hits{*}.as_count() / 2,0,40\n": "unit is unclear",
	} {
		_, err := ReadCurve(text, "", sheet.Zero{})
		require.ErrorContains(t, err, want, text)
	}
	_, err := ReadCurve("time,rps,p99 latency\n0,1,2\n", "p99 latency", sheet.Zero{})
	require.ErrorContains(t, err, "does not count requests (latency)")
}

func TestLetterOfAProductNameIsNoMultipleOrUnit(t *testing.T) {
	for heading, want := range map[string]float64{
		"k8s ingress rps":                     1,
		"k6_requests_per_second":              1,
		"K3s rps":                             1,
		"prodK8sRps":                          1,
		"k6 rpm":                              1.0 / 60,
		"m5 instances rps":                    1,
		"requests per m5 instance per second": 1,
		"requests per s3 bucket per minute":   1.0 / 60,
		"p99 rps":                             1,
		"requests per 1m0s":                   1.0 / 60,
		"requests per 1m30s":                  1.0 / 90,
		"requests per minute 30s average":     1.0 / 60,
		"kops/s":                              1000,
		"rps (x1000)":                         1000,
		"rate (k)":                            1000,
		"k requests per interval":             1000.0 / 5,
		"Mreq/s":                              1e6,
		"million requests per day":            1e6 / 86400,
		"requests per 5M":                     1.0 / 300,
		"10k rps":                             1000,
		"krps":                                1000,
		"kreq/s":                              1000,
		"requests (k/s)":                      1000,
		"k8s requests (k/s)":                  1000,
		"rps (k) 2026":                        1000,
	} {
		steps, err := ReadCurve("time,"+heading+"\n0,1\n5,4\n", "", sheet.Zero{})
		require.NoError(t, err, heading)
		require.InEpsilon(t, want, steps[0].Rate, 1e-9, heading)
	}
}

func TestLargeTimesKeepTheUnitOfTheirHeading(t *testing.T) {
	for heading, unit := range map[string]time.Duration{"minute": time.Minute, "hours": time.Hour, "Day": 24 * time.Hour} {
		read := func(first, second int) ([]Step, error) {
			return ReadCurve(fmt.Sprintf("%s,rps\n%d,1\n%d,2\n", heading, first, second), "", sheet.Zero{})
		}
		steps, err := read(0, 10_080)
		require.NoError(t, err, heading)
		require.Equal(t, 10_080*unit, steps[1].At, heading)

		const unixTime = 1_767_607_200
		steps, err = read(unixTime, unixTime+3600)
		require.NoError(t, err, heading)
		require.Equal(t, time.Hour, steps[1].At, heading)

		since1970 := unixTime / int(unit.Seconds())
		_, err = read(since1970, since1970+1)
		var problem *sheet.Problem
		require.ErrorAs(t, err, &problem, heading)
		require.Equal(t, 2, problem.Line, heading)
	}
}
