package release

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnExecutableWithoutBuildIDIsHashedWhole(t *testing.T) {
	idOf := func(head, tail string) string {
		id, err := identify(strings.NewReader(head + strings.Repeat("\x00", headBytes) + tail))
		require.NoError(t, err)
		return id
	}
	buildID := func(letter string) string { return strings.Repeat(strings.Repeat(letter, 20)+"/", 4)[:83] }

	require.NotEqual(t, idOf("", "one"), idOf("", "two"))
	require.NotEqual(t, idOf(buildID("a"), ""), idOf(buildID("b"), ""))
	require.Equal(t, idOf(buildID("a"), "one"), idOf(buildID("a"), "two"), "the rest is not read")
}
