package brief_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/brief"
)

func TestFormats(t *testing.T) {
	for want, got := range map[string]string{
		"none":                    brief.List([]int{}),
		"1, 2, 3, 4":              brief.List([]int{1, 2, 3, 4}),
		"1, 2, 3, 4, …":           brief.List([]int{1, 2, 3, 4, 5}),
		"no node":                 brief.Names(nil),
		"n0":                      brief.Names([]sim.NodeID{0}),
		"n0, n2 and n63":          brief.Names(brief.Nodes(uint64(1<<63 | 5))),
		"n0, n1, n2 and 2 others": brief.Names(brief.Nodes(uint64(31))),
		"äbcdefghijklmnop":        brief.Text("äbcdefghijklmnop"),
		"äbcdefghijklmno…":        brief.Text("äbcdefghijklmnopq"),
		"1.597s":                  brief.Time(1596883274 * time.Nanosecond).String(),
		"-12.35ms":                brief.Time(sim.Local(-12345678)).String(),
		"1 job":                   brief.Count(1, "job"),
		"[0 0 0 0 0 0 0 0 …]":     brief.Vector(make([]int, 9)),
		"0 jobs":                  brief.Count(0, "job"),
	} {
		require.Equal(t, want, got)
	}
	require.Positive(t, brief.Time(time.Duration(math.MaxInt64)))
}
