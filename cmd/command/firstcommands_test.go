package command

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFirstCommands(t *testing.T) {
	inEmptyDir(t)
	const starter = "the starter, in place of the staged example"
	const quick = " --duration 2s --metric operations"
	for _, c := range []struct {
		command string
		code    int
		want    string
	}{
		{"hunt pingpong --seeds 7", exitPass, `seeds 1\.\.7 `},
		{"hunt pingpong --seed 7 --runs 2", exitPass, `seeds 7\.\.8 `},
		{"sweep raft --nodes 3,5 --runs 2" + quick, exitPass, "2 points x 2 seeds"},
		{"sweep raft --vary loss=0,5% --seed 7" + quick, exitPass, `(?s)x 1 seed.*network\.loss`},
		{"sweep raft --vary drift=-1%..1%,-2%..2% --runs 1" + quick, exitPass, `clocks\.drift`},
		{"show quorum --set r=1 --w 1", exitPass, `(?s)params:.*r\w*: 1.*w\w*: 1`},
		{"show quorum --set clients.workload.keys=1000", exitPass, "count: 1000"},
		{"run idle --nodes 2 --duration 1m --set clocks.sync=ntp", exitPass, "synchronized every 16s"},
		{"run idle --set clocks.sync=berkeley", exitPass, "(?s)Adjustments:.*clock messages per round +6 "},
		{"run idle --set clocks.sync=cristian --duration 1m", exitPass, "max Cristian bound"},
		{"run raft --duration 3s --crash n0 --set params.reads=lease -v", exitPass, "(?s)crash of n0.*params.check-quorum true"},

		{"run two-phase-commit --crash coordinator", exitFailed, "(?s)never decided.*assumes a repair"},
		{"sweep three-phase-commit --crash 0 --seeds 10 --metric messages", exitPass, starter},
		{"run paxos --crash leader", exitPass, starter + ".*\nfaults: crash of n0 at .*ms"},
		{"run reliable-broadcast --crash 0", exitPass, starter},
		{"run multi-paxos --crash 0", exitPass, starter},
		{"run deadlock-detection --crash 0", exitPass, starter},
		{"run chord --crash 0", exitPass, starter},
		{"show chord --crash n3@20s --timeout 80ms --delay 2ms", exitPass, "(?s)duration: 40s.*latency: 2ms.*timeout: 80ms"},
		{"run generals --nodes 3", exitFailed, "(?s)lie of n2.*at most 0 faulty"},
		{"run generals --partition 0@3s", exitPass, "too late to matter"},
		{"trace two-phase-commit --network wan", exitPass, "(?s)(is committed.*){3}"},
		{"trace three-phase-commit --network wan", exitPass, "(?s)(is committed.*){3}"},
		{"sweep paxos --network wan,partial --seeds 10 --metric messages", exitPass, starter},
		{"run token-ring --nodes 5", exitPass, starter},
		{"run token-ring --nodes 30 --network wan", exitPass, starter},
		{"run crdt-counter --network wan", exitPass, starter},
		{"run termination-detection --nodes 5", exitPass, starter},
		{"show paxos --nodes 5", exitPass, "stagger"}, // the example can take that

		{"test raft", exitUsage, "try: lightcone hunt raft\n$"},
		{"check raft", exitUsage, "try: lightcone hunt raft\n$"},
		{"availability raft", exitUsage, "try: lightcone stress raft\n$"},
		{"help raft", exitUsage, "try: lightcone list raft\n$"},
		{"run 2pc", exitUsage, "did you mean two-phase-commit"},
		{"run raft --set los=1%", exitUsage, "unknown key los"},
		{"run quorum --set timeout=1s", exitUsage, "unknown key timeout"}, // of the servers, or of the clients
		{"sweep raft --loss 0,5%", exitUsage, "--loss 0,5%: got"},         // half a percent, or two levels
		{"run raft --set params.reads=lease --set params.check-quorum=false", exitUsage, "params.reads.* without params.check-quorum"},
		{"stress raft --nodes 5 --set params.replicas=3", exitUsage, "only quorum has fewer replicas"},
		{"stress raft --failures server=99.9%,site=99.99%", exitUsage, "how often.*server=1h/1000h"},
		{"stress raft --sites sea.a=2,sea.b=2,sfo=1 --rtt 3ms --clients sea.a", exitUsage, "use --clients sea\n"},
		{"availability m(mttf=30d,mttr=1h) --vary m.mttr=1h..24h", exitUsage, "a range needs a goal"},
		{"run idle --latency 4.65ms,15.125ms", exitUsage, "both directions.*disturb"},
	} {
		t.Run(c.command, func(t *testing.T) {
			code, out, errs := lightcone(t, strings.Fields(c.command)...)
			require.Equal(t, c.code, code, out+errs)
			require.Regexp(t, c.want, out+errs)
		})
	}

	require.NoError(t, os.WriteFile("raft", []byte("0.99"), 0o644))
	require.Contains(t, outputOf(t, "availability raft"), "Available 99 %")
}

func TestChosenTimeOfAFaultIsSaved(t *testing.T) {
	inEmptyDir(t)
	at := regexp.MustCompile(`crash of n0 at (\S+)`).FindStringSubmatch(outputOf(t, "run paxos --crash 0 --seed 2 --out out"))
	require.NotNil(t, at)
	require.Contains(t, outputOf(t, "show paxos --crash 0"), "at: "+at[1])
	require.Contains(t, textOfFile(t, "out/repro.json"), "at: "+at[1])
	require.Contains(t, outputOf(t, "replay out/repro.json"), "the digest matches")
}

func TestReleasedFaultsWithoutATimeKeepTheirRuns(t *testing.T) {
	inRelease(t, "0.9.0")
	for _, name := range []string{"starter", "staged", "timers"} {
		require.Contains(t, outputOf(t, "replay untimed/"+name+".json"), "the digest matches")
	}
}
