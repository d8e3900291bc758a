package command

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/commands/list/describe"
	"lightcone/experiments"
	"lightcone/internal/testkit/long"
)

// screenLines is the height of a terminal.
const screenLines = 24

// outputOf runs a command line that must pass, and returns its output.
func outputOf(t *testing.T, line string) string {
	t.Helper()
	return printed(t, strings.Fields(line)...)
}

// requireFits runs a command line at the usual widths, and returns its output at 100 columns.
func requireFits(t *testing.T, command string) (out string) {
	t.Helper()
	for _, width := range []int{80, 120, 100} {
		t.Setenv("COLUMNS", strconv.Itoa(width))
		out = outputOf(t, command)
		for line := range strings.SplitSeq(out, "\n") {
			if !strings.HasPrefix(line, "  lightcone ") {
				require.LessOrEqual(t, len([]rune(line)), width, "%s\n%s", command, line)
			}
		}
	}
	return out
}

func TestHelpFitsTheTerminal(t *testing.T) {
	commands := []string{"", "lab new", "lab pack", "lab grade", "maelstrom test"}
	_, listed, _ := lightcone(t, "__complete", "")
	commands = append(commands, regexp.MustCompile(`(?m)^[a-z]+`).FindAllString(listed, -1)...)
	require.Contains(t, commands, "stress")
	for _, name := range commands {
		help := requireFits(t, "help "+name)
		for flag := range strings.FieldsSeq(commonFlags[name]) {
			require.Regexp(t, `(?s)Examples:.*Common flags:(\n [^\n]*)* --`+flag+` `, help)
		}
	}
	require.NotContains(t, outputOf(t, "sweep --help"), "The first interrupt")
	require.Contains(t, outputOf(t, "help sweep"), "The first interrupt")
}

func TestCommandsOfTheREADMEFitTheTerminal(t *testing.T) {
	long.Only(t, "runs the examples of the README")
	readme, err := os.ReadFile("../../README.md")
	require.NoError(t, err)
	inEmptyDir(t)
	commands := regexp.MustCompile("lightcone ((run|sweep|compare|stress) [^`\n]*)\n").FindAllSubmatch(readme, -1)
	require.NotEmpty(t, commands)
	for _, command := range commands {
		out := requireFits(t, string(command[1]))
		_, belowTitle, _ := strings.Cut(out, "\n") // the title only repeats the command
		require.LessOrEqual(t, lineCount(belowTitle), screenLines, out)
	}
}

func TestStressOfEachRealSystemFitsOneScreen(t *testing.T) {
	long.Only(t, "stresses six systems")
	inEmptyDir(t)
	t.Setenv("COLUMNS", "100")
	systems := describe.SystemNames(experiments.Catalog())
	require.GreaterOrEqual(t, len(systems), 6)
	const twoLayouts = "etcd --sites a=3 --sites a=1,b=1,c=1 --rtt 20ms --failures server=1h/90d,site=8h/5y"
	for _, system := range append(systems, twoLayouts) {
		out := outputOf(t, "stress "+system)
		require.LessOrEqual(t, lineCount(out), screenLines, out)
		for line := range strings.SplitSeq(out, "\n") {
			require.LessOrEqual(t, len([]rune(line)), 100, out)
		}
	}
}

func TestBlockDiagramAnswersInOneSentence(t *testing.T) {
	// It is down 0.001 + 0.999 x 0.01 x 0.01 of the time, which is 9.64 of 8,760 hours. db has 0.001 of that.
	out := requireFits(t, "availability series(parallel(web1=0.99,web2=0.99),db=0.999)")
	require.Contains(t, out, "\nAvailable 99.89 % of the time; down 9.64 h a year.\n")
	require.Regexp(t, `db +99.9 % +90.9 % +single point of failure`, out)
	require.NotContains(t, out, "Birnbaum")
}

func TestTraceStartsAtTheFirstFault(t *testing.T) {
	const command = "trace raft --crash leader --duration 6s"
	out := outputOf(t, command)
	require.Regexp(t, `(?s)crashes.*is candidate.*is leader.*--from.*--all`, out)
	require.NotRegexp(t, `sets a timer|durable|n0 starts`, out)
	require.LessOrEqual(t, lineCount(out), screenLines+6)
	require.Regexp(t, `(?s)n0 starts; .*sets a timer.*durable immediately`, outputOf(t, command+" --all"))
	require.Regexp(t, `(?s)n3 client.*n0 starts.*is durable, issued`, outputOf(t, command+" --to 1s --set disk.latency=1ms"))
}

func TestSetupNamesTheDelaysIfTheLossVaries(t *testing.T) {
	inEmptyDir(t)
	out := requireFits(t, "sweep raft --network wan --vary network.loss=1%,10% --seeds 2 --duration 10s --metric latency_p50")
	require.Contains(t, strings.ReplaceAll(out, "\n  ", " "), "; delays of 50ms..100ms in order; 10s; measured from 5s; timers scaled 5 times\n")
	require.Regexp(t, `\n  10% +[\d.]+ ms`, out)
}

