package check

import (
	"html"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestBarsHaveRoomForTheirLabels(t *testing.T) {
	w := &Witness{Ops: make(History, 3)}
	for i, end := range []sim.Time{1, 3, sim.Never} {
		w.Ops[i].Invoke = sim.Time(2 * i)
		w.Ops[i].Return = end
		w.Labels = append(w.Labels, `get k: "`+strings.Repeat("value", 5*i)+`"`)
	}
	var svg strings.Builder
	require.NoError(t, w.WriteSVG(&svg))

	bars := regexp.MustCompile(`(?s)<rect class="(?:read|write)"[^>]* width="([\d.]+)".*?class="label"[^>]*>(.*?)<`).FindAllStringSubmatch(svg.String(), -1)
	require.Len(t, bars, len(w.Ops))
	for i, bar := range bars {
		require.Equal(t, w.Labels[i], html.UnescapeString(bar[2]))
		width, err := strconv.ParseFloat(bar[1], 64)
		require.NoError(t, err)
		require.Greater(t, width, svgFont*float64(len(w.Labels[i])))
	}
}
