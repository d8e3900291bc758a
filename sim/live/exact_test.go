package live

import (
	"context"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/sim"
	"lightcone/sim/live/internal/codec"
)

// These types have what package reflect cannot generate: methods, unexported fields and recursion.
type (
	Stamped struct {
		time.Time
		Value string
	}
	Inheriting struct {
		*Stamped
		Count *int
	}
	Chain struct {
		Next *Chain
		Rest []Chain
	}
	// Forgetful encodes itself, and leaves out a field.
	Forgetful struct{ kept, lost byte }
	Private   struct {
		time.Time
		holder int
	}
)

func (f Forgetful) MarshalBinary() ([]byte, error) { return []byte{f.kept}, nil }

func (f *Forgetful) UnmarshalBinary(b []byte) error {
	f.kept = b[0]
	return nil
}

// generator makes types and their values. Zero, empty and nil are frequent.
type generator struct {
	*rand.Rand
	isLossy bool // the latest value has a part that cannot come back as it is
}

func oneOf[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

func (g *generator) keyType() reflect.Type {
	return reflect.TypeOf(oneOf[any](g, "", 0, false, sim.NodeID(0), [2]uint8{}, Get{}, netip.Addr{}, new(int)))
}

func (g *generator) typ(depth int) reflect.Type {
	if depth == 0 {
		return reflect.TypeOf(oneOf[any](g, false, 0, int8(0), uint64(0), sim.NodeID(0), float32(0), 0.0, 0i, "", []byte{}, struct{}{},
			time.Time{}, new(big.Int), netip.Addr{}, Stamped{}, Inheriting{}, Chain{}, Forgetful{}))
	}
	inner := g.typ(g.IntN(depth))
	switch g.IntN(7) {
	case 0, 1:
		return reflect.PointerTo(inner)
	case 2:
		return reflect.SliceOf(inner)
	case 3:
		return reflect.ArrayOf(g.IntN(3), inner)
	case 4:
		return reflect.MapOf(g.keyType(), inner)
	case 5:
		return reflect.TypeFor[any]()
	}
	return g.structType(depth)
}

func (g *generator) structType(depth int) reflect.Type {
	var fields []reflect.StructField
	if g.IntN(2) == 0 {
		embedded := reflect.TypeOf(oneOf[any](g, Forgetful{}, Chain{}, Put{}))
		fields = append(fields, reflect.StructField{Name: embedded.Name(), Type: embedded, Anonymous: true})
	}
	for i := range 1 + g.IntN(3) {
		fields = append(fields, reflect.StructField{Name: fmt.Sprint("F", i), Type: g.typ(depth - 1)})
	}
	return reflect.StructOf(fields)
}

// registered returns a value that an interface may hold.
func (g *generator) registered(t reflect.Type, depth int) reflect.Value {
	if err := codec.Register("generated "+t.String(), reflect.Zero(t).Interface()); err != nil {
		panic(err)
	}
	return g.value(t, depth)
}

func (g *generator) value(t reflect.Type, depth int) reflect.Value {
	v := reflect.New(t).Elem()
	if depth == 0 || g.IntN(5) == 0 {
		return v
	}
	switch target := v.Addr().Interface().(type) {
	case *time.Time:
		*target = time.Unix(g.Int64N(1<<33), g.Int64N(1e9)).UTC()
	case *big.Int:
		target.Lsh(big.NewInt(1+g.Int64N(9)), g.UintN(200))
	case *netip.Addr:
		*target = netip.AddrFrom4([4]byte{127, 0, 0, byte(g.Int())})
	case *Forgetful:
		*target = Forgetful{kept: byte(g.Int()), lost: oneOf[byte](g, 0, 0, 1)}
		g.isLossy = g.isLossy || target.lost != 0
	default:
		g.fill(v, depth-1)
	}
	return v
}

func (g *generator) fill(v reflect.Value, depth int) {
	t := v.Type()
	switch {
	case v.CanInt():
		v.SetInt(oneOf(g, 0, 1, -1, math.MinInt64, math.MaxInt64, g.Int64()))
	case v.CanUint():
		v.SetUint(oneOf(g, 0, 1, math.MaxUint64, g.Uint64()))
	case v.CanFloat():
		v.SetFloat(oneOf(g, 0, math.Inf(-1), g.NormFloat64()))
	}
	switch t.Kind() {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Complex128:
		v.SetComplex(complex(g.Float64(), g.Float64()))
	case reflect.String:
		v.SetString(oneOf(g, "", "x", "\x00\xff"))
	case reflect.Pointer:
		v.Set(g.value(t.Elem(), depth).Addr())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(t, 0, 0))
		for range g.IntN(3) {
			v.Set(reflect.Append(v, g.value(t.Elem(), depth)))
		}
	case reflect.Array:
		for i := range v.Len() {
			v.Index(i).Set(g.value(t.Elem(), depth))
		}
	case reflect.Map:
		g.fillMap(v, depth)
	case reflect.Struct:
		for i := range v.NumField() {
			v.Field(i).Set(g.value(t.Field(i).Type, depth))
		}
	case reflect.Interface:
		if inner := g.typ(g.IntN(3)); inner.Kind() != reflect.Interface {
			v.Set(g.registered(inner, depth))
		}
	}
}

