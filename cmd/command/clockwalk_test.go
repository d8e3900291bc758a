package command

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWalkThatClocksCannotFollowIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ drift, every, step, refusedKey string }{
		{"[10ppm, -10ppm]", "1s", "normal(0ppm, 0.1ppm)", ""},
		{"normal(0ppm, 2ppm)", "1s", "0.001ppm", ""},
		{"-10ppm..10ppm", "1s", "0ppm", ""},
		{"[5ppm, -11ppm]", "1s", "1ppm", "clocks.walk.max"},
		{"-100ppm..100ppm", "1s", "1ppm", "clocks.walk.max"},
		{"normal(0ppm, 10ppm)", "1s", "1ppm", "clocks.walk.max"},
		{"0ppm", "1s", "normal(0ppm, 0.0001ppm)", ""},
		{"0ppm", "1s", "0.0014ppm", ""},
		{"0ppm", "2us", "1ppm", "clocks.walk.every"}, // 5 million steps
	} {
		const format = "protocol: idle\nnodes: 2\nduration: 10s\nclocks:\n  drift: %s\n  walk: {every: %s, step: %q, max: 10ppm}\n"
		text := fmt.Sprintf(format, c.drift, c.every, c.step)
		require.NoError(t, os.WriteFile("walk.yaml", []byte(text), 0o644))
		code, _, errs := lightcone(t, "run", "walk.yaml", "--data-only")
		if c.refusedKey == "" {
			require.Zero(t, code, "%s%s", text, errs)
			continue
		}
		require.NotZero(t, code, text)
		require.Contains(t, errs, "walk.yaml:6:", text)
		require.Contains(t, errs, c.refusedKey, text)
	}
}

func TestReleasedReproWithARefusedWalkReplays(t *testing.T) {
	inRelease(t, "0.11.0")
	require.Contains(t, passes(t, "replay defaults/clamped-walk.json"), "the digest matches the recorded one")
}
