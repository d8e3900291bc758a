package document

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTabsInsideValuesAreKept(t *testing.T) {
	for text, want := range map[string]string{
		"k: a\tb c\n":             "a\tb c",
		"k:\ta\t\tb\t# note\tx\n": "a\t\tb",
		"{k: a\tb, l: c}":         "a\tb",
		"k: 1\t2\n":               "1\t2",
		"k: ab\n  a\tb\n":         "ab a\tb",
		"k: 'a\tb'\n":             "a\tb",
		"k: \"a\tb\"\n":           "a\tb",
		"k: |\n  a\tb\n":          "a\tb\n",
	} {
		v, problems := Parse("s.yaml", []byte(text))
		require.Empty(t, problems, "%q", text)
		require.Equal(t, want, v.Get("k").Raw, "%q", text)
		require.Equal(t, Text, v.Get("k").Shape, "%q", text)
	}
}

func TestTabsAroundANumberAreIgnored(t *testing.T) {
	v, problems := Parse("s.yaml", []byte("k:\t12\t\nl: 1\n"))
	require.Empty(t, problems)
	require.Equal(t, Number, v.Get("k").Shape)
}
