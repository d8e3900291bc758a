// Package portability checks that the subjects give the same digests wherever they run.
package portability

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"lightcone/internal/testkit/tier"
)

var subjects = map[string]string{"../raft": "^TestRaft$", "../memberlist": "^TestCluster$", "../kvhttp": "^TestCluster$"}

// emulated is the environment for arm64. Without G_SLICE, a process that qemu-user 7 forks can deadlock in GLib's allocator.
var emulated = []string{"GOARCH=arm64", "CGO_ENABLED=0", "LIGHTCONE_EXEC=qemu-aarch64", "G_SLICE=always-malloc"}

var digest = regexp.MustCompile(`passed: .* digest (\w+)`)

// digests runs go test with extra environment variables and arguments, and returns the distinct digests that it logs.
func digests(t *testing.T, env []string, args ...string) []string {
	t.Helper()
	cmd := exec.Command("go", append([]string{"test", "-v", "-vet=off", "-timeout=0"}, args...)...)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, out)
	}
	var found []string
	for _, m := range digest.FindAllSubmatch(out, -1) {
		found = append(found, string(m[1]))
	}
	if len(found) == 0 {
		t.Fatalf("%v logged no digest:\n%s", cmd, out)
	}
	t.Logf("%d digests, the first of which is %s", len(found), found[0])
	return slices.Compact(found)
}

func TestSameDigests(t *testing.T) {
	tier.OnlyFull(t, "needs qemu-user and a C compiler")
	for dir, test := range subjects {
		t.Run(dir[len("../"):], func(t *testing.T) {
			run := func(t *testing.T, env []string, flags ...string) []string {
				return digests(t, env, append([]string{dir, "-run", test}, flags...)...)
			}
			one, all := run(t, nil, "-count=1", "-sim.seed=1"), run(t, nil, "-count=1", "-sim.runs=100")
			few := run(t, nil, "-count=1", "-sim.runs=10")
			for name, v := range map[string]struct{ want, env, flags []string }{
				"repeated/1": {one, []string{"GOMAXPROCS=1"}, []string{"-count=200", "-sim.seed=1"}},
				"repeated/4": {one, []string{"GOMAXPROCS=4"}, []string{"-count=200", "-sim.seed=1"}},
				"seeds":      {all, []string{"GOMAXPROCS=4"}, []string{"-count=1", "-sim.runs=100"}},
				"race":       {few, nil, []string{"-race", "-count=1", "-sim.runs=10"}},
				"arm64":      {few, emulated, []string{"-exec=qemu-aarch64", "-count=1", "-sim.runs=10"}},
			} {
				t.Run(name, func(t *testing.T) {
					if got := run(t, v.env, v.flags...); !slices.Equal(got, v.want) {
						t.Errorf("digests are %v, want %v", got, v.want)
					}
				})
			}
		})
	}
}
