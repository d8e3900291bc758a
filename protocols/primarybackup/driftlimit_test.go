package primarybackup_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv/kvtest"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim/simtest"
)

// report keeps what a hunt would fail its test with.
type report struct {
	testing.TB
	text string
}

func (r *report) Errorf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) }

func TestHuntFindsTheLimitOfDriftOfALease(t *testing.T) {
	long.Only(t, "two default hunts")
	const limit = 50_000
	store := pb.Protocol()
	params := *store.Params().(*pb.Params)
	params.Lease = 400 * time.Millisecond
	params.Reads = "local"
	params.DriftBound = limit
	store.Params = func() any { return new(params) }
	huntAt := func(ppm int) string {
		cfg, o := kvtest.Setup(t, declare.Protocol(store), 3)
		o.MaxDrift = ppm
		r := &report{TB: t}
		simtest.Hunt(r, cfg, o)
		return r.text
	}
	require.Empty(t, huntAt(limit))
	require.Contains(t, huntAt(limit*102/100), "one primary at a time")
}
