package sim_test

import (
	"reflect"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// Two values have the same fingerprint exactly if reflect.DeepEqual reports them equal. The generator avoids the
// documented differences: NaN, -0, non-nil functions, pointers as keys, and cycles.
func TestFingerprintAgreesWithDeepEqual(t *testing.T) {
	var equal, different int
	for seed := range uint64(long.Size(400, 20_000)) {
		r := sim.NewRand(seed, sim.ForStudy)
		values := nearMisses(&r, randomType(&r, 1+r.IntN(6)))
		prints := make([]uint64, len(values))
		for i, v := range values {
			prints[i] = sim.Fingerprint(v)
			for j, other := range values[:i] {
				want := reflect.DeepEqual(v, other)
				if got := prints[i] == prints[j]; got != want {
					t.Fatalf("seed %d: equal fingerprints is %v, want %v, for\n%#v\n%#v", seed, got, want, v, other)
				}
				if want {
					equal++
				} else {
					different++
				}
			}
		}
	}
	if min(equal, different) < (equal+different)/10 {
		t.Errorf("%d pairs are equal and %d differ, want at least a tenth of each", equal, different)
	}
}

// Strict mode reuses one hasher and its cache, and checks only parts of a value. Neither may affect the result.
func TestSealAgreesWithFingerprint(t *testing.T) {
	w := newWorld(t, sim.Config{Nodes: 1, New: cast(), Strict: true})
	for seed := range uint64(long.Size(100, 5_000)) {
		r := sim.NewRand(seed, sim.ForStudy)
		values := nearMisses(&r, randomType(&r, 1+r.IntN(6)))
		for i, v := range values[1:] {
			cell := []any{values[i]}
			print, broken := sim.Seal(w, cell)
			require.Equal(t, sim.Fingerprint(cell), print, "seed %d", seed)
			cell[0] = v
			require.Equal(t, !reflect.DeepEqual(v, values[i]), broken(), "seed %d", seed)

			print, broken = sim.Seal(w, v)
			require.Equal(t, sim.Fingerprint(v), print, "seed %d", seed)
			require.False(t, broken(), "seed %d", seed)
		}
	}
}

// leafTypes favors bools and interfaces, which have the shortest encodings.
var leafTypes = []reflect.Type{
	reflect.TypeFor[bool](), reflect.TypeFor[bool](), reflect.TypeFor[bool](), reflect.TypeFor[any](), reflect.TypeFor[any](),
	reflect.TypeFor[int](), reflect.TypeFor[int64](), reflect.TypeFor[uint8](), reflect.TypeFor[float64](),
	reflect.TypeFor[string](), reflect.TypeFor[struct{}](), reflect.TypeFor[func()](),
}

// boxedTypes are the types of the values in interfaces.
var boxedTypes = []reflect.Type{
	reflect.TypeFor[bool](), reflect.TypeFor[int](), reflect.TypeFor[string](), reflect.TypeFor[*bool](),
	reflect.TypeFor[[]any](), reflect.TypeFor[[2]bool](), reflect.TypeFor[sim.Torn](), reflect.TypeFor[sim.Field](),
}

func randomType(r *sim.Rand, depth int) reflect.Type {
	if depth == 0 {
		return leafTypes[r.IntN(len(leafTypes))]
	}
	switch r.IntN(7) {
	case 0:
		return reflect.PointerTo(randomType(r, depth-1))
	case 1, 2:
		return reflect.SliceOf(randomType(r, depth-1))
	case 3:
		return reflect.ArrayOf(r.IntN(4), randomType(r, depth-1))
	case 4:
		keys := []reflect.Type{reflect.TypeFor[bool](), reflect.TypeFor[int](), reflect.TypeFor[[2]bool]()}
		return reflect.MapOf(keys[r.IntN(len(keys))], randomType(r, depth-1))
	}
	fields := make([]reflect.StructField, 2+r.IntN(3))
	for i := range fields {
		fields[i] = reflect.StructField{Name: "F" + strconv.Itoa(i), Type: randomType(r, r.IntN(depth))}
	}
	return reflect.StructOf(fields)
}

// nearMisses returns values of type t. Each is built from the choices of the previous one, after one small edit.
func nearMisses(r *sim.Rand, t reflect.Type) []any {
	choices := make([]int, 64)
	for i := range choices {
		choices[i] = r.IntN(1000)
	}
	var values []any
	for range 30 {
		b := builder{choices: choices}
		v := reflect.New(t).Elem()
		b.fill(v)
		values = append(values, v.Interface())

		i := r.IntN(min(b.used+1, len(choices)-1))
		if r.Bool(.5) {
			slices.Reverse(choices[i : i+2])
		} else {
			choices[i] = r.IntN(1000)
		}
	}
	return values
}

// builder makes a value from a list of choices. After the last choice, every remaining part is zero.
type builder struct {
	choices []int
	used    int
}

func (b *builder) choose(n int) int {
	if b.used == len(b.choices) {
		return 0
	}
	b.used++
	return b.choices[b.used-1] % n
}

func (b *builder) value(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	b.fill(v)
	return v
}

// fill sets the zero value v. Its numbers include those that encode kinds.
func (b *builder) fill(v reflect.Value) {
	numbers := []int64{0, 1, 2, -1, int64(reflect.Interface), int64(reflect.Pointer), int64(reflect.Slice)}
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(b.choose(2) == 1)
	case reflect.Int, reflect.Int64, reflect.Uint8, reflect.Float64:
		v.Set(reflect.ValueOf(numbers[b.choose(len(numbers))]).Convert(v.Type()))
	case reflect.String:
		texts := []string{"", "\x00", "\x01", "\x00\x01", "bool", "12345678", "12345678\x00"}
		v.SetString(texts[b.choose(len(texts))])
	case reflect.Struct:
		for i := range v.NumField() {
			b.fill(v.Field(i))
		}
	case reflect.Array:
		for i := range v.Len() {
			b.fill(v.Index(i))
		}
	case reflect.Interface, reflect.Pointer, reflect.Slice, reflect.Map:
		if b.choose(3) != 0 {
			b.fillNonNil(v)
		}
	}
}

func (b *builder) fillNonNil(v reflect.Value) {
	t := v.Type()
	switch v.Kind() {
	case reflect.Interface:
		v.Set(b.value(boxedTypes[b.choose(len(boxedTypes))]))
	case reflect.Pointer:
		v.Set(b.value(t.Elem()).Addr())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(t, 0, 0))
		for range b.choose(4) {
			v.Set(reflect.Append(v, b.value(t.Elem())))
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(t))
		for range b.choose(4) {
			v.SetMapIndex(b.value(t.Key()), b.value(t.Elem()))
		}
	}
}
