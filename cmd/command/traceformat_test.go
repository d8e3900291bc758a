package command

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/trace"
)

const vectorClocks = "protocol: vector\nnodes: 2\nduration: 3s\n"

func exportedTrace(t *testing.T, flags string) string {
	t.Helper()
	_, out, errs := lightcone(t, strings.Fields("trace vector.yaml --format "+flags)...)
	require.NotEmpty(t, out, errs)
	return out
}

func exportedEvents(t *testing.T, flags string) []trace.Event {
	t.Helper()
	read, err := trace.Read(strings.NewReader(exportedTrace(t, "jsonl "+flags)))
	require.NoError(t, err)
	return read.Whole()
}

func TestExportsHoldOnlyTheWindow(t *testing.T) {
	inEmptyDir(t)
	const window = "--from 1s --to 1.5s"
	for _, faults := range []string{"", "faults: [{kind: pause, node: 0, at: 900ms, for: 200ms}]"} {
		require.NoError(t, os.WriteFile("vector.yaml", []byte(vectorClocks+faults), 0o644))
		var inside []trace.Event
		for _, e := range exportedEvents(t, "") {
			if e.Time >= sim.Time(time.Second) && e.Time <= sim.Time(1500*time.Millisecond) {
				inside = append(inside, e)
			}
		}
		require.Equal(t, inside, exportedEvents(t, window))
		require.Equal(t, inside[:10], exportedEvents(t, window+" --events 10"))
		require.Empty(t, exportedEvents(t, "--from 1ns --to 2ns"))

		// ShiViz has two lines of heading, and two for each event.
		require.Equal(t, 2+2*len(inside), strings.Count(exportedTrace(t, "shiviz "+window), "\n"))
		require.Equal(t, 2+2*10, strings.Count(exportedTrace(t, "shiviz --events 10 "+window), "\n"))

		var perfetto struct {
			TraceEvents []struct {
				Phase        string  `json:"ph"`
				Microseconds float64 `json:"ts"`
			}
		}
		require.NoError(t, json.Unmarshal([]byte(exportedTrace(t, "perfetto "+window)), &perfetto))
		handlers := 0
		for _, e := range perfetto.TraceEvents {
			pause := faults != "" && e.Microseconds == 900e3 // still in effect when the window begins
			if e.Phase == "X" && !pause {
				handlers++
				require.InDelta(t, 1.25e6, e.Microseconds, 0.25e6)
			}
		}
		require.Positive(t, handlers)
	}
}

func TestNoTraceFormatIgnoresAFlagSilently(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("vector.yaml", []byte(vectorClocks+"clocks: {drift: 1000ppm}"), 0o644))
	for _, format := range trace.Formats() {
		base := format + " --to 300ms "
		plain := exportedTrace(t, base)
		for _, flag := range []string{"--from 100ms", "--to 50ms", "--events 5", "--as 1", "--time rank", "--time compressed", "--time own"} {
			_, out, errs := lightcone(t, strings.Fields("trace vector.yaml --format "+base+flag)...)
			changed := out != "" && out != plain
			require.NotEqual(t, changed, strings.Contains(errs, "has no effect"), "%s %s: %s", format, flag, errs)
		}
	}
}
