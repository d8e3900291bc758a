package codec

import (
	"bytes"
	"encoding/gob"
	"errors"
	"math/big"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// opaque encodes itself with package gob, as programs do to keep their fields private.
type opaque[T any] struct {
	value T
	cache int `live:"-"`
}

func (o opaque[T]) GobEncode() ([]byte, error) {
	var b bytes.Buffer
	err := gob.NewEncoder(&b).Encode(&o.value)
	return b.Bytes(), err
}

func (o *opaque[T]) GobDecode(data []byte) error {
	return gob.NewDecoder(bytes.NewReader(data)).Decode(&o.value)
}

// ballot has no encoding for its zero value, for which package gob calls no method in a field.
type ballot struct{ round byte }

func (b ballot) MarshalBinary() ([]byte, error) {
	if b.round == 0 {
		return nil, errors.New("no round")
	}
	return []byte{b.round}, nil
}

func (b *ballot) UnmarshalBinary(data []byte) error {
	b.round = data[0]
	return nil
}

// grant overrides the methods that it would inherit.
type grant struct {
	time.Time
	holder byte
}

func (g grant) GobEncode() ([]byte, error) { return g.AppendBinary([]byte{g.holder}) }

func (g *grant) GobDecode(data []byte) error {
	g.holder = data[0]
	return g.UnmarshalBinary(data[1:])
}

func roundTrip[T any](t *testing.T, v T) (got T) {
	t.Helper()
	require.NoError(t, decode(encoded(t, v), &got))
	return got
}

func TestAZeroValueNeedsNoEncodingOfItsOwn(t *testing.T) {
	type state struct {
		Promised, Accepted ballot
		Voters             opaque[map[int]bool] // its own encoding turns nil into an empty map
		Chosen             *ballot
	}
	want := state{Promised: ballot{3}, Chosen: &ballot{}}
	require.Equal(t, want, roundTrip(t, want))
	require.ErrorContains(t, decode(encoded(t, ballot{}), new(int)), "cannot hold")
}

func TestAnOwnEncodingMayLoseWhatAnyValueLoses(t *testing.T) {
	require.Equal(t, opaque[int]{value: 1}, roundTrip(t, opaque[int]{value: 1, cache: 2}))

	now := time.Now() // it has a monotonic reading
	require.True(t, now.Equal(roundTrip(t, opaque[time.Time]{value: now}).value))
	require.True(t, now.Equal(*roundTrip(t, opaque[map[int][]*time.Time]{value: map[int][]*time.Time{1: {&now}}}).value[1][0]))

	zero := new(big.Int).Sub(big.NewInt(1), big.NewInt(1)) // its slice is empty, and not nil
	require.Zero(t, roundTrip(t, opaque[[]*big.Int]{value: []*big.Int{zero}}).value[0].Sign())
}

// ring encodes itself, and refers to itself.
type ring struct {
	next  *ring
	cache int `live:"-"`
}

func (ring) MarshalBinary() ([]byte, error) { return nil, nil }

func (r *ring) UnmarshalBinary([]byte) error {
	r.next = r
	return nil
}

func TestAnOwnEncodingMayHaveACycle(t *testing.T) {
	r := &ring{cache: 1}
	r.next = r
	got := roundTrip(t, r)
	require.Same(t, got, got.next)
}

func TestAnOwnEncodingMayLoseNothingElse(t *testing.T) {
	type parts struct {
		Vote   *int
		List   []int
		ByKey  map[int]*inner
		When   time.Time
		hidden int
	}
	type inherits struct {
		time.Time
		holder byte
	}
	for _, v := range []any{
		opaque[parts]{value: parts{Vote: new(0)}},
		opaque[parts]{value: parts{List: []int{}}},
		opaque[parts]{value: parts{When: time.Unix(5, 0).In(time.FixedZone("Mars", 60*37))}},
		opaque[[]parts]{value: []parts{{}, {hidden: 1}}},
		opaque[map[int]parts]{value: map[int]parts{1: {hidden: 1}}},
		opaque[*parts]{value: &parts{hidden: 1}},
		inherits{time.Unix(5, 0), 7},
	} {
		require.ErrorContains(t, NewEncoder(new(bytes.Buffer)).Encode(v), "would change", "%#v", v)
	}
}

func TestAStructWithPrivateFieldsEncodesItselfDespiteAnEmbeddedType(t *testing.T) {
	want := grant{time.Unix(5, 6).UTC(), 7}
	require.Equal(t, want, roundTrip(t, want))

	type vote struct{ ballot }
	require.Equal(t, vote{ballot{3}}, roundTrip(t, vote{ballot{3}}))
}
