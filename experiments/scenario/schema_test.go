package scenario

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/document"
	"lightcone/internal/testkit/schematest"
)

// An independent validator agrees with ours on the schema, whichever value is substituted at each position.
func TestSchemaMeansWhatItSays(t *testing.T) {
	const text = `protocol: raft
nodes: 5
duration: 9s
params: {heartbeat: 50ms, pre-vote: true, window: 3}
network: {latency: 5ms, loss: 0.1, reorder: {share: 0.1, by: 3ms}}
clients: {count: 2, timeout: 1s, retry: {policy: fixed, base: 20ms}, workload: {}}
faults:
- {kind: partition, nodes: [0, 1], at: 5s, for: 1s}
- {kind: crash, node: leader, at: 5s}
domains: {levels: [{name: zone, up: 1h, down: 5m}], spread: [3]}
vary: {network.loss: [0, 0.1], nodes: {from: 3, to: 9, step: 2}}
seeds: {precision: 5%, of: terms}
plot: [{x: network.loss, y: terms, by: [nodes], log: y}]
expect: [{metric: terms, value: 1/(1-loss), where: {nodes: 3}}]
checks: [linearizable]
`
	validate, err := schematest.Judge(known.ScenarioSchema())
	require.NoError(t, err)
	allowed, refused := 0, 0
	for i := range text {
		if text[i] != ' ' && text[i] != '[' {
			continue
		}
		end := i + 1 + strings.IndexAny(text[i+1:], ",}]\n")
		for _, odd := range []string{"17", "-1", "1.5", "word", "true", "[]", "{}", "[a, a]", "[1, 1.0]", "null", `""`, "{kind: crash}", strings.Repeat("long ", 30)} {
			root, problems := document.Parse("a.yaml", []byte(text[:i+1]+odd+text[end:]))
			if len(problems) > 0 {
				continue
			}
			ok, err := validate(root)
			require.NoError(t, err, "%s in the place of %s", odd, text[i+1:end])
			if ok {
				allowed++
			} else {
				refused++
			}
		}
	}
	require.Greater(t, allowed, 50)
	require.Greater(t, refused, 300)
}
