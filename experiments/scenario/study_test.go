package scenario

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStudiesNeedACatalogThatHasThem(t *testing.T) {
	_, _, err := known.Open("raft-wan")
	require.EqualError(t, err, `experiments: scenario is "raft-wan", want a file, a protocol or a built-in scenario (lightcone list); did you mean raft?`)
}
