package tests

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// exampleModule returns a new module that can import lightcone.
func exampleModule(t *testing.T) (dir string) {
	t.Helper()
	long.Only(t, "builds a module")
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("LIGHTCONE_RANGE", "") // the page shows the default seeds
	dir = t.TempDir()
	run(t, dir, "go", "mod", "init", "example.org/mine")
	run(t, dir, "go", "work", "init", ".", absolute(t, repository))
	return dir
}

// failingExample saves a page's first Go block in a module of its own, and checks that it fails as the first text block shows.
func failingExample(t *testing.T, page, pkg string) (dir string, file block, blocks []block) {
	t.Helper()
	dir = exampleModule(t)
	text, blocks := readme(t, page)
	file = find(t, blocks, "go", 0)
	saveFile(t, dir, file)

	summary := summaryIn(t, runWith(t, 1, dir, "go", "test", pkg))
	if shown := find(t, blocks, "text", 0); *update {
		rewrite(t, page, text, shown, summary)
	} else {
		require.Equal(t, shown.text, summary, "run make figures")
	}
	return dir, file, blocks
}

// replaceOnce replaces a piece of an example, which must occur exactly once.
func replaceOnce(t *testing.T, file block, old, replacement string) block {
	t.Helper()
	require.Equal(t, 1, strings.Count(file.text, old), old)
	file.text = strings.Replace(file.text, old, replacement, 1)
	return file
}

// fixedLock returns the page's lock service with the fix that the page gives. Below the full tier, its hunt is shorter.
func fixedLock(t *testing.T, file block) block {
	t.Helper()
	text, _ := readme(t, raftPage)
	require.Contains(t, text, "Move `l.State.Token++` before `if l.Leader() {`")
	file = replaceOnce(t, file, "if l.Leader() {\n\t\t\tl.State.Token++", "l.State.Token++\n\t\tif l.Leader() {")
	const defaultBudget = 0
	events := tier.Size(2_000_000, 2_000_000, defaultBudget)
	return replaceOnce(t, file, "HuntOptions{}", fmt.Sprintf("HuntOptions{Events: %d}", events))
}

// TestDocumentedLockService runs the page's lock service in a module of its own, first with its bug and then with its fix.
func TestDocumentedLockService(t *testing.T) {
	dir, file, blocks := failingExample(t, raftPage, "./lock")

	// The fixed service also gets the property of the section on several groups.
	file = fixedLock(t, file)
	file = replaceOnce(t, file, "tokensDiffer},", "tokensDiffer}, "+strings.TrimSpace(find(t, blocks, "go", 1).text)+",")
	file = replaceOnce(t, file, `"lightcone/sim"`, `"lightcone/sim"; "lightcone/sim/property"`)
	saveFile(t, dir, file)
	run(t, dir, "go", "test", "./lock")
}

// Readers copy the lock service with its properties, so those must catch a mistake in any of its rules.
func TestDocumentedLockServiceCatchesMistakes(t *testing.T) {
	dir := exampleModule(t)
	_, blocks := readme(t, raftPage)
	fixed := fixedLock(t, find(t, blocks, "go", 0))
	for _, mistake := range []struct{ name, old, replacement, want string }{
		{"no new token", "l.State.Token++", "", `"tokens differ" violated`},
		{"no response", "env.Send(c.Client, Granted{c, l.State.Token})", "", `"both are served" violated`},
		{"no proposal", "l.Propose(env, m)", "", `"both are served" violated`},
		{"never released", "l.State.Held = false", "", `"both are served" violated`},
		{"granted while held", "if l.State.Held {\n\t\t\treturn\n\t\t}", "", `"one holder" violated`},
		{"never held", "l.State.Held = true", "", `"one holder" violated`},
		{"old expiry releases", "c.Token >= l.State.Token", "true", `"one holder" violated`},
		{"snapshot ignored", "json.Unmarshal(data, &l.State)", "", "Restore"},
	} {
		t.Run(mistake.name, func(t *testing.T) {
			saveFile(t, dir, replaceOnce(t, fixed, mistake.old, mistake.replacement))
			require.Contains(t, runWith(t, 1, dir, "go", "test", "./lock"), mistake.want)
		})
	}
}

// TestDocumentedTransactions runs the page's example of txn.Isolated, first with its bug and then with its fix.
func TestDocumentedTransactions(t *testing.T) {
	dir, file, _ := failingExample(t, "docs/howto/test-transactions.md", "./store")

	saveFile(t, dir, replaceOnce(t, file, "true { // should be: m.Old == s.V", "m.Old == s.V {"))
	run(t, dir, "go", "test", "./store")
}
