package cluster

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/mutants"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

func TestTopologies(t *testing.T) {
	names := New(Config{Nodes: 7}, echo(), 1).names
	for topology, want := range map[string][]string{
		"grid": {"n4", "n2", "n0"}, "line": {"n0", "n2"}, "total": {"n0", "n2", "n3", "n4", "n5", "n6"},
		"tree": {"n0", "n3", "n4"}, "tree3": {"n0", "n4", "n5", "n6"}, "tree4": {"n0", "n5", "n6"},
	} {
		all := neighbors(topology, names)
		require.Equal(t, want, all["n1"], topology)
		for from, list := range all {
			for _, to := range list {
				require.Contains(t, all[to], from, "%s must be symmetric", topology)
			}
		}
	}
}

// exercise lets three clients write and read two keys of a service in turn, and returns their history.
func exercise(s service, seed uint64) check.History {
	r := sim.NewRand(seed)
	var ops []check.Operation
	for i := range 24 {
		client, key := r.IntN(3), []string{"x", "y"}[r.IntN(2)]
		op := check.Operation{Client: client, Op: check.Op{Key: key}, Outcome: check.OK, Invoke: sim.Time(2 * i), Return: sim.Time(2*i + 1)}
		request := body{"type": "read", "key": key}
		if r.Bool(0.3) {
			request["type"], request["value"], op.Op.Kind, op.Op.Value = "write", int64(i), check.Put, jepsen.Text(i)
		}
		if value, ok := s.serve(sim.NodeID(client).String(), request, &r)["value"].(register); ok {
			op.Result = check.Result{Value: string(value), Found: true}
		}
		ops = append(ops, op)
	}
	return check.Ordered(ops)
}

func TestServicesAreAsWeakAsAllowed(t *testing.T) {
	for name, want := range map[string][2]bool{"lin-kv": {true, true}, "seq-kv": {false, true}, "lww-kv": {false, false}} {
		linearizable, sequential := true, true
		for seed := range uint64(50) {
			h := exercise(newServices(nil).byName[name], seed)
			linearizable = linearizable && check.Linearizable(h, check.Options{}).Verdict == check.Holds
			sequential = sequential && check.Sequential(h, check.Options{}).Verdict == check.Holds
		}
		require.Equal(t, want, [2]bool{linearizable, sequential}, name)
	}
}

func TestLastWriteWinsConverges(t *testing.T) {
	kv, r := newLastWriteWinsKV(), sim.NewRand(1)
	var reads []any
	for i := range 1000 {
		if i < 20 {
			kv.serve("n0", body{"type": "write", "key": "x", "value": int64(i)}, &r)
		}
		reads = append(reads, kv.serve("n0", body{"type": "read", "key": "x"}, &r)["value"])
	}
	require.Len(t, slices.Compact(reads[900:]), 1)
}

func TestCompareAndSet(t *testing.T) {
	kv := linearKV{}
	for _, step := range [][2]string{
		{`{"type":"cas","key":1,"from":0,"to":5}`, `"code":20`},
		{`{"type":"cas","key":1,"from":0,"to":{"a":1,"b":[2]},"create_if_not_exists":true}`, `cas_ok`},
		{`{"type":"cas","key":1,"from":0,"to":6,"create_if_not_exists":true}`, `"code":22`},
		{`{"type":"cas","key":1.0,"from":{"b":[2.0],"a":1},"to":12345678901234567890123}`, `cas_ok`},
		{`{"type":"read","key":1}`, `"value":12345678901234567890123`},
		{`{"type":"read","key":"1"}`, `"code":20`},
		{`{"type":"delete","key":1}`, `"code":10`},
	} {
		require.Contains(t, jepsen.Text(kv.serve("n0", (&Message{Body: step[0]}).decode(), nil)), step[1], step[0])
	}
}

var lines = map[string]string{
	`{"src":"n0","dest":"lin-kv","body":{"type":"read"}}`: "",
	`{"src":"c3","dest":"n1","id":4,"body":{}}` + "\r":    "",
	`{'src': 'n0'}`:                        "json.dumps",
	`{"src":"n0"}{"src":"n0"}`:             "several messages",
	`null`:                                 "debug print",
	`{"Src":"n0","Dest":"n1","Body":{}}`:   "lower case",
	`{"src":"","dest":"n1","body":{}}`:     "node_id",
	`{"src":"n0","dest":"n01","body":{}}`:  "node_ids",
	`{"src":"n0","dest":"c\"","body":{}}`:  "node_ids",
	`{"src":"n0","dest":"n1","body":null}`: "is an object",
}

func TestParse(t *testing.T) {
	for line, cause := range lines {
		if _, wrong := New(Config{Nodes: 2}, echo(), 1).parse([]byte(line)); cause == "" {
			require.Nil(t, wrong, line)
		} else {
			require.Contains(t, wrong.Detail, cause, line)
		}
	}
}

func FuzzParse(f *testing.F) {
	for line := range lines {
		mutants.Add(f, []byte(line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		m, wrong := New(Config{Nodes: 2}, echo(), 1).parse(line)
		if wrong != nil {
			return
		}
		require.True(t, json.Valid(m.Line(1)))
		_, r := m.String(), sim.NewRand(1)
		for _, s := range newServices(nil).byName {
			require.True(t, json.Valid([]byte(jepsen.Text(s.serve(m.Src, m.decode(), &r)))))
		}
	})
}
