package trace

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/svg/hostile"
)

func TestDiagramKeepsHostileNamesAsText(t *testing.T) {
	tr := everythingTrace(t)
	tr.Header.Title = hostile.Name
	for i := range tr.Events {
		if tr.Events[i].Text != "" {
			tr.Events[i].Text = hostile.Name
		}
	}
	require.NoError(t, hostile.Check([]byte(draw(t, tr, "svg", Options{Names: []string{hostile.Name}}))))
}
