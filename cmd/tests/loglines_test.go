//go:build linux

package tests

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// addLogLines makes the server of the project log-lines log in every way of the standard library.
func addLogLines(p *project) {
	const calls = `println("added")
		fmt.Println("added", map[int]int{1: 2, 3: 4})
		fmt.Fprintf(os.Stderr, "added %p\n", &[]string{"new"})
		os.Stderr.WriteString("added\n")
		log.Printf("added %v", map[int]int{1: 2, 3: 4})
		slog.Info("added", "pointer", new(int))
		slog.New(slog.NewJSONHandler(os.Stdout, nil)).Info("added", "value", struct{ M map[string]int }{map[string]int{"a": 1}})`
	p.replace("db/main.go", "// IMPORTS", `"log"; "log/slog"`)
	p.write("db/main.go", strings.ReplaceAll(p.read("db/main.go"), "// LOG", calls))
}

func TestLogLinesDoNotChangeARun(t *testing.T) {
	p := newProject(t, "log-lines")
	p.write("armed.yaml", p.read("scenario.yaml")+`faults:
  - {kind: failpoint, action: crash, node: db, at: 100ms, for: 400ms}
  - {kind: failpoint, action: delay, node: db, at: 600ms, for: 400ms}
  - {kind: failpoint, action: error, node: db, at: 1100ms, for: 300ms}
`)
	digests := func(scheduler string) string {
		const sweep = "lightcone sweep armed.yaml --fresh --seeds 24 --out swept --set scheduler=%s >/dev/null 2>&1"
		return p.run(0, fmt.Sprintf(sweep, scheduler)+"; grep -Eo '\\b[0-9a-f]{16}\\b' swept/runs.csv")
	}
	byDefault := digests("default")
	varied := digests("varied")
	of04 := digests("v0.4")
	p.run(1, "lightcone hunt scenario.yaml --set scheduler=varied --set programs.db.env.CHECK=yes --out found")
	require.Regexp(t, `"choices": \[\s*\[`, p.read("found/repro.json"))

	addLogLines(p)
	require.Equal(t, byDefault, digests("default"))
	require.Equal(t, varied, digests("varied"))
	require.NotEqual(t, of04, digests("v0.4"), "the control")
	require.Contains(t, p.run(1, "lightcone replay -v found/repro.json"), "the digest matches")
}
