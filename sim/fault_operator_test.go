package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestAskReachesAProcessThatIsUp(t *testing.T) {
	require.Equal(t, []any{"first"}, notesOfADicer(t, time.Millisecond,
		sim.At{Time: 1, Action: sim.Ask{Operation: "first"}}, sim.At{Time: 2, Action: sim.Ask{Operation: "nonsense"}},
		sim.At{Time: 3, Action: sim.Crash{}}, sim.At{Time: 4, Action: sim.Ask{Operation: "second"}}))
}
