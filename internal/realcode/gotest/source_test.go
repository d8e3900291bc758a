package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFailureBeforeAJumpEndsTheChecksInEveryKindOfBranch(t *testing.T) {
	for name, c := range map[string]struct{ before, after string }{
		"if":     {"if a {", "}"},
		"else":   {"if a { b() } else {", "}"},
		"switch": {"switch { case a:", "default: return }"},
		"select": {"select { case <-a:", "default: return }"},
	} {
		goesOn := func(next string) bool {
			source := "package x\nfunc TestA(t *testing.T) {\n" + c.before + "\nt.Error(1)\n" + next + "\n" + c.after + "\n}"
			return statementsOf([]byte(source))[4].goesOn
		}
		require.True(t, goesOn("b()"), name)
		require.False(t, goesOn("return"), name)
		require.False(t, goesOn("t.FailNow()"), name)
	}
}
