package tests

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

const livePage = "docs/howto/run-for-real.md"

// TestLivePage takes the manual's lock from its hunt to three processes.
func TestLivePage(t *testing.T) {
	tier.OnlyFull(t, "builds a module, and runs real processes")
	module := filepath.Join(t.TempDir(), "mine")
	run(t, ".", buildCommand(t), "new", module)
	run(t, module, "rm", "-r", "lock", "main.go")
	run(t, module, "mkdir", "lock", "node")

	manual, _ := readme(t, raftPage)
	source := regexp.MustCompile("(?s)// lock/lock_test.go\n(.*?)(func TestLock.*?)```").FindStringSubmatch(manual)
	fixed := strings.NewReplacer("\tif l.Leader() {\n\t\t\tl.State.Token++", "\tl.State.Token++\n\t\tif l.Leader() {",
		"\t\"testing\"\n", "", "\t\"lightcone/sim/simtest\"\n", "")
	write(t, filepath.Join(module, "lock/lock.go"), fixed.Replace(source[1]))
	text, blocks := readme(t, livePage)
	observers := regexp.MustCompile("`(Observers: .*?)`").FindStringSubmatch(text)[1]
	const header = `package lock; import ("testing"; "lightcone/sim"; "lightcone/sim/live"; "lightcone/sim/simtest");`
	write(t, filepath.Join(module, "lock/lock_test.go"), header+strings.Replace(source[2], "sim.Config{", "sim.Config{"+observers, 1))
	require.Contains(t, runWith(t, 1, module, "go", "test", "-short", "./lock"), "see live.Register")
	write(t, filepath.Join(module, "lock/types.go"), find(t, blocks, "go", 0).text)
	run(t, module, "go", "test", "-short", "./lock")

	write(t, filepath.Join(module, "node/main.go"), find(t, blocks, "go", 1).text)
	run(t, module, "go", "build", "-o", "node.exe", "./node")
	node := filepath.Join(module, "node.exe")
	tokenWith := func(flags ...string) (token int) {
		for id := range 3 {
			server := exec.Command(node, append([]string{"-id", fmt.Sprint(id)}, flags...)...)
			server.Dir = module
			require.NoError(t, server.Start())
			defer server.Wait()
			defer server.Process.Kill()
		}
		_, err := fmt.Sscan(regexp.MustCompile(`token (\d+)`).FindStringSubmatch(run(t, module, "timeout", "60", node))[1], &token)
		require.NoError(t, err)
		return token
	}
	first := tokenWith("-new")
	require.Greater(t, tokenWith(), first)
}
