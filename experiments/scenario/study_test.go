package scenario

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// If a catalog has no studies, the error for an unknown study says so.
func TestStudiesNeedACatalogThatHasThem(t *testing.T) {
	_, _, err := known.Open("raft-wan")
	require.EqualError(t, err, `experiments: scenario is "raft-wan", want a file or a built-in name: none, as this program has no studies`)
}
