package sim

import (
	"maps"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

// A table behaves like a map, and a clone is not affected by later changes to the original.
func TestTableAgreesWithAMap(t *testing.T) {
	r := NewRand(1)
	part := &mutablePart{}
	checksumOf := func(value int) checksum {
		if value%2 == 0 {
			return checksum{}
		}
		return checksum{hash: uint64(value), parts: part}
	}
	for _, keys := range []int{3, 50, 3000} {
		draw := func() string {
			return []string{"", "log 0/", "a rather long name "}[r.IntN(3)] + strconv.Itoa(r.IntN(keys))
		}
		var s table
		m := map[string]any{}
		for range 10 {
			clone, was := s.clone(), maps.Clone(m)
			for i := range 1000 {
				if key := draw(); r.Bool(0.3) {
					s.put(key, nil, checksum{})
					delete(m, key)
				} else {
					s.put(key, i, checksumOf(i))
					m[key] = i
				}
				key := draw()
				got, ok := s.get(key)
				require.True(t, got == m[key] && ok == (got != nil), key)
				if _, sum := s.getWithChecksum(key); ok {
					require.True(t, sum == checksumOf(got.(int)), key)
				}
			}
			require.Equal(t, was, clone.contents())
			require.Equal(t, m, s.contents())
			s = s.clone()
		}
	}
}

func TestTableForgetsRemovedKeys(t *testing.T) {
	var s table
	for i := range 10_000 {
		s.put(strconv.Itoa(i), i, checksum{})
		s.put(strconv.Itoa(i-10), nil, checksum{})
	}
	require.Less(t, cap(s.items), 100)
}
