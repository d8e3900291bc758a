package main

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// request is the input of an operation. No two requests have the same value, so a read identifies its write.
type request struct {
	key, value, expect string
}

// operations holds the functions that send a request. Each returns the fields of its "ok" line.
var operations = map[string]func(context.Context, clientv3.KV, request) (line, error){
	"get":    get,
	"put":    put,
	"cas":    compareAndSwap,
	"delete": remove,
}

// workload sends operations and reports them.
type workload struct {
	cluster clientv3.KV
	mix     []string
	lastID  atomic.Int64
	latest  sync.Map // the value last read or written for each key, so that a cas often succeeds
}

func newWorkload(cluster clientv3.KV, mix []string) (*workload, error) {
	for _, op := range mix {
		if operations[op] == nil {
			return nil, fmt.Errorf("-operations has %q, want one of %q", op, slices.Sorted(maps.Keys(operations)))
		}
	}
	return &workload{cluster: cluster, mix: mix}, nil
}

// doRandom does a random operation. Faults cause errors, and only the history says whether those are acceptable.
func (w *workload) doRandom() {
	_ = w.do(w.cluster, w.mix[rand.IntN(len(w.mix))], keyName(rand.IntN(*keys)))
}

// do does one operation. It reports no outcome after an error, since a write may still take effect.
func (w *workload) do(kv clientv3.KV, op, key string) error {
	id := w.lastID.Add(1)
	r := request{key: key}
	invoke := line{"id": id, "op": op, "key": key}
	if op == "put" || op == "cas" {
		r.value = fmt.Sprint(id)
		invoke["value"] = r.value
	}
	if op == "cas" {
		latest, _ := w.latest.LoadOrStore(key, "never written")
		r.expect = latest.(string)
		invoke["expect"] = r.expect
	}
	ctx, cancel := context.WithTimeout(context.Background(), *timeout)
	defer cancel()

	report("invoke", invoke)
	result, err := operations[op](ctx, kv, r)
	if err != nil {
		return err
	}
	result["id"] = id
	report("ok", result)

	if value, found := result["value"]; found {
		w.latest.Store(key, value)
	} else if op == "put" || result["swapped"] == true {
		w.latest.Store(key, r.value)
	}
	return nil
}

func get(ctx context.Context, kv clientv3.KV, r request) (line, error) {
	response, err := kv.Get(ctx, r.key)
	if err != nil || len(response.Kvs) == 0 {
		return line{}, err
	}
	return line{"value": string(response.Kvs[0].Value)}, nil
}

func put(ctx context.Context, kv clientv3.KV, r request) (line, error) {
	_, err := kv.Put(ctx, r.key, r.value)
	return line{}, err
}

func compareAndSwap(ctx context.Context, kv clientv3.KV, r request) (line, error) {
	unchanged := clientv3.Compare(clientv3.Value(r.key), "=", r.expect)
	response, err := kv.Txn(ctx).If(unchanged).Then(clientv3.OpPut(r.key, r.value)).Commit()
	if err != nil {
		return nil, err
	}
	return line{"swapped": response.Succeeded}, nil
}

func remove(ctx context.Context, kv clientv3.KV, r request) (line, error) {
	response, err := kv.Delete(ctx, r.key)
	if err != nil {
		return nil, err
	}
	return line{"found": response.Deleted > 0}, nil
}
