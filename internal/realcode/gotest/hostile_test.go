package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/svg/hostile"
)

func TestDiagramKeepsHostileNamesAsText(t *testing.T) {
	d := &diagram{explanation: &explanation{outcome: &outcome{message: hostile.Name}}}
	d.drawRow(row{title: hostile.Name, source: hostile.Name, class: "held"}, 0)
	require.NoError(t, hostile.Check([]byte(d.finish(hostile.Name, rowHeight, laneX(2)))))
}
