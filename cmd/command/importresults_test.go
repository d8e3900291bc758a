package command

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	servicestress "lightcone/internal/services/stress"
	"lightcone/internal/testkit/long"
)

// withTraces moves to an empty directory, and returns a function that runs a command line. That function returns the
// output with single spaces between its words. A word that starts with @ names a file in testdata/traces.
func withTraces(t *testing.T) func(line string) string {
	dir, err := filepath.Abs(filepath.Join("testdata", "traces"))
	require.NoError(t, err)
	inEmptyDir(t)
	return func(line string) string {
		t.Helper()
		args := strings.Fields(line)
		for i, arg := range args {
			if name, ok := strings.CutPrefix(arg, "@"); ok {
				args[i] = filepath.Join(dir, name)
			}
		}
		code, out, errs := lightcone(t, args...)
		require.Equal(t, exitPass, code, errs)
		return strings.Join(strings.Fields(out), " ")
	}
}

func importedText(t *testing.T) string {
	text, err := os.ReadFile("scenario.yaml")
	require.NoError(t, err)
	return string(text)
}

// percentBefore returns the percentage that precedes a word.
func percentBefore(t *testing.T, word, text string) float64 {
	t.Helper()
	match := regexp.MustCompile(`([\d.]+) % ` + word).FindStringSubmatch(text)
	require.NotNil(t, match, text)
	x, err := strconv.ParseFloat(match[1], 64)
	require.NoError(t, err)
	return x
}

const shortStress = " --load 2 --seeds 2 --for 5s"

func TestImportReadsIrregularTraces(t *testing.T) {
	long.Only(t, "six imports")
	run := withTraces(t)
	run("import @few-slow.json.gz --force")
	require.Regexp(t, `min=10ms, p50=10ms, p96=10ms, .*max=5s\)`, importedText(t))

	require.Contains(t, run("import @linked-root.jsonl.gz --force"), "3 services, 1 entry point")
	require.Contains(t, importedText(t), "rate: 10/s")

	require.Contains(t, run("import @two-databases.jsonl.gz --force"), "4 services")
	require.Regexp(t, `(?s)orders:.*- "\S+@orders-db.example".*users:.*- "\S+@users-db.example"`, importedText(t))

	run("import @grpc-not-found.jsonl.gz --force")
	require.NotContains(t, importedText(t), "errors:")

	out := run("import @rotated --force")
	require.Contains(t, out, "from 19 spans")
	require.Regexp(t, `skipped: 1 line: invalid JSON at .*traces.json:1 `, out)

	run("import @timed-out.jsonl.gz --force --timeout ads=100ms")
	require.InDelta(t, 100*4.0/20, percentBefore(t, "degraded", run("run --data-only")), 2)
}

func TestStressWarnsOfDependentCalls(t *testing.T) {
	long.Only(t, "stresses an imported system")
	run := withTraces(t)
	require.Contains(t, run("import @last-caller.jsonl.gz"), "store (100 % in the traces, 75 % in the scenario)")
	require.Contains(t, run("stress"+shortStress), "store (100 % of requests reach it in the traces")
}

func TestFlagsTurnConditionsIntoFacts(t *testing.T) {
	long.Only(t, "stresses an imported system twice")
	run := withTraces(t)
	run("import @healthy-only.jsonl.gz")
	const finding = "redis (if redis has one instance and web has no fallback for redis, 100 % fail)"
	out := run("stress --out out" + shortStress)
	require.Contains(t, out, "assumed, not observed: numbers of instances, health checks, fallbacks, retries")
	require.Contains(t, out, finding)
	require.NotContains(t, out, "Single points")
	require.NotContains(t, out, "saturates")
	for _, name := range []string{servicestress.ReportFile, "summary.json"} {
		text, err := os.ReadFile(filepath.Join("out", name))
		require.NoError(t, err)
		require.Contains(t, string(text), finding)
	}

	run("import @healthy-only.jsonl.gz --force --workers 8 --instances redis=1 --fallback no,web:ads=yes " +
		"--retries 0 --health-checks none,web=1s --timeout none --rate 10")
	out = run("stress" + shortStress)
	require.Contains(t, out, "Single points of failure, with one instance each: redis (100 % fail).")
	require.NotRegexp(t, `\(if |If |assum`, out)
}

func TestStressReadsAnEarlierImport(t *testing.T) {
	out := withTraces(t)("stress @imported-by-c2029b7b.yaml" + shortStress)
	require.Contains(t, out, "An earlier version imported this scenario")
	require.Contains(t, out, "How many workers do web, redis and ads have?")
	require.NotContains(t, out, "saturates")
}

func TestStressSeparatesTheBaseline(t *testing.T) {
	long.Only(t, "a rare operation needs long runs")
	var r servicestress.Results
	require.NoError(t, json.Unmarshal([]byte(withTraces(t)("stress @rare-entry.yaml --load 1.1 --seeds 2 --for 40s --json")), &r))
	require.Contains(t, r.Findings[0], "payment (an extra ")
	// One operation in a thousand calls payment.
	require.InDelta(t, 0.1, percentBefore(t, "fail", r.Findings[0]), 100*3*math.Sqrt(0.001/r.Baseline.Operations))
}

func TestRunPrintsNoHeadroomThatFollowsFromGuessedWorkers(t *testing.T) {
	run := withTraces(t)
	const (
		figures = `Headroom is|bottleneck is|headroom \d`
		verbose = "run --verbose --set duration=10s --set clients.workload.rate=200/s"
	)
	run("import @healthy-only.jsonl.gz")
	out := run(verbose)
	require.NotRegexp(t, figures, out)
	require.Regexp(t, `marked as assumed are right: .*fallbacks.*import --workers`, out)

	long.Only(t, "two more runs under load")
	require.Contains(t, run(verbose+" --set services.ads.workers=1"), "bottleneck is ads")

	run("import @healthy-only.jsonl.gz --force --workers 8")
	out = run(verbose)
	require.Regexp(t, figures, out)
	require.Contains(t, out, "marked as assumed are right")
	require.NotContains(t, out, "import --workers")
}
