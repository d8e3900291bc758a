package network_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/network"
	"lightcone/sim"
)

func TestReseedChangesTheFutureOfALink(t *testing.T) {
	const period = 10 * time.Millisecond
	for name, newNetwork := range map[string]func() sim.Network{
		"bursts":     func() sim.Network { return &network.GilbertElliott{Loss: 0.3, BurstTime: period} },
		"starvation": func() sim.Network { return &network.Asynchronous{Starved: 0.3, Starvation: period} },
		"reversal":   func() sim.Network { return &network.Asynchronous{Reversed: 0.5, Window: period} },
	} {
		future := func(seed uint64) (copies []sim.Copy) {
			link := over(newNetwork())
			link.one(t, 0)
			link.seed = seed
			for k := range 100 {
				copies = append(copies, link.one(t, at(time.Duration(k)*period)))
			}
			return copies
		}
		require.Equal(t, future(7), future(7), name)
		require.NotEqual(t, future(7), future(8), name)
	}
}
