package simtest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/known"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// depositor sends one deposit, and applies those that it receives. The files in testdata/released depend on its runs.
type depositor struct {
	Deduplicates bool
	Applied      int
}

func (d *depositor) Init(env *sim.Env)           { env.After(10*time.Millisecond, "send") }
func (d *depositor) Timeout(env *sim.Env, _ any) { env.Broadcast("deposit") }

func (d *depositor) Receive(*sim.Env, sim.NodeID, sim.Message) {
	if !d.Deduplicates || d.Applied == 0 {
		d.Applied++
	}
}

func huntDepositors(isFixed bool, r harness.Request) string {
	cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &depositor{Deduplicates: isFixed} }}
	cfg.Properties = []sim.Property{{Name: "at most once", Check: func(v sim.View) error {
		if d, up := v.Process(1).(*depositor); up && d.Applied > 1 {
			return errors.New("applied twice")
		}
		return nil
	}}}
	report, _ := huntWith(cfg, HuntOptions{NoDuplicates: true, Events: 200_000}, r)
	return report
}

func TestFilesOfAReleasedHuntStillWork(t *testing.T) {
	versions, err := filepath.Glob("testdata/released/*")
	require.NoError(t, err)
	require.NotEmpty(t, versions)
	oldest := []string{"testdata/released/0.6.0"}
	for _, released := range long.Size(oldest, versions) {
		t.Run(filepath.Base(released), func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS(released)))
			harness.MovePackage(t, dir)

			repro := harness.Request{Repro: "repro.json"}
			require.Regexp(t, `(?s)^still failing.*exact run.*applied twice`, huntDepositors(false, repro))
			require.Empty(t, huntDepositors(true, repro))

			require.Regexp(t, `(?s)^kept case.*applied twice`, huntDepositors(false, harness.Request{}))
			require.Empty(t, huntDepositors(true, harness.Request{}))

			list, err := known.Read("known.txt")
			require.NoError(t, err)
			require.Empty(t, huntDepositors(false, harness.Request{Known: list}))
		})
	}
}
