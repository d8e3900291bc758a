package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const leaseTTL = 2 * time.Second

// shortestLife allows for a member's clock to run faster than the client's.
const shortestLife = leaseTTL * 8 / 10

// useLease grants a lease and attaches keys to it. It may renew the lease, and then revokes it or lets it expire.
func (c *cluster) useLease(_ context.Context, m *member) {
	ctx, cancel := context.WithTimeout(context.Background(), leaseTTL)
	defer cancel()
	requested := time.Now()
	lease, err := m.Grant(ctx, int64(leaseTTL.Seconds()))
	if err != nil {
		return
	}
	attach := func(m *member) error {
		_, err := m.Put(ctx, randomKey(leased), c.newValue(), clientv3.WithLease(lease.ID))
		return err
	}
	for range 1 + rand.IntN(3) {
		other := pick(c.members...)
		if err := attach(other); errors.Is(err, rpctypes.ErrLeaseNotFound) && time.Since(requested) < shortestLife {
			violation("a lease lasts for its TTL", "lease %x is unknown to %s, %v after it was requested for %v",
				lease.ID, describe("a put", other.address), time.Since(requested), leaseTTL)
		}
		time.Sleep(rand.N(leaseTTL / 4))
	}
	if pick(false, true) {
		_, _ = m.KeepAliveOnce(ctx, lease.ID)
	}
	if pick(false, true) {
		return
	}
	if _, err := m.Revoke(ctx, lease.ID); err != nil {
		return
	}
	other := pick(c.members...)
	if attach(other) == nil {
		violation("a revoked lease is gone", "%s used lease %x", describe("a put", other.address), lease.ID)
	}
	response, err := other.Get(ctx, leased, clientv3.WithPrefix())
	if err != nil {
		return
	}
	for _, kv := range response.Kvs {
		if kv.Lease == int64(lease.ID) {
			violation("a revoked lease is gone", "%s found %s with lease %x", describe("a read", other.address), kv.Key, lease.ID)
		}
	}
}
