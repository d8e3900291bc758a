package raft

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A segmented log behaves like a plain slice under any operations, and slices that it has returned never change.
func TestLogAgainstSlice(t *testing.T) {
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 1))
		l, want, offset := log{}, []Entry{}, Index(0)
		type handed struct{ got, copy []Entry }
		var out []handed
		for step := range 60 {
			switch r.IntN(6) {
			case 0, 1, 2:
				for range r.IntN(3 * segmentSize / 2) {
					e := Entry{Term: Term(step + 1), Data: len(want)}
					l.append(e)
					want = append(want, e)
				}
			case 3:
				e := slices.Repeat([]Entry{{Term: Term(step + 1)}}, r.IntN(3*segmentSize))
				l.append(e...)
				want = append(want, e...)
			case 4:
				from := offset + 1 + Index(r.IntN(len(want)+2))
				l.truncate(from)
				want = want[:min(len(want), int(from-offset-1))]
			case 5:
				if r.IntN(3) == 0 && len(want) > 0 {
					to := offset + 1 + Index(r.IntN(len(want)))
					term, _ := l.term(to)
					l.compact(to, term)
					want, offset = slices.Clone(want[to-offset:]), to
				} else {
					old := l
					l = l.clone()
					old.append(Entry{Term: 1 << 40}) // appending to the other log must not affect this one
				}
			}
			require.Equal(t, offset+Index(len(want)), l.last())
			if len(want) > 0 {
				i := r.IntN(len(want))
				j := i + r.IntN(len(want)-i)
				got := l.slice(offset+1+Index(i), offset+1+Index(j))
				require.Equal(t, want[i:j+1], got)
				require.Equal(t, want[i], *l.at(offset + 1 + Index(i)))
				require.Equal(t, want[len(want)-1].Term, l.lastTerm())
				out = append(out, handed{got, slices.Clone(got)})
			}
		}
		for _, h := range out {
			require.Equal(t, h.copy, h.got)
		}
	}
}

// A failure summary mixes the fields of different times. In a browser, nothing can interrupt a handler that then loops forever.
func TestAppendEndsWithAnOlderLength(t *testing.T) {
	l := newLog(0, 0, make([]Entry, 2*segmentSize))
	l.length = 10
	l.append(Entry{Term: 7})
	require.Equal(t, []Entry{{Term: 7}}, l.segments[2])
}
