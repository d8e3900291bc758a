package search

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGarbageInJSONHasOneStableCause(t *testing.T) {
	causes := map[string]bool{}
	for _, start := range []string{``, `{`, `{"a"`, `{"a":1`, `{"a":t`, `{}`} {
		for garbage := range 256 {
			err := json.Unmarshal(append([]byte(start), byte(garbage), 0), new(any))
			cause := CauseOf(err.Error())
			require.Equal(t, cause, Identity(cause))
			causes[cause] = true
		}
	}
	require.Len(t, causes, 1)
}

func TestQuotedNamesStayInAnIdentity(t *testing.T) {
	const text = "can't open 'index': it's locked"
	require.Equal(t, text, Identity(text))
}
