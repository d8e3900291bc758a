package document

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/text/nearest"
)

func TestNearest(t *testing.T) {
	names := []string{"latency", "loss", "duplicate", "us-east-1", "us-east-2"}
	for got, want := range map[string]string{"latnecy": "latency", "los": "loss", "Loss": "loss", "us-esat-2": "us-east-2", "xyzzy": "", "": ""} {
		require.Equal(t, want, nearest.Name(got, names), got)
	}
}
