package cmd_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestGradingCommandForAClass follows docs/grading.md outside the checkout, with two hand-ins named as Canvas names them.
func TestGradingCommandForAClass(t *testing.T) {
	if !*modules {
		t.Skip("a longer check: -modules")
	}
	if exec.Command("/usr/bin/python3", "-c", "import matplotlib, pandas").Run() != nil {
		t.Skip("needs python3 with matplotlib and pandas")
	}
	bin, dir := buildCommand(t), t.TempDir()
	t.Setenv("PATH", "/usr/bin:"+os.Getenv("PATH")) // this interpreter has Debian's packages
	unsolved, err := os.ReadFile("../notebooks/01-the-missing-reply.ipynb")
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(filepath.Join(dir, "submissions"), 0o755))
	write(t, filepath.Join(dir, "submissions", "hoppergrace_1207_88102_lab1.ipynb"), string(unsolved[:100]))
	write(t, filepath.Join(dir, "submissions", "lovelaceada_1815_88101_lab1.ipynb"), strings.Replace(string(unsolved), "answer_2 = ...", "answer_2 = (72, 70)", 1))
	run(t, dir, bin, words(documented(t, gradingPage, 0))[1:]...)
	gradebook, err := os.ReadFile(filepath.Join(dir, "grades", "gradebook.csv"))
	require.NoError(t, err)
	_, blocks := readme(t, gradingPage)
	require.Equal(t, find(t, blocks, "csv", 0).text, strings.ReplaceAll(string(gradebook), "\r", ""))
}
