package hunttest

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/internal/text/quote"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// actsInSeed7 returns a protocol whose property calls a function in that seed.
func actsInSeed7(act func()) declare.Protocol {
	instance := declare.Instance{
		New: func(sim.NodeID) sim.Process { return sim.Script(func(l *sim.Line) { l.Sleep(time.Millisecond) }) },
		Properties: []sim.Property{{Name: "acts", Check: func(v sim.View) error {
			if v.Seed() == 7 {
				act()
			}
			return nil
		}}},
	}
	build := func(struct{}, int) (declare.Instance, error) { return instance, nil }
	return declare.Of(struct{}{}, build, declare.Protocol{Name: "acts"})
}

func TestPropertyThatEndsTheTestOrHangsIsNamedWithItsSeed(t *testing.T) {
	long.Only(t, "starts processes, and waits for the wall clock")
	for want, act := range map[string]func(*testing.T){
		"t.Fatal":          (*testing.T).FailNow,
		"t.Error":          (*testing.T).Fail,
		"has not returned": func(*testing.T) { select {} },
	} {
		t.Run(want, func(t *testing.T) {
			if os.Getenv("HUNTTEST_CHILD") != "" {
				harness.MovePackage(t, t.TempDir())
				require.NoError(t, os.WriteFile("acts.yaml", []byte("{protocol: acts, nodes: 2, duration: 1s}"), 0o644))
				Run(t, "acts.yaml", actsInSeed7(func() { act(t) }))
				return
			}
			cmd := exec.Command(os.Args[0], "-test.run="+quote.RunPattern(t.Name()), "-test.cpu=4", "-test.timeout=1m", "-sim.stall=1s")
			cmd.Env = append(os.Environ(), "HUNTTEST_CHILD=1", "LIGHTCONE_LONG=1")
			out, err := cmd.CombinedOutput()
			require.Error(t, err)
			require.Regexp(t, `(?s)seed 7 fails: .*`+want+`.*--sim.seed=7\s`, string(out))
		})
	}
}
