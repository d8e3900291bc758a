package gotest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChangedTestsAreFoundByTheirTokens(t *testing.T) {
	const before = `package x
var cases = []int{1}
func helper() { _ = cases }
func TestTable(t *T) { helper() }
func TestPlain(t *T) { wait(2, 3) }
type suite struct{}
func (s *suite) TestMethod() { wait(4) }
func TestSuite(t *T) { run(new(suite)) }
`
	tests := []string{"TestTable", "TestPlain", "TestNew", "TestSuite", "TestSuite/TestMethod"}
	for name, c := range map[string]struct{ old, new, affected, edited string }{
		"layout":            {"2, 3", "2, // two\n3,\n", "", ""},
		"body":              {"2, 3", "2, 5", "TestPlain", "TestPlain"},
		"new test":          {"type", "func TestNew(t *T) {}\ntype", "TestNew", "TestNew"},
		"data of a helper":  {"{1}", "{1, 2}", "TestTable", ""},
		"method of a suite": {"4", "5", "TestSuite", "TestSuite/TestMethod"},
	} {
		got := compareTests([]string{before}, []string{strings.Replace(before, c.old, c.new, 1)})
		isAffected := func(test string) bool { return got.affected[test] }
		require.Equal(t, c.affected, strings.Join(filter(tests, isAffected), " "), name)
		require.Equal(t, c.edited, strings.Join(filter(tests, got.edits), " "), name)
	}
}

func TestFilesThatAffectAPackage(t *testing.T) {
	c := &change{root: "/repo"}
	parts := []dependency{{Dir: "/repo/api"}, {Dir: "/repo/db", EmbedFiles: []string{"help/usage.md"}}}
	for file, want := range map[string]bool{
		"api/api_test.go":          true,
		"api/testdata/in.go":       true,
		"testdata/shared.json":     true,
		"db/db.go":                 true,
		"db/help/usage.md":         true,
		"go.mod":                   true,
		"fixtures/users.csv":       true,
		"db/db_test.go":            false,
		"cli/main.go":              false,
		"cli/testdata/in.json":     false,
		"README.md":                false,
		".github/workflows/ci.yml": false,
	} {
		require.Equal(t, want, c.affects("/repo/"+file, "/repo/api", parts), file)
	}
}
