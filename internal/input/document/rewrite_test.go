package document

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRewritten(t *testing.T) {
	for _, c := range [][3]string{
		{"# why\na: 1  # one\nb: {c: 2}", "b.d=uniform(1ms, 2ms)", "# why\na: 1  # one\nb:\n  c: 2\n  d: \"uniform(1ms, 2ms)\"\n"},
		{"a: 1\nb: [x, y]\n", "b[0]=null", "a: 1\nb:\n  - y\n"},
		{"a: 1\nb: 2\n", "a=null", "b: 2\n"},
		{`{"a": "true", "my b": []}`, "c=5ms", "a: \"true\"\n\"my b\": []\nc: 5ms\n"},
	} {
		got, err := Rewritten("x.yaml", c[0], c[1:2])
		require.NoError(t, err)
		require.Equal(t, c[2], got)
	}
}
