package codec

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"io"
	"math"
	"math/big"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/mutants"
)

type (
	inner struct{ A, B int }
	// everything has a value of each kind.
	everything struct {
		Flag    bool
		Number  int64
		Count   uint
		Ratio   float64
		Wave    complex128
		Text    string
		Data    []byte
		Pair    [2]inner
		ByKey   map[inner][]*inner
		When    time.Time
		Large   *big.Int
		Dynamic []any
		Last    int
	}
)

func sample(t testing.TB) everything {
	require.NoError(t, Register("inner", inner{}))
	require.NoError(t, Register("everything", everything{}))
	require.NoError(t, Register("table", map[string]any{}))
	nested := everything{Dynamic: []any{map[string]any{"k": inner{1, 2}}, 1.5}, Last: 1}
	return everything{true, math.MinInt64, math.MaxUint32, 0.1, 1 + 2i, "text", []byte{0, 1}, [2]inner{{1, 2}}, map[inner][]*inner{{1, 2}: {{3, 4}}},
		time.Unix(5, 6).UTC(), big.NewInt(-7), []any{nested, nil, "text", []int{1}, inner{5, 6}}, 7}
}

func encoded(t testing.TB, v any) []byte {
	var b bytes.Buffer
	require.NoError(t, NewEncoder(&b).Encode(v))
	return b.Bytes()
}

func decode(data []byte, pointer any) error {
	return NewDecoder(bytes.NewReader(data)).Decode(pointer, int64(len(data)))
}

// The bytes follow from the tags in doc.go.
func TestTheEncodingIsThatOfTheFormat(t *testing.T) {
	want := "\x0e\x02" + "\x07\x01A" + "\x07\x01B" + "\x0c\x00" + "\x03\x01" + "\x03\x80\x01"
	require.Equal(t, want, string(encoded(t, inner{-1, 64})))
}

func TestAChangedTypeKeepsTheValueOrIsRefused(t *testing.T) {
	type of[T any] = struct{ F T }
	for _, c := range []struct {
		stored, want any
		refusal      string
	}{
		{of[int8]{-5}, of[int64]{-5}, ""},
		{of[int]{5}, of[int8]{5}, ""},
		{of[int]{300}, of[int8]{}, "has 300"},
		{of[uint]{300}, of[uint8]{}, "has 300"},
		{of[int]{-1}, of[uint]{}, "has a signed integer"},
		{of[float64]{0.1}, of[float32]{}, "has 0.1"},
		{of[complex128]{0.1i}, of[complex64]{}, "has (0+0.1i)"},
		{of[*int]{}, of[int]{}, "has nil"},
		{of[[]int]{[]int{1, 2}}, of[[1]int]{}, "has 2 elements"},
		{of[any]{1}, of[error]{}, "has a int"},
		{of[inner]{}, of[struct{}]{}, ".A: the data has this field"},
		{of[[]inner]{[]inner{{}}}, of[[]struct{ A int }]{}, ".B: the data has this field"},
		{of[map[inner]int]{map[inner]int{{1, 1}: 1, {1, 2}: 2}}, of[map[struct {
			A int
			B int `live:"-"`
		}]int]{}, "keys that are equal"},
	} {
		got := reflect.New(reflect.TypeOf(c.want))
		err := decode(encoded(t, c.stored), got.Interface())
		if c.refusal != "" {
			require.ErrorContains(t, err, c.refusal)
			continue
		}
		require.NoError(t, err)
		require.Equal(t, c.want, got.Elem().Interface())
	}
}

func TestATaggedFieldIsSkippedWhateverItHeld(t *testing.T) {
	var got struct {
		Old  struct{} `live:"-"`
		Kept inner
	}
	require.NoError(t, decode(encoded(t, struct {
		Old  everything
		Kept inner
	}{sample(t), inner{8, 9}}), &got))
	require.Equal(t, inner{8, 9}, got.Kept)
}

func TestFloatsKeepTheirBits(t *testing.T) {
	for _, f := range []float64{math.NaN(), math.Copysign(0, -1), math.SmallestNonzeroFloat64} {
		var got float64
		require.NoError(t, decode(encoded(t, f), &got))
		require.Equal(t, math.Float64bits(f), math.Float64bits(got))
	}
}

func TestTheSecondPassOverGobReadsEveryByte(t *testing.T) {
	var stream bytes.Buffer
	out := gob.NewEncoder(&stream)
	in := NewGobDecoder()
	for _, want := range []everything{{Last: 1}, sample(t), sample(t)} {
		stream.Reset()
		require.NoError(t, out.Encode(want))
		var got everything
		require.NoError(t, in.Decode(stream.Bytes(), &got))
		require.Equal(t, want, got)
		require.Empty(t, in.rest)
	}
}

func TestGobWithAnUnknownNestedFieldIsRefused(t *testing.T) {
	var stream bytes.Buffer
	require.NoError(t, gob.NewEncoder(&stream).Encode(map[string][]*inner{"k": {{A: 1}}}))
	var got map[string][]*struct{ A int }
	require.ErrorContains(t, NewGobDecoder().Decode(stream.Bytes(), &got), ".B: the data has this field")
}

// Each list claims as many elements as the data has bytes, which one list alone may do.
func TestNestedLengthsCannotMultiplyTheMemory(t *testing.T) {
	type tree []tree
	const size = 3000
	header := binary.AppendUvarint([]byte{byte(tagList)}, size)
	var got tree
	require.ErrorIs(t, decode(bytes.Repeat(header, size/len(header)), &got), io.ErrUnexpectedEOF)
	allocated := 0
	for ; len(got) > 0; got = got[0] {
		allocated += len(got)
	}
	require.LessOrEqual(t, allocated, size)
}

func FuzzDecode(f *testing.F) {
	mutants.Add(f, encoded(f, sample(f)))
	f.Fuzz(func(t *testing.T, data []byte) {
		var first, second everything
		var again bytes.Buffer
		if decode(data, &first) == nil && NewEncoder(&again).Encode(first) == nil {
			require.NoError(t, decode(again.Bytes(), &second))
		}
	})
}
