package sheet_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sheet"
	"lightcone/models/fault"
	"lightcone/models/network"
)

func TestUnitsOfOutagesAreReadOrRefused(t *testing.T) {
	for heading, want := range map[string]time.Duration{
		"from (in hours)": 2 * time.Hour, "start (min.)": 2 * time.Minute, "from_min": 2 * time.Minute, "from [ms]": 2 * time.Millisecond,
		"from (UTC)": 2 * time.Second, "from (fortnights)": 0, "from (M)": 0, "from (h, min)": 0, "from (100 ms)": 0,
	} {
		outages, err := fault.ParseIntervals("node,\""+heading+"\",to\nn0,2,9d\n", 1)
		if want == 0 {
			require.ErrorContains(t, err, "a unit of time", heading)
			continue
		}
		require.NoError(t, err, heading)
		require.EqualValues(t, want, outages[0].From, heading)
	}
	_, err := fault.ParseIntervals("node,from (by the log),to\nn0,2s,3s\n", 1)
	require.NoError(t, err, "a cell with a unit needs none in its heading")
	_, err = fault.ParseIntervals("node,from (h),to (h)\nn0,6000000,6000001\n", 1)
	require.Error(t, err, "it overflows")
}

func TestUnitsOfLatenciesAreReadOrRefused(t *testing.T) {
	for _, text := range []string{
		"from,to,rtt_min,rtt_avg,rtt_max\nx,y,10,120,150\n",
		"from,to,RTT (min),RTT (avg)\nx,y,10,120\n",
		"from,to,rtt (sec.)\nx,y,0.12\n",
		"rtt (s),x,y\nx,,0.12\ny,0.12,\n",
		"rtt_us,x,y\nx,,120000\ny,120000,\n",
		"Region (US),x,y\nx,,120\ny,120,\n",
		"region,y (a),x,y\ny (a),1,5,7\nx,5,1,120\ny,7,120,1\n",
		"from,to,rtt (p99),rtt (ms RTT)\nx,y,300,120\n",
		"x,y,site\n,120,x\n120,,y\n",
	} {
		got, err := network.ReadLatencies(text)
		require.NoError(t, err, text)
		rtt, err := got.RTT("x", "y")
		require.NoError(t, err, text)
		require.Equal(t, 120*time.Millisecond, rtt, text)
	}
	for _, heading := range []string{"rtt_min", "RTT (min)", "rtt (ticks)"} {
		_, err := network.ReadLatencies("from,to," + heading + "\nx,y,10\n")
		require.Error(t, err, heading)
	}
}

func TestNoRowVanishes(t *testing.T) {
	_, err := fault.ParseIntervals("ticket,node,from,to\n#INC-1,n0,2,6\nINC-3,n2,8,9\n", 3)
	require.ErrorContains(t, err, "#INC-1")
	for text, rows := range map[string]int{
		"ticket,node,from,to\n\"#101\",n0,2,6\nINC-3,n2,8,9\n": 2,
		"ticket,node,from,to\n# 101,n0,2,6\nINC-3,n2,8,9\n":    1,
		"node,from,to\n#0,2,6\n2,8,9\n":                        1,
	} {
		outages, err := fault.ParseIntervals(text, 3)
		require.NoError(t, err, text)
		require.Len(t, outages, rows, text)
	}

	zero := sheet.Zero{At: time.Date(2026, 1, 5, 10, 0, 0, 0, time.UTC), Known: true}
	outages, err := fault.ParseLog("node,from,to\nn0,2026-01-05 10:00:01,2026-01-05 10:00:03\nn1,2,6\n", 2, zero)
	require.NoError(t, err)
	require.Len(t, outages, 2)
	require.EqualValues(t, 6*time.Second, outages[1].To)
}
