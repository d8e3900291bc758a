package check_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// readTimes reads a table of two operations on the key café, given the times of their invocations and responses.
func readTimes(separator, times string) (*check.Recording, error) {
	text := "client;operation;key;value;invoke (s);return (s)\n0;write;café;1;@;@\n1;read;café;1;@;@\n"
	text = strings.ReplaceAll(text, ";", separator)
	for at := range strings.SplitSeq(times, "|") {
		text = strings.Replace(text, "@", `"`+at+`"`, 1)
	}
	return check.ReadRecording(strings.NewReader(text))
}

func TestHistoriesAsSpreadsheetsSaveThem(t *testing.T) {
	for _, c := range []struct {
		separator, times string
		span             time.Duration
	}{
		{";", "600|900|1.200|1.800", 1200 * time.Second},
		{",", "600|900|1,200|1,800", 1200 * time.Second},
		{";", "600|900|1 200|1 800,5", 1200500 * time.Millisecond},
		{";", "1,100|1,200|1,300|1,400", 300 * time.Millisecond},
		{",", "12/01/2026 23:59|13/01/2026 00:00|13/01/2026 00:01|13/01/2026 00:02", 3 * time.Minute},
	} {
		r, err := readTimes(c.separator, c.times)
		require.NoError(t, err, c.times)
		h, err := r.History()
		require.NoError(t, err)
		require.Equal(t, c.span, h[1].Return.Sub(h[0].Invoke), c.times)
		require.Contains(t, h[0].Op.Key, "café")
	}
	_, err := readTimes(";", "600|900|1,200|1,800")
	require.ErrorContains(t, err, `line 3: the time is "1,200", which could be 1.2 or 1200`)
	_, err = readTimes(",", "01/02/2026|01/02/2026|02/02/2026|02/02/2026")
	require.ErrorContains(t, err, "day and month are ambiguous")
}
