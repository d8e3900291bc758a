package main

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
)

// burstWriters is the number of a burst's writes that are in flight.
const burstWriters = 200

// sampleBurst returns the number of writes in the run's burst, which is most often 0. etcd has queues and batches of
// 100 to 5,000 entries that no setting shortens. Only a burst fills them, and it costs as much as several runs.
func sampleBurst() int {
	switch n := rand.IntN(32); {
	case n == 0:
		return 8000
	case n < 4:
		return 1000
	}
	return 0
}

// writeBurst writes one key as fast as it can, starting at a random time. The interceptor checks the responses.
func (c *cluster) writeBurst(ctx context.Context, writes int) {
	if writes == 0 {
		return
	}
	time.Sleep(rand.N(*duration))
	key := pick(randomKey(batched), unwatched)
	var started atomic.Int64
	var writers sync.WaitGroup
	for range burstWriters {
		writers.Go(func() {
			for ctx.Err() == nil && started.Add(1) <= int64(writes) {
				m := c.randomMember()
				if m == nil {
					return
				}
				ctx, cancel := context.WithTimeout(ctx, *timeout)
				// A writer stays with a member that works, so that one that hangs does not slow the burst down.
				for c.putNewValue(ctx, m, key) && started.Add(1) <= int64(writes) {
				}
				cancel()
			}
		})
	}
	writers.Wait()
}

func (c *cluster) putNewValue(ctx context.Context, m *member, key string) (ok bool) {
	_, err := m.Put(ctx, key, c.newValue())
	return err == nil
}
