package tests

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

// TestGradingCommandForAClass follows docs/howto/run-a-course.md outside the checkout, with two hand-ins named as Canvas names them.
func TestGradingCommandForAClass(t *testing.T) {
	tier.OnlyFull(t, "builds a module")
	if exec.Command("/usr/bin/python3", "-c", "import matplotlib, pandas").Run() != nil {
		t.Skip("needs python3 with matplotlib and pandas")
	}
	bin, dir := buildCommand(t), t.TempDir()
	t.Setenv("PATH", "/usr/bin:"+os.Getenv("PATH")) // this interpreter has Debian's packages
	t.Setenv("LIGHTCONE", bin)
	write(t, filepath.Join(dir, "class.csv"), "Student,ID,SIS Login ID\nGrace Hopper,1207,grace\nAda Lovelace,1815,ada\n")
	for block := range 2 {
		run(t, dir, bin, append(words(documented(t, coursePage, block))[1:], "--no-gradescope")...)
	}
	require.FileExists(t, filepath.Join(dir, "week12", "student", "notebooks", "replication", "replication.go"))
	run(t, dir, "/usr/bin/python3", "course/teacher/notebooks/solve.py", "1", "ada")
	solved, err := os.ReadFile(filepath.Join(dir, "course", "teacher", "notebooks", "solved-01-ada.ipynb"))
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(filepath.Join(dir, "submissions"), 0o755))
	write(t, filepath.Join(dir, "submissions", "hoppergrace_1207_88102_lab1.ipynb"), string(solved[:100]))
	write(t, filepath.Join(dir, "submissions", "lovelaceada_1815_88101_lab1.ipynb"), string(solved))
	run(t, dir, bin, words(documented(t, coursePage, 2))[1:]...)
	gradebook, err := os.ReadFile(filepath.Join(dir, "grades", "gradebook.csv"))
	require.NoError(t, err)
	_, blocks := readme(t, coursePage)
	require.Equal(t, find(t, blocks, "csv", 0).text, strings.ReplaceAll(string(gradebook), "\r", ""))
}
