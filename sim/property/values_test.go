package property

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestContrastKeepsWholeFields(t *testing.T) {
	type command struct{ Client, Kind, Key, Value, Expected, Session, Deadline string }
	a := command{"the-first-client", "compare-and-swap", "k1", "c4.1", "the-old-value", "the-first-session", "never"}
	b := a
	b.Value = "c5.1"
	got, _ := contrast(a, b)
	require.Equal(t, "…Kind:compare-and-swap Key:k1 Value:c4.1 Expected:the-old-value Session:the-first-session…", got)
}

func TestContrastCutsAVeryLongWord(t *testing.T) {
	padding := strings.Repeat("z", 100)
	got, _ := contrast(padding+"a"+padding, padding+"b"+padding)
	require.Equal(t, "…"+padding[:margin]+"a"+padding[:margin-1]+"…", got)
}
