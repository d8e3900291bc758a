package maelstrom_test

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

func TestScriptNodes(t *testing.T) {
	for _, c := range []struct {
		file, interpreter, workload, reason string
		bugs                                []string
	}{
		{"broadcast.py", "python3", "broadcast", "lost", []string{"no-retry", "one-hop"}},
		{"counter.py", "python3", "g-counter", "wrong total", []string{"overwrite", "alone"}},
		{"set.mjs", "node", "g-set", "lost", []string{"replace", "once"}},
	} {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			if _, err := exec.LookPath(c.interpreter); err != nil {
				t.Skip(err)
			}
			test := ofGoNode(c.workload)
			test.Bin, test.Nemesis = "testdata/"+c.file, []string{"partition", "pause", "clock-skew"}
			if tier.IsFull() { // by default, the one seed below must do, since interpreters start slowly
				require.Empty(t, firstFailure(t, test, workloadSeeds()))
			}
			s := scenarioOf(t, test)
			first := outcomeOf(t, s, 7)
			require.Empty(t, scenario.FirstFailed(first.Verdicts, sim.Undecided).Name)
			for range tier.Size(2, 2, 100) - 1 {
				require.Equal(t, first.Result.Digest, outcomeOf(t, s, 7).Result.Digest)
			}
			for _, bug := range c.bugs {
				test.Args = []string{bug}
				require.Regexp(t, "^"+c.workload+": .*"+c.reason, firstFailure(t, test, 10), bug)
			}
		})
	}
}
