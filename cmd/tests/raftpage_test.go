package tests

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/simtest/long"
)

// failingExample saves one of the page's Go blocks in a module of its own, and checks that it fails as a text block shows.
func failingExample(t *testing.T, pkg string, goBlock, textBlock int) (dir string, file block, blocks []block) {
	t.Helper()
	long.Only(t, "builds a module")
	const page = "docs/protocols.md"
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("LIGHTCONE_RANGE", "") // the page shows the default seeds
	text, blocks := readme(t, page)
	dir = t.TempDir()
	run(t, dir, "go", "mod", "init", "example.org/mine")
	run(t, dir, "go", "work", "init", ".", absolute(t, repository))
	file = find(t, blocks, "go", goBlock)
	saveFile(t, dir, file)

	summary := summaryIn(t, runWith(t, 1, dir, "go", "test", pkg))
	if shown := find(t, blocks, "text", textBlock); *update {
		rewrite(t, page, text, shown, summary)
	} else {
		require.Equal(t, shown.text, summary, "run make figures")
	}
	return dir, file, blocks
}

// TestDocumentedLockService runs the page's lock service in a module of its own, first with its bug and then with its fix.
func TestDocumentedLockService(t *testing.T) {
	dir, file, blocks := failingExample(t, "./lock", 5, 0)

	// The fixed service also gets the property of the section on several groups.
	text, _ := readme(t, protocols)
	require.Contains(t, text, "Move `l.State.Token++` before `if l.Leader() {`")
	file.text = strings.Replace(file.text, "if l.Leader() {\n\t\t\tl.State.Token++", "l.State.Token++\n\t\tif l.Leader() {", 1)
	file.text = strings.Replace(file.text, "tokensDiffer}}", "tokensDiffer}, "+strings.TrimSpace(find(t, blocks, "go", 6).text)+"}", 1)
	file.text = strings.Replace(file.text, `"lightcone/sim"`, `"lightcone/sim"; "lightcone/sim/property"`, 1)
	saveFile(t, dir, file)
	run(t, dir, "go", "test", "./lock")
}

// TestDocumentedTransactions runs the page's example of txn.Isolated, first with its bug and then with its fix.
func TestDocumentedTransactions(t *testing.T) {
	dir, file, _ := failingExample(t, "./store", 7, 1)

	file.text = strings.Replace(file.text, "true { // should be: m.Old == s.V", "m.Old == s.V {", 1)
	saveFile(t, dir, file)
	run(t, dir, "go", "test", "./store")
}
