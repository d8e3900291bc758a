package main

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// requireAgreement checks that every member works again after the faults, and has the same contents.
func (c *cluster) requireAgreement() {
	for _, m := range c.members {
		m.require("every member serves again", func(ctx context.Context) error {
			if _, err := m.Get(ctx, firstKey, clientv3.WithRange(endKey)); err != nil {
				return err
			}
			_, err := m.Put(ctx, randomKey(batched), c.newValue())
			return err
		})
	}
	revision := c.latest().fact
	for _, m := range c.members {
		for i := range *keys {
			m.require("every member serves again", func(context.Context) error { return c.load.do(m, "get", keyName(i)) })
		}
		m.require("every member serves again", func(ctx context.Context) error {
			if _, err := m.Get(ctx, firstKey, clientv3.WithRange(endKey), clientv3.WithRev(revision)); err != nil {
				return err
			}
			return c.compareHash(ctx, m, revision)
		})
		m.require("a watch catches up", func(ctx context.Context) error {
			w := watch{history: c.history, first: []byte(firstKey), end: []byte(endKey), next: c.oldestKept()}
			_, err := w.follow(ctx, m, false, revision)
			return err
		})
	}
	for _, key := range allKeys() {
		c.replay(key)
	}
	for _, m := range c.members {
		m.require("leases expire", m.checkNoLeasedKeys)
	}
}

func (m *member) checkNoLeasedKeys(ctx context.Context) error {
	response, err := m.Get(ctx, leased, clientv3.WithPrefix())
	if err == nil && len(response.Kvs) > 0 {
		return fmt.Errorf("%s still exists, with lease %x", response.Kvs[0].Key, response.Kvs[0].Lease)
	}
	return err
}

// require retries an attempt until it succeeds, or the time for recovery has passed.
func (m *member) require(property string, attempt func(context.Context) error) {
	eventually(property, m.address, func() error {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		return attempt(ctx)
	})
}
