package quorum_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/quorum"
)

func TestOnlyGetsCountAsReadsWithSiblings(t *testing.T) {
	c := dynamoCluster(t, quorum.Config{Servers: 3, Quorums: quorum.Majority(3), Versions: quorum.Vector})
	c.ask(0, put(1, "x", "a"))
	c.ask(1, put(2, "x", "b")) // the client has not read a through this server
	c.ask(2, get(3, "x"))
	require.Equal(t, 1, c.counts().Siblings)
	c.ask(0, del(4, "x"))
	require.Equal(t, 1, c.counts().Siblings)
}
