package cmd_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestLibraryPage follows the page in a module that requires etcd's Raft, from the empty adapter to the fix.
func TestLibraryPage(t *testing.T) {
	if !*modules {
		t.Skip("a longer check: -modules")
	}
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
	write(t, file, strings.Replace(adapter, fix[1], fix[2], 1))
	require.Contains(t, sh(t, filepath.Join(host, "hunt"), "lightcone new --library ."), "Updated")
	sh(t, host, hunt)
}
