package findings_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/svg/hostile"
	"lightcone/internal/services/findings"
)

func TestDiagramKeepsHostileNamesAsText(t *testing.T) {
	record := tiers().slow(2, 10).run()
	for i := range record.System.Services {
		record.System.Services[i].Name = hostile.Name
	}
	for i := range record.Marks {
		record.Marks[i].Text = hostile.Name
	}
	figures := findings.Analyze(record).Figures(hostile.Name)
	require.NotEmpty(t, figures)
	for _, f := range figures {
		require.NoError(t, hostile.Check(f.SVG), f.Name)
	}
}
