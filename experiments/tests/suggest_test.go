package tests

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
)

// A key that an error suggests makes the scenario valid.
func TestSuggestedKeysWork(t *testing.T) {
	file, err := os.ReadFile("../scenario/testdata/duration.yaml")
	require.NoError(t, err)
	const head = "protocol: raft\nnodes: 3\nduration: 5s\n"
	for _, c := range []struct{ text, wrong, right string }{
		{string(file), "duration: 300ms", "for: 300ms"},
		{head + "faults: [{kind: crash, node: 0, start: 1s}]", "start: 1s", "at: 1s"},
		{head + "faults: [{kind: crash, target: 0, at: 1s}]", "target: 0", "node: 0"},
		{head + "faults: [{kind: crash, target: [0, 1], at: 1s}]", "target: [", "nodes: ["},
		{head + "faults: [{kind: disturb, at: 1s, probability: 0.1}]", "probability: 0.1", "loss: 0.1"},
		{head + "faults: [{kind: omit-send, node: 0, at: 1s, probability: 0.1}]", "probability: 0.1", "p: 0.1"},
		{head + "faults: [{kind: disturb, at: 1s, latency: 5ms}]", "latency: 5ms", "delay: 5ms"},
		{"services: {web: {}}\nduration: 2s\nclients: {count: 1, timeout: 1s}\nfaults: [{kind: crash, target: web, at: 1s}]", "target: web", "service: web"},
		{head + "network: {delay: 5ms}", "delay: 5ms", "latency: 5ms"},
		{"protocol: raft\nreplicas: 3\nduration: 5s\n", "replicas: 3", "nodes: 3"},
	} {
		_, err := experiments.Catalog().Read("a.yaml", []byte(c.text))
		key, _, _ := strings.Cut(c.right, ":")
		require.ErrorContains(t, err, `did you mean "`+key+`"?`)
		_, err = experiments.Catalog().Read("a.yaml", []byte(strings.Replace(c.text, c.wrong, c.right, 1)))
		require.NoError(t, err)
	}
	for _, key := range []string{"operatio: x", "jiter: 5ms", "att: 2s"} {
		_, err := experiments.Catalog().Read("a.yaml", []byte(head+"faults: [{kind: crash, node: 0, at: 1s, "+key+"}]"))
		require.ErrorContains(t, err, "unknown key")
		require.NotRegexp(t, `nearest|did you mean|operation|jitter|ppm`, err.Error())
	}
}
