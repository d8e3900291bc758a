package prose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNounAgreesWithCount(t *testing.T) {
	require.Equal(t, "0 jobs", Count(0, "job"))
	require.Equal(t, "1 job", Count(1, "job"))
	require.Equal(t, "2 jobs", Count(uint64(2), "job"))
	require.Equal(t, "2 crashes", Count(2, "crash"))
}

func TestAndPrecedesOnlyTheLastItem(t *testing.T) {
	items := []string{"a", "b", "c"}
	for n, want := range []string{"", "a", "a and b", "a, b and c"} {
		require.Equal(t, want, And(items[:n]))
	}
}

func TestFirstNeverCountsASingleItem(t *testing.T) {
	items := []string{"a", "b", "c", "d"}
	for n, want := range []string{"", "a", "a, b", "a, b, c", "a, b and 2 others"} {
		require.Equal(t, want, First(items[:n], 2))
	}
}

func TestWrapBreaksBetweenWords(t *testing.T) {
	require.Equal(t, []string{""}, Wrap(" \n", "  ", AtMost(5)))
	require.Equal(t, []string{"µs µs", "unbroken", "a"}, Wrap("µs\n µs unbroken a", "", AtMost(5)))
	require.Equal(t, []string{"aa bb", "  cc", "  dd"}, Wrap("aa bb cc dd", "  ", AtMost(5)), "the indent counts")
}
