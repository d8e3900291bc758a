package build

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"
)

var cross = flag.Bool("cross", false, "compile the patch of simtest.Main for other systems, which takes minutes")

func TestHandlersCompileForOtherSystems(t *testing.T) {
	if !*cross {
		t.Skip("needs -cross")
	}
	for _, env := range [][]string{{"GOOS=darwin", "GOARCH=arm64"}, {"GOOS=windows", "GOARCH=amd64"}} {
		r := Request{Kind: Handlers, Dir: "../../../sim/simtest/testdata/libraries", Package: []string{"."}, Env: env}
		_, err := Build(t.Context(), r)
		require.NoError(t, err, env)
	}
}
