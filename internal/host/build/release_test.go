package build

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAReleaseKeepsItsForksButNotItsFolders(t *testing.T) {
	flags, err := forkFlags([]byte(`{"Replace": [
		{"Old": {"Path": "example.org/a"}, "New": {"Path": "example.org/fork", "Version": "v1.2.0"}},
		{"Old": {"Path": "example.org/b"}, "New": {"Path": "../b"}},
		{"Old": {"Path": "example.org/c", "Version": "v1.0.0"}, "New": {"Path": "example.org/c", "Version": "v1.0.1"}}
	]}`))
	require.NoError(t, err)
	require.Equal(t, []string{
		"-replace=example.org/a=example.org/fork@v1.2.0",
		"-replace=example.org/c@v1.0.0=example.org/c@v1.0.1",
	}, flags)
}
