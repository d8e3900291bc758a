package programs

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/hunt/swarm"
)

func TestManyRunsOfASwarmRestartNoServer(t *testing.T) {
	s, _ := read(t, cluster)
	space, err := swarm.New(s)
	require.NoError(t, err)
	restarts := regexp.MustCompile(`crash|kill|terminate`)
	const runs = 200
	without := 0
	for seed := range uint64(runs) {
		if !restarts.MatchString(strings.Join(space.Draw(seed).Set(), " ")) {
			without++
		}
	}
	// Three runs in ten leave them out on purpose, and about one in thirty of the others by chance.
	require.InDelta(t, 0.3+0.7/30, float64(without)/runs, 0.1)
}
