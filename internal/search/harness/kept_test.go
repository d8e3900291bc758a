package harness

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeptCaseMustNameItsRun(t *testing.T) {
	const whole = `{"format": "lightcone kept 1", "test": "TestX", "seed": 0, "faults": [{"at": 0, "action": "Heal", "of": {}}]}`
	read := func(text string) error {
		name := filepath.Join(t.TempDir(), "case.json")
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		_, _, err := ReadKept(name)
		return err
	}
	require.NoError(t, read(whole), "seed 0 and time 0 are valid")
	require.NoError(t, read("\ufeff"+whole), "an editor may add a byte order mark")
	for _, c := range []struct{ from, to, says string }{
		{`"seed": 0`, `"seed": null`, "seed is missing"},
		{`"seed": 0,`, ``, "seed is missing"},
		{`"test": "TestX",`, ``, "test is missing"},
		{`"at": 0`, `"at": null`, "faults[0].at is missing"},
		{`"Heal"`, `"Crash"`, "faults[0].of: Node is missing"},
		{`"Heal", "of": {}`, `"Crash", "of": {"Node": null}`, "faults[0].of: Node is missing"},
		{`"of": {}`, `"of": {"Nme": "c"}`, `faults[0].of: json: unknown field "Nme"`},
		{`"of": {}`, `"of": null`, "faults[0].of: it is missing"},
		{`, "of": {}`, ``, "faults[0].of: it is missing"},
		{`"seed": 0`, `"seed": 0, "call": -1`, "call is -1"},
		{`"seed": 0`, `"seed": 0, "run": {"branches": [{"at": 5}]}`, "run.branches[0] is incomplete"},
		{`"seed": 0`, `"seed": 0, "run": {"choices": [{"last": 5}]}`, "run.choices[0] is incomplete"},
		{`}]}`, `}]} {}`, "invalid JSON"},
	} {
		require.ErrorContains(t, read(strings.Replace(whole, c.from, c.to, 1)), c.says)
	}
}
