package command

import (
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/services"
	"lightcone/internal/testkit/long"
)

// writeZipkin writes traces in which web calls each of the named services in turn, at an endpoint of the same name or
// at another.
func writeZipkin(t *testing.T, file string, traces int, callees ...string) {
	t.Helper()
	var list []map[string]any
	for i := range traces {
		span := func(id, parent int, service, name string, from, duration int) {
			list = append(list, map[string]any{
				"traceId": fmt.Sprint(i + 1), "id": fmt.Sprint(id), "parentId": fmt.Sprint(parent), "kind": "SERVER", "name": name,
				"timestamp": 1e9 + 1e5*i + from, "duration": duration, "localEndpoint": map[string]string{"serviceName": service},
			})
		}
		span(1, 0, "web", callees[i%len(callees)], 0, 1000*len(callees)+2000)
		for j, name := range callees {
			span(j+2, 1, name, []string{name, "get"}[i%2], 1000*j, 1000)
		}
	}
	data, err := json.Marshal(list)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, data, 0o644))
}

func TestImport(t *testing.T) {
	inEmptyDir(t)
	writeZipkin(t, "traces.json", 100, "db")
	code, out, stderr := lightcone(t, "import", "traces.json", "--workers", "8,db=4", "--sampling", "50%", "--timeout", "1s")
	require.Equal(t, exitPass, code, stderr)
	require.Contains(t, out, "scenario.yaml  2 services, 1 entry point, from 200 spans in 100 traces (Zipkin)\nThe scenario reproduces the measured latencies within 10 %.")
	require.Regexp(t, `web +measured +100 +0 % +3ms +3ms +-\n`, out)
	first, err := os.ReadFile("scenario.yaml")
	require.NoError(t, err)
	require.Regexp(t, `(?s)web:.*workers: 8\n.*db:.*workers: 4\n.*timeout: 1s.*rate: 20/s`, string(first))

	code, _, stderr = lightcone(t, "import", "traces.json")
	require.Equal(t, exitUsage, code)
	require.Contains(t, stderr, "scenario.yaml exists")
	_, _, stderr = lightcone(t, "import", "traces.json", "--out", "traces.json", "--force")
	require.Contains(t, stderr, "--out is the input")
	_, _, stderr = lightcone(t, "import", "small.yaml", "--force")
	require.Contains(t, stderr, "small.yaml: the file is not JSON")
	kept, _ := os.ReadFile("scenario.yaml")
	require.Equal(t, first, kept)

	_, out, stderr = lightcone(t, "import", "traces.json", "--workers", "8", "--workers", "db=4", "--sampling", "0.5", "--timeout", "1s", "--out", "-", "--json")
	require.Equal(t, string(first), out)
	var report struct {
		Agreement string
		Entries   []struct{ Measured map[string]any }
	}
	require.NoError(t, json.Unmarshal([]byte(stderr), &report))
	require.Equal(t, "close", report.Agreement)
	require.Equal(t, map[string]any{"requests": 100.0, "failed": 0.0, "p50_ms": 3.0, "p95_ms": 3.0, "p99_ms": nil}, report.Entries[0].Measured)
}

func TestImportReportsAllBadFlags(t *testing.T) {
	inEmptyDir(t)
	code, _, stderr := lightcone(t, "import", "x", "--workers", "db=0", "--instances", "=3", "--timeout", "5", "--sampling", "10", "--rate", "fast", "--endpoints", "0",
		"--fallback", "ads", "--retries", "db=-1", "--health-checks", "5")
	require.Equal(t, exitUsage, code)
	for _, flag := range []string{"workers", "instances", "timeout", "sampling", "rate", "endpoints", "fallback", "retries", "health-checks"} {
		require.Contains(t, stderr, "--"+flag+" is ")
	}
}

func TestImportedNamesStayText(t *testing.T) {
	inEmptyDir(t)
	longName := strings.Repeat("x", 70)
	same := []string{"<script>alert(1)</script>", "=cmd|' /C calc'!A0", "@SUM(A1)", "a: b # c", `"q" \n`, "{a, [b]}", "*x", "<<", "null", "1e3", "- a", "clients", "${x}", "日本語", "a b"}
	writeZipkin(t, "traces.json", 40, append([]string{longName + "1", longName + "2", "a\nb", "\x1b[31m\u202ered"}, same...)...)
	code, out, stderr := lightcone(t, "import", "traces.json", "--verbose")
	require.Equal(t, exitPass, code, stderr)
	require.NotContains(t, out, "\x1b")
	s, _, err := experiments.Catalog().Open("scenario.yaml")
	require.NoError(t, err)
	var names []string
	for _, service := range services.SystemOf(s).Services {
		names = append(names, service.Name)
	}
	require.Equal(t, append([]string{"web", longName[:57] + "...", longName[:55] + "...-2", "a b-2", "[31m red"}, same...), names)

	code, _, stderr = lightcone(t, "run", "--set", long.Size("duration=4s", "duration=20s"), "--set", "services.web.workers=1", "--out", "out")
	require.Equal(t, exitPass, code, stderr)
	files, _ := filepath.Glob("out/*")
	named := map[string]bool{}
	for _, file := range files {
		data, err := os.ReadFile(file)
		require.NoError(t, err)
		kind, text := filepath.Ext(file), string(data)
		named[kind] = named[kind] || strings.Contains(text, "alert(1)")
		switch kind {
		case ".html":
			require.NotContains(t, text, "<script>alert", file)
		case ".svg":
			require.NotContains(t, text, "<script", file)
			for d := xml.NewDecoder(strings.NewReader(text)); err == nil; {
				_, err = d.Token()
			}
			require.ErrorIs(t, err, io.EOF, file)
		case ".csv":
			rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
			require.NoError(t, err, file)
			for _, row := range rows {
				for _, cell := range row {
					require.NotRegexp(t, `^([=@]|- a)`, cell, file)
				}
			}
		}
	}
	require.True(t, named[".html"] && named[".svg"] && named[".csv"], "%v", named)
}

func TestRunWritesSpans(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("s.yaml", []byte(`
services: {web: {time: 2ms, calls: [db]}, db: {time: 1ms}}
clients: {workload: {operations: 50}}
duration: 10s
`), 0o644))
	_, plain, _ := lightcone(t, "run", "s.yaml")
	code, out, stderr := lightcone(t, "run", "s.yaml", "--spans", "new/spans.jsonl")
	require.Equal(t, exitPass, code, stderr)
	require.Equal(t, plain+"spans: new/spans.jsonl  (200 spans)\n", out, "two calls of two spans in each operation, and the same digest")
	_, out, _ = lightcone(t, "import", "new")
	require.Contains(t, out, "2 services, 1 entry point, from 200 spans in 50 traces (OTLP)")

	_, _, stderr = lightcone(t, "run", "small.yaml", "--spans", "x.jsonl")
	require.Contains(t, stderr, "want a scenario with a services section")
	_, _, stderr = lightcone(t, "run", "s.yaml", "--out", "o", "--spans", "o/x.jsonl")
	require.Contains(t, stderr, "want a file elsewhere")
	require.NoFileExists(t, "x.jsonl")
}
