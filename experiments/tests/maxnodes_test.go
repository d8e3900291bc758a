package tests

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/protocols/idle"
)

func withNodes(c *scenario.Catalog, protocol string, nodes int) error {
	_, err := c.Read("a.yaml", fmt.Appendf(nil, "protocol: %s\nnodes: %d\nduration: 1s\n", protocol, nodes))
	return err
}

func TestEveryProtocolStatesMaxNodes(t *testing.T) {
	for _, p := range experiments.Catalog().Protocols() {
		t.Run(p.Name, func(t *testing.T) {
			require.Positive(t, p.MaxNodes, "set MaxNodes in the declaration")
			require.LessOrEqual(t, p.MaxNodes, scenario.MaxNodes)
			if _, isSystem := p.Params().(scenario.System); isSystem {
				return // its section counts the nodes
			}
			require.Error(t, withNodes(experiments.Catalog(), p.Name, p.MaxNodes+1))

			// These reach their limit only with other parameters.
			if p.Name != "pbft" && p.Name != "chord" && p.Name != "ricart-agrawala" {
				require.NoError(t, withNodes(experiments.Catalog(), p.Name, p.MaxNodes))
			}
		})
	}
}

func TestTooManyNodesNameTheLimit(t *testing.T) {
	require.ErrorContains(t, withNodes(experiments.Catalog(), "etcdraft", 100_000), "$.nodes: got 100000 nodes, want at most 10000, the limit of etcdraft")
	require.ErrorContains(t, withNodes(experiments.Catalog(), "ricart-agrawala", 100_000), "want at most 50000")
}

func TestDeclarationWithoutMaxNodesHasNoLimitOfItsOwn(t *testing.T) {
	own := idle.Protocol()
	own.MaxNodes = 0
	c, err := scenario.NewCatalog([]declare.Protocol{own}, nil)
	require.NoError(t, err)
	require.NoError(t, withNodes(c, own.Name, scenario.MaxNodes))
}
