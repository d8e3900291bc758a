package primarybackup

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// logOf returns a log whose entries are from the given views.
func logOf(views ...Number) (l log) {
	for _, v := range views {
		l.append(Entry{View: v})
	}
	return l
}

func TestTruncatedLogIsLikeOneThatNeverHadTheEntries(t *testing.T) {
	views := []Number{1, 1, 2, 4, 4, 4, 5}
	for n := range views {
		l := logOf(views...)
		l.truncate(uint64(n + 1))
		want := logOf(views[:n]...)
		require.Equal(t, want.spans, l.spans)
		require.Equal(t, want.end(), l.end())
		require.Equal(t, want.sum(want.last()), l.sum(l.last()))
	}
}

func TestClonedLogsGrowIndependently(t *testing.T) {
	original := logOf(1, 2, 3) // its slices have room for a fourth element
	clone := original.clone()
	original.append(Entry{View: 4})
	clone.append(Entry{View: 5})
	require.Equal(t, logOf(1, 2, 3, 4), original)
	require.Equal(t, logOf(1, 2, 3, 5), clone)
}
