package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGinkgoFailureHasItsSpecAndMessage(t *testing.T) {
	for version, report := range map[string]string{
		"1": "\x1b[91m\x1b[1m• Failure [0.010 seconds]\x1b[0m\nCart\n/src/cart_test.go:5\n  is empty [It]\n  /src/cart_test.go:6\n\n" +
			"  Expected 1\n  to be 0\n\n  /src/cart_test.go:7\n\nSummarizing 1 Failure:\n\n[Fail] Cart [It] is empty \n/src/cart_test.go:7\n",
		"2": "• [FAILED] [0.010 seconds]\nCart [It] is empty\n/src/cart_test.go:6\n\n  Timeline >>\n  [FAILED] in [It]\n  << Timeline\n\n" +
			"  \x1b[38;5;9m[FAILED] Expected 1\n  to be 0\x1b[0m\n  In [It] at: /src/cart_test.go:7\n\n" +
			"Summarizing 1 Failure:\n  [FAIL] Cart [It] is empty\n  /src/cart_test.go:7\n",
	} {
		l := parseLog("\x16=== RUN   TestShop\n" + report + "\x16=== FAIL  TestShop\n")
		entry := (&execution{log: l}).failingEntries(l.tests["TestShop"])[0]
		require.Equal(t, "cart_test.go:7: Cart is empty\n    Expected 1\n    to be 0", entry.message, version)
		require.Equal(t, "cart_test.go:7", entry.place, version)
		require.NotContains(t, l.text(), "\x1b", version)
	}
}
