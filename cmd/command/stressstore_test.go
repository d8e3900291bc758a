package command

import (
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/deployment"
	"lightcone/internal/testkit/long"
)

func TestStressOfAStore(t *testing.T) {
	inEmptyDir(t)
	args := []string{"stress", "raft", "--sites", "east=2,west=1", "--rtt", "30ms", "--seeds", "2", "--out", "results"}
	read := func(name string) []byte {
		data, err := os.ReadFile(filepath.Join("results", name))
		require.NoError(t, err)
		return data
	}
	code, out, errs := lightcone(t, append(args, "--workers", "1")...)
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "\nSurvives the loss of any one server, and of west, but not of east. ")
	require.Contains(t, out, "east lost: no quorum")
	for _, name := range []string{"layout.svg", "cases.svg"} {
		require.NoError(t, xml.Unmarshal(read(name), new(struct{})))
	}

	long.Only(t, "repeats the stress test, and then each of its cases")
	manifest := read("manifest.json")

	_, out, _ = lightcone(t, append(args, "--workers", "3", "--json")...)
	require.Equal(t, manifest, read("manifest.json"), "the files do not depend on the number of workers")
	var r deployment.Results
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	for _, row := range r.Points[0].Cases {
		_, out, errs := lightcone(t, append(shellWords(row.Command)[1:], "--data-only")...)
		require.Contains(t, out, row.Digest, "%s: %s", row.Command, errs)
	}
}

func TestStressComparesLayouts(t *testing.T) {
	inEmptyDir(t)
	code, out, errs := lightcone(t, "stress", "raft", "--sites", "a=2,b=1", "--sites", "a=1,b=1,c=witness", "--rtt", "20ms", "--seeds", "2")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "\nTo survive the loss of any one site, it takes a=1,b=1,c=witness. ")
	require.Regexp(t, `a=2,b=1 +any server, but not site a +1 of 3 `, out)
	require.Contains(t, out, "it also keeps the log")
}

// The AWS workshop on disaster recovery advises two or more regions for four nines.
func TestStressNamesTheFirstLayoutThatMeetsAGoal(t *testing.T) {
	long.Only(t, "stresses several deployments")
	inEmptyDir(t)
	args := []string{"stress", "raft", "--sites", "a=3", "--sites", "a=2,b=1", "--sites", "a=1,b=1,c=1", "--rtt", "20ms", "--seeds", "2",
		"--leader", "a", "--failures", "server=1h/90d,zone=4h/2y,site.mttr=8h,site.mtbf=5y", "--json"}
	code, out, errs := lightcone(t, append(args, "--goal", "availability>99.99%", "--goal", "survives=site", "--goal", "a.put<25ms")...)
	require.Equal(t, exitPass, code, errs)
	var r deployment.Results
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	require.Equal(t, 2, r.Goal.Point)
	for i, seconds := range []float64{5804, 5812, 72} { // by exact enumeration
		require.InEpsilon(t, seconds, r.Points[i].Downtime.TooFewServers.Mean, 0.01)
	}
}

func TestStressExitCodeFollowsTheGoal(t *testing.T) {
	inEmptyDir(t)
	for goal, want := range map[string]int{
		"put<10ms":        exitPass,
		"put<1ms":         exitFailed,
		"outage<0.2s":     exitUndecided, // two seeds cannot tell
		"downtime<1h":     exitUsage,     // there are no default rates
		"nowhere.put<1ms": exitUsage,
		"survives=planet": exitUsage,
	} {
		code, out, errs := lightcone(t, "stress", "raft", "--seeds", "2", "--goal", goal)
		require.Equal(t, want, code, "%s: %s%s", goal, out, errs)
	}
}

func TestStressMeetsNoGoalThatItCannotMeasure(t *testing.T) {
	long.Only(t, "stresses several deployments")
	inEmptyDir(t)
	const rates, fourNines = "server=1h/90d", "availability>99.99%"
	const leftOut = "faults[]={kind: crash, mtbf: 2d, mttr: 2h, crews: 1}"
	for _, c := range []struct {
		args []string
		want int
	}{
		{[]string{"raft", "--failures", rates, "--goal", fourNines, "--loss", "5%"}, exitUndecided},
		{[]string{"raft", "--failures", rates, "--goal", fourNines, "--set", leftOut}, exitUndecided},
		{[]string{"raft", "--failures", "server=1h/2d", "--goal", fourNines, "--loss", "5%"}, exitFailed},
		{[]string{"quorum", "--set", "params.versions=vector", "--goal", "lost_writes<=0"}, exitUndecided},
		{[]string{"quorum", "--set", "clocks.offset=-1s..1s", "--goal", "lost_writes<=0"}, exitFailed},
		{[]string{"raft", "--goal", "survives=zone"}, exitFailed},
		{[]string{"raft", "--sites", "true,no,inf", "--rtt", "20ms", "--set", "params.reads=stale", "--goal", "stale_reads<=0"}, exitFailed},
	} {
		code, out, errs := lightcone(t, append([]string{"stress", "--seeds", "2"}, c.args...)...)
		require.Equal(t, c.want, code, "%q: %s%s", c.args, out, errs)
	}
}

func TestStressGivesASweepForCommonFailures(t *testing.T) {
	long.Only(t, "stresses a deployment, and sweeps it")
	inEmptyDir(t)
	code, out, errs := lightcone(t, "stress", "raft", "--seeds", "2", "--failures", "server=10s/1m", "--json",
		"--sites", "a=3", "--sites", "a,b,c", "--rtt", "80ms")
	require.Equal(t, exitUndecided, code, errs) // the failures overlap too often for its estimate
	var r deployment.Results
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	code, out, errs = lightcone(t, append(shellWords(r.Points[0].Downtime.Sweep)[1:], "--seeds", "2")...)
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "navailability")
	require.Contains(t, out, "2 runs")
	require.NotContains(t, out+errs, "no effect")
}

func TestStressOfAStoreReportsAViolation(t *testing.T) {
	inEmptyDir(t)
	code, out, errs := lightcone(t, "stress", "raft", "--sites", "a,b,c", "--rtt", "20ms", "--seeds", "2",
		"--set", "params.reads=local", "--set", "checks=[linearizable]")
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, "\nViolates linearizable")
	require.Contains(t, out, "repeat the violation")
}

func TestStressRefusesWhatDoesNotApply(t *testing.T) {
	inEmptyDir(t)
	for want, args := range map[string][]string{
		"only with a system of services": {"raft", "--slo", "1s"},
		"serves no clients":              {"gossip"},
		"at most 50":                     {"raft", "--nodes", "51"},
		"only with a store":              {"three-tier", "--vary", "duration=1s,2s"},
		"--protocol chain-replication":   {"chain-replication"},
	} {
		code, _, errs := lightcone(t, append([]string{"stress"}, args...)...)
		require.Equal(t, exitUsage, code, args)
		require.Contains(t, errs, want)
	}
}
