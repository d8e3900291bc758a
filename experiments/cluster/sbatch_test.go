package cluster

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// sbatch --parsable prints a job ID, or id;cluster if there are several clusters. The merge must wait for that job on
// that cluster.
func TestSlurmAnswers(t *testing.T) {
	long.Only(t, "builds the command")
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("no bash")
	}
	for answer, merge := range map[string]string{"17": "--dependency=afterok:17", "17;big": "--clusters=big"} {
		dir := t.TempDir()
		script := "#!" + bash + "\nprintf '%s\\n' \"$@\" -- >> " + filepath.Join(dir, "asked") + "\necho '" + answer + "'\n"
		for _, name := range []string{"sbatch", "lightcone"} {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(script), 0o755))
		}
		cmd := exec.Command(bash, "slurm.sh", dir, "4", filepath.Join(dir, "out"), "--account=lab", "--array=0-3%2", "--comment", "two words", "-a", "0-3", "--dependency=afterok:5")
		cmd.Env = append(os.Environ(), "PATH="+dir+string(os.PathListSeparator)+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		require.Equal(t, "parts: job 17\nmerge: job 17\n", string(out))
		asked, err := os.ReadFile(filepath.Join(dir, "asked"))
		require.NoError(t, err)
		jobs := strings.Split(string(asked), "--\n")
		require.Len(t, jobs, 3)
		require.Contains(t, strings.Split(jobs[1], "\n"), merge)
		require.Contains(t, strings.Split(jobs[1], "\n"), "--dependency=afterok:17")
		for _, job := range jobs[:2] {
			require.Contains(t, job, "--account=lab\n")
			require.Contains(t, job, "--comment\ntwo words\n")
		}
		require.NotContains(t, jobs[1], "0-3", "the merge is no array")
		require.Greater(t, strings.Index(jobs[1], "afterok:17"), strings.Index(jobs[1], "afterok:5"), "the last dependency counts")
	}
}
