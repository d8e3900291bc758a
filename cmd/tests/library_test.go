package tests

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

// TestLibraryPage follows the page in a module that requires etcd's Raft, from the empty adapter to its last feature.
func TestLibraryPage(t *testing.T) {
	tier.OnlyFull(t, "builds a module")
	t.Setenv("PATH", filepath.Dir(buildCommand(t))+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("TMPDIR", t.TempDir())
	host := t.TempDir()
	write(t, filepath.Join(host, "go.mod"), "module example.org/store\n\ngo 1.26\n\nrequire go.etcd.io/raft/v3 v3.7.0\n")
	create := documented(t, libraryPage, 0)
	hunt := documented(t, libraryPage, 1)

	sh(t, host, create)
	require.Contains(t, runWith(t, 1, host, "sh", "-ec", hunt), "fill in library_test.go")

	text, blocks := readme(t, libraryPage)
	adapter := find(t, blocks, "go", 0).text
	file := filepath.Join(host, "hunt", "library_test.go")
	write(t, file, adapter)
	report := runWith(t, 1, host, "sh", "-ec", hunt)
	for line := range strings.Lines(find(t, blocks, "text", 0).text) {
		for part := range strings.SplitSeq(line, "…") {
			require.Contains(t, report, strings.TrimSpace(part))
		}
	}

	fix := regexp.MustCompile("replace `(.+?)` with `(.+?)`").FindStringSubmatch(text)
	require.NotNil(t, fix)
	adapter = strings.Replace(adapter, fix[1], fix[2], 1)
	write(t, file, adapter)
	require.Contains(t, sh(t, filepath.Join(host, "hunt"), "lightcone new --library ."), "Updated")
	sh(t, host, hunt)

	// The pass recommends LastingFaults, and the example's page says what that needs.
	_, extensions := readme(t, "experiments/harnesses/etcd-library/README.md")
	code := func(i int) string { return find(t, extensions, "go", i).text + "\n" }
	adapter = regexp.MustCompile(`.*MaxSizePerMsg.*\n`).ReplaceAllLiteralString(adapter, code(0)+"CheckQuorum: true, PreVote: true,\n")
	adapter = strings.Replace(adapter, "n.raw.Advance", code(3)+"n.raw.Advance", 1)
	write(t, file, adapter+code(1)+code(2)+code(4))
	test := filepath.Join(host, "hunt", "hunt_test.go")
	source, err := os.ReadFile(test)
	require.NoError(t, err)
	write(t, test, strings.Replace(string(source), "simtest.TornWrites", "simtest.TornWrites | simtest.LastingFaults", 1))
	log := sh(t, filepath.Join(host, "hunt"), "go test -v")
	for _, want := range []string{"MsgReadIndexResp", "MsgTimeoutNow", "StateLeader", "MaxSizePerMsg (1024, 1)", "--coverpkg=go.etcd.io/raft/v3"} {
		require.Contains(t, log, want)
	}
	require.NotContains(t, log, "add to HuntOptions.Also")
}

// The complete example shows what a user writes, so its other files must be those that the command generates.
func TestLibraryExampleHasTheGeneratedFiles(t *testing.T) {
	generated, err := filepath.Glob("../internal/commands/scaffold/nested/_adapter/*.go")
	require.NoError(t, err)
	require.NotEmpty(t, generated)
	for _, file := range generated {
		name := filepath.Base(file)
		if name == "library_test.go" || name == "hunt_test.go" {
			continue
		}
		want, err := os.ReadFile(file)
		require.NoError(t, err)
		got, err := os.ReadFile(filepath.Join(repository, "experiments", "harnesses", "etcd-library", name))
		require.NoError(t, err)
		require.Equal(t, string(want), string(got), "copy %s to the example", name)
	}
}
