package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

const clamp = `package clamp

func Clamp(x int, isLimited bool) int {
	if isLimited && x > 9 {
		x = 9
	}
	return x
}
`

// The only test of behavior leaves out the case without a limit, and the golden test must not make up for that.
const clampTest = `package clamp

import "testing"

func TestLimit(t *testing.T) {
	if Clamp(3, true) != 3 || Clamp(12, true) != 9 {
		t.Fail()
	}
}

func TestGolden(t *testing.T) {
	if Clamp(12, false) != 12 {
		t.Fail()
	}
}
`

func TestSurvivorsAreTheHoleAndTheHarmlessMutant(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"go.mod": "module clamp\n\ngo 1.26\n", "clamp.go": clamp, "clamp_test.go": clampTest} {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
	}
	module := target{dir: ".", safety: regexp.MustCompile("clamp")}
	_, all, err := module.draw(1, 100)
	require.NoError(t, err)
	require.Len(t, all, 6, "two of the condition, two of its operands, one of the comparison and one of the assignment")

	long.Only(t, "it builds a program")
	var out strings.Builder
	require.NoError(t, measure(&out, module, 1, 100))
	require.Equal(t, "clamp.go:4: assume true: isLimited\nclamp.go:4: use >= in x > 9\n.: 4 of 6 mutants killed\n", out.String())
}
