package network_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/mutants"
	"lightcone/models/network"
)

// The same table is read as a list of pairs and as a square, in each of the formats in which users save it.
func TestReadLatencies(t *testing.T) {
	for name, text := range map[string]string{
		"pairs":        "from,to,ms\nparis,tokyo,223\ntokyo,paris,231\nparis,austin,104.5\ntokyo,austin,128\n",
		"semicolons":   "To;From;RTT (ms)\ntokyo;paris;223\nparis;tokyo;231\naustin;paris;104,5\naustin;tokyo;128\n",
		"with units":   "from,to,latency\nparis,tokyo,0.223s\ntokyo,paris,231 ms\nparis,austin,104500us\ntokyo,austin,128ms\n",
		"square":       "region,paris,tokyo,austin\nparis,0.5,223,104.5\ntokyo,231,0.5,128\naustin,104.5,128,0.5\n",
		"zeros":        "region,paris,tokyo,austin\nparis,0,223,104.5\ntokyo,231,0.0,128\naustin,104.5,128,0\n",
		"a title":      "Measured in May,,,\n,,,\n,paris,tokyo,austin\nparis,0.5,223,104.5\ntokyo,231,0.5,128\naustin,104.5,128,0.5\n",
		"two headers":  "Measured,Values,,\ncity,paris,tokyo,austin\nparis,0.5,223,104.5\ntokyo,231,0.5,128\naustin,104.5,128,0.5\n",
		"a mean":       "Source Region,Target Region,min (ms),avg (ms)\nparis,tokyo,9,223\ntokyo,paris,9,231\nparis,austin,9,104.5\ntokyo,austin,9,128\n",
		"half, spaces": "# measured in May\n;paris;tokyo;austin\nparis;;223;104,5\ntokyo;231;;128\naustin;;;\n",
	} {
		m, err := network.ReadLatencies(text)
		require.NoError(t, err, name)
		require.Equal(t, []string{"paris", "tokyo", "austin"}, order(m.Regions()), name)
		for pair, want := range map[[2]string]time.Duration{{"paris", "tokyo"}: 227 * time.Millisecond, {"tokyo", "paris"}: 227 * time.Millisecond,
			{"austin", "paris"}: 104500 * time.Microsecond, {"austin", "tokyo"}: 128 * time.Millisecond, {"paris", "paris"}: 500 * time.Microsecond} {
			got, err := m.RTT(pair[0], pair[1])
			require.NoError(t, err)
			require.Equal(t, want, got, "%s: %v", name, pair)
		}
	}
}

// Unused places need no round-trip times.
func TestReadLatenciesOfTheUsed(t *testing.T) {
	const text = "from,to,ms\na,b,10\na,a,0\nx,y,9\nx,a,5\n"
	_, err := network.ReadLatencies(text)
	require.ErrorContains(t, err, "no time between")
	m, err := network.ReadLatencies(text, "a", "b", "a")
	require.NoError(t, err)
	rtt, err := m.RTT("b", "a")
	require.NoError(t, err)
	require.Equal(t, 10*time.Millisecond, rtt)
	_, err = network.ReadLatencies(text, "a", "b", "y")
	require.ErrorContains(t, err, "no time between")
}

// Used places match in any letter case, so that no time is missed. Columns that are not places are ignored.
func TestReadLatenciesOfNamesInAnyCase(t *testing.T) {
	for _, text := range []string{"from,to,ms\nPARIS,Tokyo,223\ntokyo,paris,231\n", "REGION,PARIS,Tokyo,checked by\nparis,,223,Ann\ntokyo,231,,Bob\n"} {
		m, err := network.ReadLatencies(text, "Paris", "tokyo")
		require.NoError(t, err, text)
		rtt, err := m.RTT("Paris", "tokyo")
		require.NoError(t, err, text)
		require.Equal(t, 227*time.Millisecond, rtt, text)
	}
}

// order normalizes the order of the names for tables that list the destination column first.
func order(names []string) []string {
	if len(names) == 3 && names[0] == "tokyo" {
		names[0], names[1] = names[1], names[0]
	}
	return names
}

func TestReadLatenciesSaysWhatIsWrong(t *testing.T) {
	for text, want := range map[string]string{
		"":                                 "line 1, column 1: got the end, want a header with the columns from",
		"from,to,ms\na,b,-1\n,b,x\n":       "line 2, column 5: got \"-1\", want milliseconds, above 0 and at most an hour\nline 3, column 1: got nothing, want the name of a place\nline 3, column 4: got \"x\", want",
		"from,to,ms\na,b,10\na,c,20\n":     "network: latencies: the table has no time between b and c, want one for each pair of places",
		"from,to,ms\na,b,10\na,b,20\n":     "line 3, column 5: got a second time from a to b, want only one; an earlier row has 10ms",
		"from,to,ms\n":                     "the table has no rows",
		"from,to,one-way (ms)\na,b,1\n":    `line 1, column 9: got "one-way (ms)", want a column of round-trip times: ms, rtt or latency`,
		"from,to,ms\na,b,10,5\n":           "line 2, column 1: got 4 fields, want 3, as in the header",
		"region,a,b\na,1,2\nb,2,4000000\n": "line 3, column 5: got \"4000000\", want milliseconds",
	} {
		_, err := network.ReadLatencies(text)
		require.ErrorContains(t, err, want, "%q", text)
	}
}

// Any input is either rejected or gives a matrix of positive times.
func FuzzReadLatencies(f *testing.F) {
	mutants.Add(f, "from,to,ms\na,b,1.5\n")
	mutants.Add(f, "region;a;b\na;;3\nb;3;\n")
	f.Fuzz(func(t *testing.T, text string) {
		m, err := network.ReadLatencies(text)
		if err != nil {
			return
		}
		for _, a := range m.Regions() {
			for _, b := range m.Regions() {
				d, err := m.RTT(a, b)
				require.NoError(t, err)
				require.Positive(t, d)
			}
		}
	})
}
