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
