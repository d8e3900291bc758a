package tests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
)

func TestErrorsSayWhatToWrite(t *testing.T) {
	const arrow = "want a send event and a receive event, such as a -> e"
	message := func(text string) string { return "params: {execution: {events: [a, b], messages: ['" + text + "']}}" }
	for line, want := range map[string]string{
		"name: Group commit":                         "want lowercase letters, digits, dashes and dots, with a letter or digit first, such as group-commit",
		"disk: {sync: true}":                         "got true, want one of parallel, serial, group",
		"plot: [{y: throughput, y-range: [0, 500]}]": "such as 0..500",
		"params: {execution: {events: [[a, b], c]}}": "the names of its events in order, such as a b c",
		"duration: 365000d":                          "want a duration of less than 292 years",
		"duration: 9000000h":                         "want a duration of less than 292 years",
		message("a --> b"):                           arrow,
		message("a->>b"):                             arrow,
		message("a <-> b"):                           arrow,
	} {
		_, err := experiments.Catalog().Read("s.yaml", []byte("protocol: lamport\nnodes: 2\n"+line+"\n"))
		require.ErrorContains(t, err, want, line)
	}
}

func TestTabSeparatesEvents(t *testing.T) {
	const head = "protocol: lamport\nnodes: 2\nparams:\n  execution:\n    messages: [c -> d]\n    events:\n"
	withTab := executeInline(t, head+"      - a\tb c\n      - d\n")
	require.Equal(t, 2., metricByRef(t, withTab, "local_events").Value)
}
