package runs

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Any level name survives a round trip through a file, and cannot be mistaken for a formula or a missing value.
func TestTextStaysText(t *testing.T) {
	marked := []string{"=1+1", "-budget", "@x", "+", "NA", "null", "nan", "None", "#N/A", "'NA", "''=1"}
	for _, s := range marked {
		require.Equal(t, "'"+s, text(s))
		require.Equal(t, s, plainText(text(s)))
	}
	for _, s := range []string{"", "-3", "2.5", "NAN2", "nullable", "'quoted'", "#1"} {
		require.Equal(t, s, text(s))
		require.Equal(t, s, plainText(s))
	}
}
