package document_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/document"
)

// Only the overload protocol has renamed params.law. In any other protocol, the two names are separate parameters.
func TestAnAliasBelongsToItsProtocol(t *testing.T) {
	for protocol, same := range map[string]bool{"overload": true, "mine": false} {
		root, problems := document.Parse("a.yaml", []byte("{protocol: "+protocol+", vary: {params.law: [a]}}"))
		require.Empty(t, problems)
		settled := func(set string) []document.Step {
			o, _ := document.ParseOverride(set)
			steps, bad := document.Settled(root, o.Steps)
			require.Nil(t, bad)
			return steps
		}
		require.Equal(t, same, document.Overlaps(settled("params.law=a"), settled("params.distribution=a")), protocol)
		require.True(t, document.Overlaps(settled("clients.workload.keys.law=a"), settled("clients.workload.keys.distribution=a")), protocol)

		require.Empty(t, document.Apply(root, []string{"vary.params.distribution=[b]"}))
		require.Equal(t, same, len(root.Get("vary").Keys) == 1, protocol)
	}
}
