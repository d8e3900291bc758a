package labtest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

// AcceptsDesigns checks that the solution and each answer in testdata/correct earn full marks, in several ranges of seeds.
// complete turns the text of such a file into a hand-in.
func (m Module) AcceptsDesigns(t *testing.T, complete func(text string) string) {
	accepts := func(t *testing.T, answer string) {
		for _, loss := range m.losses(t, answer, tier.Size(0, 1, 10)) {
			require.Empty(t, loss)
		}
		if tier.IsFull() { // the READMEs advise this before a hand-in
			require.Empty(t, m.firstLoss(t, "", "-sim.runs=1000"))
		}
	}
	t.Run("solution", func(t *testing.T) { accepts(t, Read(t, m.lab.File)) })
	eachAnswer(t, "testdata/correct", func(t *testing.T, text string) { accepts(t, complete(text)) })
}

// RejectsMistakes checks that each answer in testdata/wrong loses points, in several ranges of seeds. Such a file has only
// the declarations that differ from the solution. A model wrote most of them, without seeing the tests.
func (m Module) RejectsMistakes(t *testing.T) {
	eachAnswer(t, "testdata/wrong", func(t *testing.T, text string) {
		answer := Overlay(t, Read(t, m.lab.File), text)
		for i, loss := range m.losses(t, answer, tier.Size(0, 1, 5)) {
			require.Regexp(t, "failed: (violation of |liveness of |check[:;])", loss, "range %d", i)
			require.NotContains(t, loss, "panic", "the answer is broken, not just wrong")
			t.Log(loss)
		}
	})
}

func eachAnswer(t *testing.T, folder string, test func(t *testing.T, text string)) {
	files, err := filepath.Glob(folder + "/*.go.txt")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".go.txt"), func(t *testing.T) { test(t, Read(t, file)) })
	}
}

// losses returns the first failure of an answer in each of some ranges of seeds, or "" where it passes.
func (m Module) losses(t *testing.T, answer string, ranges int) (all []string) {
	m.Write(t, m.lab.File, answer)
	m.Shell(t, 0, "go test -c -o lab.test")
	for i := range ranges {
		all = append(all, m.firstLoss(t, "", fmt.Sprint("-sim.range=", i)))
	}
	return all
}
