package main

import (
	"context"
	"math/rand/v2"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// This file has the requests for several keys. The interceptor checks their responses.

// recentRevision returns a revision that has existed. It is often the latest one.
func (c *cluster) recentRevision() int64 {
	return max(1, c.latest().fact-rand.Int64N(pick[int64](1, 5, 50)))
}

func (c *cluster) readRange(ctx context.Context, m *member) {
	first, end := randomRange()
	options := []clientv3.OpOption{clientv3.WithRange(end)}
	if rand.IntN(3) == 0 {
		options = append(options, clientv3.WithSerializable())
	}
	if rand.IntN(3) == 0 {
		options = append(options, clientv3.WithRev(c.recentRevision()))
	}
	_, _ = m.Get(ctx, first, options...)
}

func (c *cluster) deleteRange(ctx context.Context, m *member) {
	_, _ = m.Delete(ctx, pick(batched, randomKey(batched)), clientv3.WithPrefix(), clientv3.WithPrevKV())
}

// transact changes some keys if one key is older than a revision, and otherwise only reads.
func (c *cluster) transact(ctx context.Context, m *member) {
	guard := randomKey(batched)
	limit := c.recentRevision() + 1
	// Both branches start with a response that has the guard's state, from which the condition can be checked.
	writes := []clientv3.Op{clientv3.OpPut(guard, c.newValue(), clientv3.WithPrevKV())}
	for _, key := range keysIn([]byte(batched), []byte(batched+"~")) {
		if key != guard && pick(false, true) {
			put := clientv3.OpPut(key, c.newValue())
			writes = append(writes, pick(put, put, clientv3.OpDelete(key, clientv3.WithPrevKV())))
		}
	}
	writes = append(writes, clientv3.OpGet(batched, clientv3.WithPrefix()))
	older := clientv3.Compare(clientv3.ModRevision(guard), "<", limit)
	response, err := m.Txn(ctx).If(older).Then(writes...).Else(clientv3.OpGet(guard)).Commit()
	if err != nil {
		return
	}
	modified := response.Responses[0].GetResponsePut().GetPrevKv().GetModRevision()
	for _, kv := range response.Responses[0].GetResponseRange().GetKvs() {
		modified = kv.ModRevision
	}
	if response.Succeeded != (modified < limit) {
		violation("a transaction follows its condition", "%s found that %s's revision %d < %d is %v",
			describe("a transaction", m.address), guard, modified, limit, response.Succeeded)
	}
}
