package build

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

func TestHandlersCompileForOtherSystems(t *testing.T) {
	tier.OnlyFull(t, "compiles the runtime for other systems")
	for _, env := range [][]string{{"GOOS=darwin", "GOARCH=arm64"}, {"GOOS=windows", "GOARCH=amd64"}} {
		r := Request{Kind: Handlers, Dir: "../../../sim/simtest/testdata/libraries", Package: []string{"."}, Env: env}
		_, err := Build(t.Context(), r)
		require.NoError(t, err, env)
	}
}
