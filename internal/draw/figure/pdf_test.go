package figure

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestPDFHasTheSameBytesEveryTime(t *testing.T) {
	all := gallery()
	all[0].figure.Title = "λ ≤ 5 µs, 東京 🙂"
	for _, g := range all[:long.Size(2, len(all))] {
		first, err := g.figure.PDF()
		require.NoError(t, err, g.name)
		require.True(t, bytes.HasPrefix(first, []byte("%PDF-")), g.name)
		require.Contains(t, string(first), "/CreationDate (D:19700101", g.name)
		require.Contains(t, string(first), "/FontFile2", "%s embeds its font", g.name)
		again, err := g.figure.PDF()
		require.NoError(t, err)
		require.True(t, bytes.Equal(first, again), g.name)
	}
}
