package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIdentityHasNoValuesOrLineNumbers(t *testing.T) {
	for message, want := range map[string]string{
		"shop_test.go:25: the stock is -1, want 0":                                          "shop_test.go: the stock is N, want N",
		`log_test.go:7: key "a\"b" has [x [y z]]`:                                           "log_test.go: key _ has _",
		"a_test.go:9: \n  \tError Trace:\t/src/a_test.go:9\n  \tError:  \tShould be true\n": "a_test.go: Should be true",
	} {
		require.Equal(t, want, messageIdentity(message))
	}
}

func TestIdentityOfARaceDoesNotDependOnTheOrder(t *testing.T) {
	const read = "Read at 0x00c0 by goroutine 8:\n  shop.count()\n      /src/shop.go:4 +0x1\n\n"
	const write = "Previous write at 0x00c0 by main goroutine:\n  shop.buy()\n      /src/shop.go:9 +0x2\n\n"
	require.Equal(t, "data race in shop.buy and shop.count", raceIdentity(read+write))
	require.Equal(t, raceIdentity(read+write), raceIdentity(write+read))
}
