package trace

import (
	"math"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// closeFaults returns a run of one second in which a node crashes, restarts and steps its clock within 0.2 ms.
func closeFaults(t *testing.T) *Trace {
	const us = sim.Time(time.Microsecond)
	r := &Recorder{Header: Header{Nodes: 1, End: sim.Time(time.Second)}}
	w, err := sim.New(sim.Config{
		Nodes:     1,
		New:       func(sim.NodeID) sim.Process { return boss{} },
		Until:     r.Header.End,
		Observers: []sim.Observer{r},
		Faults: []sim.Fault{sim.Schedule{
			{Time: 500_000 * us, Action: sim.Crash{}},
			{Time: 500_100 * us, Action: sim.Recover{}},
			{Time: 500_200 * us, Action: sim.StepWall{By: time.Second}},
		}},
	})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	return r.Trace()
}

func TestSVGFaultsDoNotCoverEachOther(t *testing.T) {
	svg := draw(t, closeFaults(t), "svg", Options{NoLegend: true})
	extent := func(class string) (top, bottom float64) {
		outline := regexp.MustCompile(`class="` + class + `" \w+="([^"]*)"`).FindStringSubmatch(svg)
		require.NotNil(t, outline, class)
		top = math.Inf(1)
		for _, corner := range regexp.MustCompile(`[\d.]+[ ,]([\d.]+)`).FindAllStringSubmatch(outline[1], -1) {
			y, err := strconv.ParseFloat(corner[1], 64)
			require.NoError(t, err)
			top = min(top, y)
			bottom = max(bottom, y)
		}
		return top, bottom
	}
	_, stepBottom := extent("stair")
	crashTop, crashBottom := extent("burst")
	restartTop, _ := extent("rise")
	require.Less(t, stepBottom, crashTop)
	require.Less(t, crashBottom, restartTop)
	require.Contains(t, svg, ">crash, restart<")
}
