package tests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
)

func TestResolvedSettingsReadBack(t *testing.T) {
	long.Only(t, "reads every built-in scenario three times")
	c := experiments.Catalog()
	var names []string
	for _, p := range c.Protocols() {
		if p.Starter.Needs == "" {
			names = append(names, p.Name)
		}
	}
	for _, study := range append(c.Studies(), c.Unlisted()...) {
		names = append(names, study.Name())
	}
	for _, name := range names {
		s, _, err := c.Open(name)
		require.NoError(t, err, name)
		saved, err := c.ReadResolved(s.Name, s.Source(), s.Files(), s.Set(), s.Resolved(s.Set()))
		require.NoError(t, err, name)
		require.True(t, scenario.HaveSameSettings(s, saved), name)

		text, err := s.ResolvedText()
		require.NoError(t, err, name)
		pinned, err := c.ReadSaved(s.Name, text, s.Files(), nil)
		require.NoError(t, err, name)
		require.True(t, scenario.HaveSameSettings(s, pinned), name)
	}
}