func TestSweepWarnsOnlyAboutAPercentileThatItReports(t *testing.T) {
	long.Only(t, "draws the plots of several sweeps")
	inEmptyDir(t)
	const command = "sweep failover-timeout --vary params.timeout=1s --fresh"
	require.NotContains(t, outputOf(t, command), "percentile")
	require.Contains(t, outputOf(t, command+" --metric latency_p99"), "the 99th percentile includes opening sessions")
}

func TestReportOpensWithTheIntervalAndTheAgreement(t *testing.T) {
	long.Only(t, "runs a whole study")
	inEmptyDir(t)
	outputOf(t, "run series-parallel --out out")
	report, err := os.ReadFile("out/report.md")
	require.NoError(t, err)
	opening, _, hasSetup := strings.Cut(string(report), "## Setup")
	require.True(t, hasSetup)
	require.Regexp(t, `unavailability.*[\d.]+ \.\. [\d.]+.*0.0423, agrees`, opening)
}

func TestStressWarnsOfAMisspelledRowAndOfReplacedResults(t *testing.T) {
	inEmptyDir(t)
	stress := func(label string) string {
		require.NoError(t, os.WriteFile("rtt.csv", []byte("region,east,west\n"+label+",1,30\nwest,30,1\nnorth,9,9\n"), 0o644))
		return outputOf(t, "stress sites.yaml --seeds 2")
	}
	require.NoError(t, os.WriteFile("sites.yaml", []byte("{protocol: quorum, sites: {east: 1, west: 2}, network: {matrix: rtt.csv}}"), 0o644))
	require.NotRegexp(t, "matches no column|replaced", stress("east"))
	require.Regexp(t, `(?s)row "eats" of network.matrix matches no column, and east has no row.*\(replaced earlier results\)\n$`, stress("eats"))
}

func TestExplanationCallsClientsByTheirNames(t *testing.T) {
	inEmptyDir(t)
	const history = "client,operation,key,value\nP1,write,KEY,c0\nP2,read,KEY,c0\nP2,write,KEY,2\nP2,read,KEY,c0\n"
	for key, want := range map[string]string{"x": `P2 read x = "c0"`, "c0": `(?s)c1 read c0 = "c0".* c1 P2 `} {
		require.NoError(t, os.WriteFile("h.csv", []byte(strings.ReplaceAll(history, "KEY", key)), 0o644))
		_, out, _ := lightcone(t, "check", "h.csv", "--checks", "causal")
		require.Regexp(t, want, out)
	}
}

func TestErrorsNameKeysAndNoGoFields(t *testing.T) {
	for command, want := range map[string]string{
		"run raft --set params.heartbeat=1s --set params.election-min=1s": "$.params.heartbeat: got 1s, want more than 0 and less than params.election-min",
		"run quorum --set params.read=9":                                  "$.params.read: got 9, want 1 to params.replicas",
		"run primary-backup --nodes 1":                                    "--nodes 1: got 1, want at least 2",
		"run raft --network sync(delta=0)":                                "sync(delta=10ms)",
		"run rafft":                                                       "lightcone: scenario is",
	} {
		code, _, errs := lightcone(t, strings.Fields(command)...)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, want)
		require.Equal(t, 1, strings.Count(errs, "want"), errs)
	}
}

func TestAnswerIsAboutWhatMatters(t *testing.T) {
	long.Only(t, "two sweeps and a run of services")
	inEmptyDir(t)
	for command, want := range map[string]string{
		"compare raft primary-backup --crash leader --duration 4s --seeds 4": "the longest outage averages",
		"sweep raft --vary network.loss=0%,5% --duration 3s --seeds 3":       "\nLatency ",
		"run three-tier --set faults=null":                                   "bottleneck is",
	} {
		require.Contains(t, outputOf(t, command), want)
	}
}

func TestLeaseThatOutlastsTheLastFaultMeetsNoGoal(t *testing.T) {
	long.Only(t, "sweeps a store with a long lease")
	inEmptyDir(t)
	code, out, _ := lightcone(t, strings.Fields("sweep primary-backup --sites a=1,b=1,c=witness --rtt 2ms --set params.reads=local "+
		"--set params.lease=5s --seeds 5 --goal longest_outage<2s --crash b@2s+1s --crash c@10s --duration 12s")...)
	require.Equal(t, exitUndecided, code, out)
}

func TestSetupNamesTheRetriesIfTheTimeoutVaries(t *testing.T) {
	inEmptyDir(t)
	for timeouts, want := range map[string]string{
		"30ms,100ms": "; retries until a 1s deadline;",
		"30ms,2s":    "; retries until a deadline that varies;",
	} {
		require.Contains(t, outputOf(t, "sweep kv --seeds 2 --duration 2s --vary clients.timeout="+timeouts), want)
	}
}
