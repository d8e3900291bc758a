package quote

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestShellQuotesAllButPlainArguments(t *testing.T) {
	for argument, want := range map[string]string{
		"out/a.yaml": "out/a.yaml",
		"":           "''",
		"a b":        "'a b'",
		"a$b":        "'a$b'",
		"it's":       `'it'\''s'`,
	} {
		require.Equal(t, want, ShellUnlessPlain(argument, "./"))
	}
}
