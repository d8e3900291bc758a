package gotest

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAnyTwentySeedsMeetEveryBoundary(t *testing.T) {
	t.Setenv("TZ", "")
	require.Equal(t, "Local", calendarOf(4).Zone)
	require.NoError(t, os.Unsetenv("TZ"))
	boundaries := map[string]func(time.Time) bool{
		"before midnight":        func(t time.Time) bool { return t.Add(time.Minute).Day() != t.Day() },
		"after midnight":         func(t time.Time) bool { return t.Add(-time.Hour).Day() != t.Day() },
		"ahead of UTC by a date": func(t time.Time) bool { return t.UTC().Day() == t.AddDate(0, 0, -1).Day() },
		"behind UTC by a date":   func(t time.Time) bool { return t.UTC().Day() == t.AddDate(0, 0, 1).Day() },
		"end of a long month":    func(t time.Time) bool { return t.AddDate(0, 1, 0).Day() != t.Day() },
		"leap day":               func(t time.Time) bool { return t.AddDate(1, 0, 0).Day() != t.Day() },
		"short day":              func(t time.Time) bool { return t.AddDate(0, 0, 1).Sub(t) == 23*time.Hour },
		"long day":               func(t time.Time) bool { return t.Sub(t.AddDate(0, 0, -1)) == 25*time.Hour },
		"Sunday":                 func(t time.Time) bool { return t.Weekday() == time.Sunday },
	}
	for first := uint64(1); first < 500; first += 20 {
		var starts []time.Time
		for seed := first; seed < first+20; seed++ {
			c := calendarOf(seed)
			require.Equal(t, c, momentOf(c).calendar())
			starts = append(starts, time.Unix(0, c.Start).In(location(c.Zone)))
		}
		for name, meets := range boundaries {
			require.True(t, slices.ContainsFunc(starts, meets), "%s, from seed %d", name, first)
		}
	}
}
