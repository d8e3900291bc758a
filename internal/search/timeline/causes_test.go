package timeline_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/timeline/testdata/hermes"
	"lightcone/internal/search/timeline/testdata/isr"
	"lightcone/internal/search/timeline/testdata/migrate"
	"lightcone/internal/search/timeline/testdata/tso"
	"lightcone/internal/testkit/long"
)

// errorLog collects the errors of a hunt that is meant to fail.
type errorLog struct {
	testing.TB
	text string
}

func (e *errorLog) Errorf(format string, args ...any) { e.text += fmt.Sprintf(format, args...) }
func (e *errorLog) Logf(string, ...any)               {}

// stepsOf returns the lines of the steps in the report of one seed.
func stepsOf(t *testing.T, seed string, hunt func(testing.TB)) string {
	t.Setenv("LIGHTCONE_SEED", seed)
	log := &errorLog{TB: t}
	hunt(log)
	t.Log(log.text)
	steps := regexp.MustCompile(`\n    steps:\n((?:    [ >] .*\n)+)`).FindStringSubmatch(log.text)
	require.NotNil(t, steps)
	return steps[1]
}

// The patterns follow from the descriptions of the bugs, and leave out the times and most nodes.
func TestSummariesShowTheCause(t *testing.T) {
	staleSynced := hermes.Defaults()
	staleSynced.StaleSynced = true
	for _, c := range []struct {
		name, seed string
		hunt       func(testing.TB)
		inOrder    []string
	}{
		{"isr", "1047", func(t testing.TB) { isr.Hunt(t, false) }, []string{
			`n1 gets Fetch.* from n2:.* sends Expand`,
			`n2 restarts:.* end \d+→0`,
			`n0 gets Expand{.*Node:n2 Epoch:1}.* isr gains n2`,
		}},
		{"tso", "17931", func(t testing.TB) { tso.Hunt(t, false) }, []string{
			`timer fires:.* leader true→false`,
			`gets Saved.* physical 0→`,
			`gets Granted.* leader false→true`,
		}},
		{"migrate", "13543", func(t testing.TB) { migrate.Hunt(t, false) }, []string{
			`gets Rows`,
			`gets Write.*\n.*gets Written`,
			`stage 2→3`,
			`gets Value.* from n4`,
		}},
		{"hermes with a stale copy", "21474837141", func(t testing.TB) { hermes.Hunt(t, staleSynced) }, []string{
			`gets Data{Epoch:3 .* synced 0→3`,
			`put .* is ok`,
			`gets Ping{.* Synced:3}.* view.Members gains`,
		}},
		{"hermes with a repeated timestamp", "906", func(t testing.TB) { hermes.Hunt(t, hermes.Defaults()) }, []string{
			`Inv{.*Key:"k1".*TS:{Version:1 Node:n3}`,
			`n3 restarts:.* data\["k1"\] is cleared`,
			`Inv{.*Key:"k1".*TS:{Version:1 Node:n3}`,
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			long.Only(t, "minimizes a run")
			steps := stepsOf(t, c.seed, c.hunt)
			require.Regexp(t, strings.Join(c.inOrder, `(?s:.*)`), steps)
			require.NotContains(t, steps, "timer next operation", "a client's timer")
			require.LessOrEqual(t, strings.Count(steps, "\n"), 20)
		})
	}
}

func TestModelsPassWithTheirFixes(t *testing.T) {
	long.Only(t, "hunts three models")
	t.Setenv("LIGHTCONE_RUNS", "1500")
	isr.Hunt(t, true)
	tso.Hunt(t, true)
	migrate.Hunt(t, true)
}
