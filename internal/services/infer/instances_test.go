package infer

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInstancesAreThoseThatShareTheLoadAtOneTime(t *testing.T) {
	whole := life{from: 0, to: 1000, requests: 300}
	first := life{from: 0, to: 500, requests: 150}
	second := life{from: 501, to: 1000, requests: 150}
	var rarelySampled []life
	for i := range int64(50) {
		rarelySampled = append(rarelySampled, life{from: 20 * i, to: 20*i + 10, requests: 2})
	}
	for name, c := range map[string]struct {
		lives []life
		want  int
	}{
		"no ids":             {nil, 0},
		"steady":             {slices.Repeat([]life{whole}, 3), 3},
		"replaced halfway":   {[]life{first, first, second, second}, 2},
		"one is replaced":    {[]life{whole, first, second}, 2},
		"a test environment": {[]life{whole, whole, {from: 0, to: 1000, requests: 30}}, 2},
		"rarely sampled":     {rarelySampled, 50},
	} {
		require.Equal(t, c.want, activeAtOnce(c.lives), name)
	}
}
