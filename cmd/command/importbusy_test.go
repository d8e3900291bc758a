package command

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestImportDoesNotTakeWaitingForWork(t *testing.T) {
	inEmptyDir(t)
	for i, c := range []struct{ services, rate, workers string }{
		{"web: {workers: 4, time: exponential(mean=20ms)}", "160/s", "web=4"},
		{"web: {workers: 1, time: exponential(mean=20ms)}", "30/s", "1"},
		{"web: {instances: 2, workers: 2, time: exponential(mean=20ms)}", "130/s", "2"},
		{"web: {workers: 100, time: 1ms, calls: [db]}, db: {workers: 4, time: exponential(mean=20ms)}", "150/s", "db=4"},
	} {
		if i == 1 {
			long.Only(t, "three more imports")
		}
		text := fmt.Sprintf("services: {%s}\nclients: {timeout: 5s, workload: {loop: open, rate: %s}}\nduration: 60s\n", c.services, c.rate)
		require.NoError(t, os.WriteFile("busy.yaml", []byte(text), 0o644))
		code, _, errs := lightcone(t, strings.Fields("run busy.yaml --data-only --spans t.jsonl")...)
		require.Equal(t, exitPass, code, errs)
		_, out, errs := lightcone(t, "import", "t.jsonl", "--out", "-", "--workers", c.workers)
		medians := regexp.MustCompile(`p50=([\d.]+)ms`).FindStringSubmatch(out)
		require.NotNil(t, medians, out+errs)
		median, err := strconv.ParseFloat(medians[1], 64)
		require.NoError(t, err)
		require.InEpsilon(t, 20*math.Ln2, median, 0.1, c.services)
		require.NotContains(t, errs, "under load")
	}
}

func TestImportThatItsTracesRefuteIsUndecided(t *testing.T) {
	inEmptyDir(t)
	writeZipkin(t, "traces.json", 100, "db")
	// One worker serves 333 requests of 3 ms in a second.
	code, out, errs := lightcone(t, strings.Fields("import traces.json --workers 1 --rate 320/s")...)
	require.Equal(t, exitUndecided, code, errs)
	require.NotContains(t, out, "next:")
}

func TestCheckShowsTheFileAsItIs(t *testing.T) {
	inEmptyDir(t)
	const late = `{:process 2 :type :invoke :f :add :value 4}
{:process 1 :type :invoke :f :read :value nil}
{:process 3 :type :invoke :f :add :value 7}
{:process 1 :type :ok :f :read :value 5}
{:process 2 :type :ok :f :add :value 4}
`
	require.NoError(t, os.WriteFile("late.edn", []byte(late), 0o644))
	code, out, _ := lightcone(t, "check", "late.edn")
	require.Equal(t, exitFailed, code)
	require.Regexp(t, `add 4 .* 0s to 4ns`, out)
	require.Regexp(t, `add 7.*no reply`, out)

	const head = "client,operation,key,value,expect,result,invoke,return\na,put,x,1,,,1,2\n"
	for rows, want := range map[string]int{
		"a,cas,x,2,0,1,3,4\na,get,x,,,1,5,6\n": exitUsage, // the 1 may be a yes, or the old value
		"a,cas,x,2,1,1,3,4\na,get,x,,,2,5,6\n": exitPass,  // it has swapped in either case
		"a,cas,x,2,1,1,3,4\na,get,x,,,1,5,6\n": exitFailed,
	} {
		require.NoError(t, os.WriteFile("cas.csv", []byte(head+rows), 0o644))
		require.NoError(t, os.RemoveAll("new"))
		code, out, errs := lightcone(t, "check", "cas.csv", "--convert", "new/h.jsonl")
		require.Equal(t, want, code, out+errs)
		if want != exitUsage {
			require.FileExists(t, "new/h.jsonl")
		}
	}
}
