package spell_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/text/spell"
)

func TestShorten(t *testing.T) {
	require.Equal(t, "a long...", spell.Shorten("a long story", 9, "..."))
	require.Equal(t, "größe", spell.Shorten("größe", 5, "…"), "characters count, not bytes")
	require.Equal(t, "grö…", spell.Shorten("größe", 4, "…"))
	require.Equal(t, "…", spell.Shorten("ab", 0, "…"))
	require.Equal(t, "a b c...", spell.Line("a\nb\tc d e f", 8))
}

func TestClipCutsLongText(t *testing.T) {
	require.Equal(t, "größe", spell.Clip("größe", 7))
	require.Equal(t, "grö...", spell.Clip("größe", 4), "bytes count, and the ellipsis comes on top")
	require.Equal(t, "grö...", spell.Clip("größe", 5), "no character is cut in two")
}

func TestDistance(t *testing.T) {
	for pair, want := range map[[2]string]int{
		{"", ""}: 0, {"", "ab"}: 2, {"left", "left"}: 0, {"lfet", "left"}: 1, {"kitten", "sitting"}: 3, {"größe", "grösse"}: 2, {"ca", "abc"}: 3,
	} {
		require.Equal(t, want, spell.Distance(pair[0], pair[1]), pair)
		require.Equal(t, want, spell.Distance(pair[1], pair[0]), pair)
	}
}
