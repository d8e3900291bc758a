package kv_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/typenames"
	"lightcone/protocols/kv"
)

func TestSummariesKnowTheTypesOfNotes(t *testing.T) {
	require.Equal(t, typenames.Invoked, fmt.Sprintf("%T", kv.Invoked{}))
	require.Equal(t, typenames.Returned, fmt.Sprintf("%T", kv.Returned{}))
}
