package property_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/epaxos"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv/kvtest"
	"lightcone/sim/simtest"
)

// EPaxos commits on its fast path before the commit is durable, and a crash may undo that.
func TestKeysAgreeAcceptsEPaxos(t *testing.T) {
	long.Only(t, "a hunt of a whole store")
	t.Setenv("TMPDIR", t.TempDir())
	cfg, options := kvtest.Setup(t, epaxos.Protocol(""), 3)
	cfg.Properties = append(cfg.Properties, epaxos.Properties()...)
	options.Events = 500_000
	simtest.Hunt(t, cfg, options)
}

func TestEPaxosRefusesAnUnknownBug(t *testing.T) {
	require.Panics(t, func() { epaxos.Protocol("single-balot") })
}
