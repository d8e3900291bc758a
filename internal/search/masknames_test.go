package search_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
)

func TestPeersMaskOnlyWholeNames(t *testing.T) {
	var peers search.Peers
	peers.Add([]string{"a", "b", "east-b"})
	peers.Add([]string{"db-0", "db-1"})
	peers.Add([]string{"load"})
	for text, want := range map[string]string{
		"dial a:80, then east-b":        "dial N:80, then N",
		"node a lags behind b":          "node N lags behind N",
		"cannot reach a after 3 tries":  "cannot reach N after 3 tries",
		"a failed to sync /data/a.wal":  "N failed to sync /data/N.wal",
		"found a torn record in a blob": "found a torn record in a blob",
		"db-0 cannot load":              "db-0 cannot load",
	} {
		require.Equal(t, want, peers.Mask(text))
	}
}
