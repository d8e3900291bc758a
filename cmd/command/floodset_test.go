package command

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// With f rounds, the minimized failure has one crash in each round, and each passes on the smallest value.
func TestHuntFindsTheChainOfCrashesInFloodSet(t *testing.T) {
	long.Only(t, "hunts and minimizes")
	inEmptyDir(t)
	for _, scenario := range []string{"floodset-hunt --set budget.f=F", "--protocol floodset"} {
		for f := 1; f <= 2; f++ {
			args := strings.ReplaceAll("hunt "+scenario+" --set params.f=F", "=F", fmt.Sprint("=", f))
			code, out, errs := lightcone(t, strings.Fields(fmt.Sprint(args, " --set params.rounds=", f))...)
			require.Equal(t, exitFailed, code, args+errs)
			require.Equal(t, f, strings.Count(out, "crashes in a handler"), out)
			for round := 1; round <= f; round++ {
				require.Regexp(t, fmt.Sprintf(`crashes in a handler, right after it sends \{0.*\} for round %d`, round), out)
			}

			code, out, errs = lightcone(t, strings.Fields(args)...)
			require.Equal(t, exitPass, code, out+errs)
		}
	}
}
