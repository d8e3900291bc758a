package traffic_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/lamport"
	"lightcone/sim"
)

// BenchmarkPairs shows what counting the concurrent pairs adds to a run.
func BenchmarkPairs(b *testing.B) {
	protocol := lamport.Protocol()
	in, err := protocol.Build(protocol.Params(), 3)
	require.NoError(b, err)
	for _, name := range []string{"without", "with"} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				w, err := sim.New(sim.Config{Nodes: 3, New: in.New, Until: sim.Time(10 * time.Second)})
				require.NoError(b, err)
				if name == "with" {
					w.Observe(in.Tally(w.View()))
				}
				w.Run()
			}
		})
	}
}
