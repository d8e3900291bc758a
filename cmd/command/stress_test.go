package command

import (
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	servicestress "lightcone/internal/services/stress"
)

const oddService = `=1+1 <b>&'" $(x)`

const stressed = `
services:
  web: {instances: 2, workers: 4, calls: [{to: "=1+1 <b>&'\" $(x)", probability: 0.5}]}
  "=1+1 <b>&'\" $(x)": {time: exponential(mean=10ms)}
clients: {workload: {loop: open, rate: 50/s}}
duration: 1m
`

func TestStress(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("shop.yaml", []byte(stressed), 0o644))
	args := []string{"stress", "shop.yaml", "--seeds", "5..7", "--for", "1s", "--load", "5", "--set", "services.web.workers=8", "--out", "my out"}
	read := func(name string) string {
		data, err := os.ReadFile(filepath.Join("my out", name))
		require.NoError(t, err)
		return string(data)
	}
	code, out, errs := lightcone(t, append(args, "--workers", "1")...)
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "shop  7 cases x 3 seeds = 21 runs\n")
	require.Contains(t, out, "\nSingle points of failure, with one instance each: "+oddService)
	manifest := read("manifest.json")
	_, out, errs = lightcone(t, append(args, "--workers", "3", "--json")...)
	require.Empty(t, errs)
	require.Equal(t, manifest, read("manifest.json"), "the files do not depend on the number of workers")
	left, _ := filepath.Glob("my out*")
	require.Len(t, left, 1, "the journal is removed")

	require.Contains(t, read("baseline.yaml"), "workers: 8")
	require.NotContains(t, read("report.html"), "<b>")
	require.NotContains(t, read("stress.svg"), "<b>")
	require.NoError(t, xml.Unmarshal([]byte(read("stress.svg")), new(struct{})))
	lines, err := csv.NewReader(strings.NewReader(read("stress.csv"))).ReadAll()
	require.NoError(t, err)
	require.Len(t, lines, 1+7)
	require.Contains(t, read("stress.csv"), `"'=1+1`)

	var r servicestress.Results
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	require.Contains(t, r.Files, filepath.Join("my out", "stress.png"))
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("splitting the printed commands needs a shell")
	}
	for _, row := range r.Rows() {
		words, err := exec.Command("sh", "-c", `printf '%s\n' `+row.Command).Output()
		require.NoError(t, err)
		_, out, errs := lightcone(t, append(strings.Split(strings.TrimSpace(string(words)), "\n")[1:], "--data-only")...)
		require.Contains(t, out, row.Digest, "%s: %s", row.Command, errs)
	}
}

func TestStressReportsAViolation(t *testing.T) {
	inEmptyDir(t)
	const lossy = `
services: {queue: {messages: {visibility: 1s}, calls: [worker]}, worker: {workers: 9, time: 50ms}}
params: {bug: ack-before-disk}
disk: {latency: 200ms}
clients: {workload: {loop: open, rate: 50/s}}
duration: 1m`
	require.NoError(t, os.WriteFile("lossy.yaml", []byte(lossy), 0o644))
	code, out, errs := lightcone(t, "stress", "lossy.yaml", "--seeds", "2", "--for", "2s", "--load", "2")
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, `Checks failed: queue dead violates "no acknowledged message is lost"`)
}

func TestStressRefuses(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("shop.yaml", []byte(stressed), 0o644))
	for args, wants := range map[string][]string{
		"pingpong":                               {"pingpong serves no clients, want a store"},
		"shop.yaml --set clients=null":           {"clients"},
		"shop.yaml --set services.web.errors=1":  {"no operation of shop succeeded"},
		"shop.yaml --seeds 1 --slow 1 --slo 0s":  {`--seeds is "1"`, `--slow is "1"`, "--slo is 0s"},
		"shop.yaml --load 2,NaN --for 99999h":    {`--load is "NaN"`, "--for is"},
		"shop.yaml --seeds 9..3 --workers -1":    {"--seeds is", "--workers is -1"},
		"shop.yaml --seeds 1e9 --slow 1e300":     {"2 to 10000 seeds", "at most 10000"},
		"shop.yaml --set services.wbe.workers=x": {"services.wbe"},
	} {
		code, out, errs := lightcone(t, append([]string{"stress"}, strings.Fields(args)...)...)
		require.Equal(t, exitUsage, code, args)
		require.Empty(t, out)
		for _, want := range wants {
			require.Contains(t, errs, want)
		}
		require.NoDirExists(t, "out")
	}
}