func (g *generator) fillMap(v reflect.Value, depth int) {
	v.Set(reflect.MakeMap(v.Type()))
	for range g.IntN(3) {
		key := g.value(v.Type().Key(), depth)
		if v.MapIndex(key).IsValid() {
			continue
		}
		g.isLossy = g.isLossy || key.Kind() == reflect.Pointer && !key.IsNil()
		v.SetMapIndex(key, g.value(v.Type().Elem(), depth))
	}
}

// storeAll stores some values under their indexes, from one index on. It returns how many were acknowledged before Run ended.
func storeAll(cfg Config, values []any, from int) (acknowledged int, _ error) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	next := func(env *sim.Env) {
		if i := from + acknowledged; i < len(values) {
			env.Persist(fmt.Sprint(i), values[i])
			env.Send(env.ID(), "durable")
		} else {
			stop()
		}
	}
	err := Run(ctx, cfg, handlers{init: next, receive: func(env *sim.Env, _ sim.NodeID, _ sim.Message) {
		acknowledged++
		next(env)
	}})
	return acknowledged, err
}

// requireExactOrRefused stores the values in a node, and restarts it after each refusal and at the end. It returns the reasons
// for the refusals by index.
func requireExactOrRefused(t *testing.T, values []any) map[int]error {
	cfg, _ := onLoopback(t, 1)
	refusals := map[int]error{}
	for i := 0; i < len(values); i++ {
		acknowledged, err := storeAll(cfg, values, i)
		cfg.FirstStart = false
		i += acknowledged
		if err != nil {
			refusals[i] = err
		}
	}
	recalled := make([]any, len(values))
	require.NoError(t, runOnce(cfg, func(env *sim.Env) {
		for i := range values {
			recalled[i], _ = env.Recall(fmt.Sprint(i))
		}
	}))
	for i, want := range values {
		if refusals[i] != nil {
			want = nil
		}
		require.True(t, reflect.DeepEqual(want, recalled[i]), "value %d: stored %#v, and recalled %#v", i, want, recalled[i])
	}
	return refusals
}

func TestGeneratedValuesComeBackExactlyOrAreRefused(t *testing.T) {
	var refused, all int
	for seed := range uint64(tier.Size(1, 5, 30)) {
		g := &generator{Rand: rand.New(rand.NewPCG(seed+uint64(tier.Offset()), 0))}
		values := make([]any, 100)
		isLossy := make([]bool, len(values))
		for i := range values {
			g.isLossy = false
			values[i] = g.registered(g.structType(4), 8).Interface()
			isLossy[i] = g.isLossy
		}
		refusals := requireExactOrRefused(t, values)
		for i, value := range values {
			require.Equal(t, isLossy[i], refusals[i] != nil, "seed %d: %#v: %v", seed, value, refusals[i])
		}
		refused += len(refusals)
		all += len(values)
	}
	t.Logf("%d of %d values were refused", refused, all)
}

func TestZerosAndEmbeddedTypesComeBack(t *testing.T) {
	type Vote struct{ For *sim.NodeID }
	type Cell struct {
		Value []byte
		Index map[string][]int
	}
	values := []any{
		Vote{new(sim.NodeID(0))}, Vote{}, &Vote{}, (*Vote)(nil),
		Cell{[]byte{}, map[string][]int{}}, Cell{}, Cell{Index: map[string][]int{"empty": {}, "nil": nil}},
		Stamped{time.Unix(5, 0).UTC(), "paid"}, Inheriting{Count: new(0)},
	}
	Register(values...)
	require.Empty(t, requireExactOrRefused(t, values))
}

func TestValuesThatWouldChangeAreRefused(t *testing.T) {
	cycle := &Chain{}
	cycle.Next = cycle
	type key struct {
		N     int
		cache int `live:"-"`
	}
	values := []any{
		cycle,
		Forgetful{1, 2},
		Stamped{Time: time.Unix(5, 0).In(time.FixedZone("Mars", 60*37))},
		Private{holder: 7},
		map[*int]bool{new(1): true},
		map[key]bool{{1, 2}: true},
		map[time.Time]bool{time.Now(): true}, // == compares the monotonic reading too
	}
	Register(values...)
	require.Len(t, requireExactOrRefused(t, values), len(values))
}
