package document

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSameSettingsIgnoresOnlyWording(t *testing.T) {
	const released = "# Old words.\nabout: Old?\nprotocol: kv\nnodes: 3\nmeasure: [operations]\n"
	for source, same := range map[string]bool{
		"about: New?\nprotocol: kv # new words\nnodes: 3\nmetrics: [operations]\n": true,
		"about: Old?\nprotocol: kv\nnodes: 5\nmeasure: [operations]\n":             false,
		"about: Old?\nprotocol: kv\nnodes: 3\n":                                    false,
		"protocol: [":                                                              false,
		"":                                                                         false,
	} {
		require.Equal(t, same, SameSettings([]byte(released), []byte(source)), source)
	}
}
