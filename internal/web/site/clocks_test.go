package site

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/web/engine"
)

func TestLogicalClocksSurviveARestartByDefault(t *testing.T) {
	const crash = "faults: [{kind: crash, node: 1, at: 150ms, for: 10ms}]"
	for keys, isLost := range map[string]bool{
		crash: false,
		"faults: [{crash: 1, at: 150ms, for: 10ms}]":                                      false,
		"faults: [{kind: stop, node: 1, at: 150ms}, {kind: recover, node: 1, at: 160ms}]": false,
		crash + "\nparams: {interval: 5ms}":                                               false,
		crash + "\nparams: {durable: false}":                                              true,
		crash + "\ndefaults: 0.13.0":                                                      true,
		crash + "\ndisk: {latency: 1s}":                                                   true, // no write has finished
	} {
		for _, protocol := range []string{"lamport", "vector", "hlc", "clocks"} {
			source := "protocol: " + protocol + "\nnodes: 3\nduration: 200ms\n" + keys
			run := answerOf[shownRun](t, engine.Engine{Catalog: builtIn()}, engine.Question{Verb: "run", Source: source, Seed: 1})
			saysLost := strings.HasPrefix(run.Headline, "At 160ms, n1 restarted without its logical clock")
			require.Equal(t, isLost, saysLost, "%s\n%s", source, run.Headline)
		}
	}
}
