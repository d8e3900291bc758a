package kv

import (
	"time"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// burst is a client's part in a hunted.Burst. It replaces a few operations of the workload.
type burst struct {
	at, until     time.Duration // as sim.Env.Elapsed tells them
	write         Ask           // the same for all clients with the same workload
	writes, reads int           // those that are still to come
}

// readsAfterBurst is more than one, since replicas that disagree show only to reads at different servers.
const readsAfterBurst = 2

// burstWrite returns a write of a workload. It returns false unless the workload can have a burst; see hunted.Client.
func burstWrite(w Workload, seed uint64) (write Ask, ok bool) {
	switch w := w.(type) {
	case Some:
		return burstWrite(w.Of, seed)
	case Plain:
		w.Ops = 0
		return sampleWrite(w, seed)
	case hunted.RandomWorkload:
		return sampleWrite(w.(Workload), seed)
	}
	return Ask{}, false
}

// sampleWrite returns a put or an append of a workload, and false unless the workload has gets too. Only those writes always
// leave a value that tells them apart.
func sampleWrite(w Workload, seed uint64) (write Ask, ok bool) {
	const samples = 1000
	r := sim.NewRand(seed)
	hasWrite := false
	hasRead := false
	for i := 0; i < samples && !(hasWrite && hasRead); i++ {
		ask, more := w.Next(0, &r)
		if !more {
			break
		}
		if !hasWrite && (ask.Kind == Put || ask.Kind == Append) {
			write = ask
			hasWrite = true
		}
		hasRead = hasRead || ask.Kind == Get
	}
	return write, hasWrite && hasRead
}

// replace changes the next operation if the burst has begun by the time that it is due. It returns when it is due then.
func (b *burst) replace(next *Ask, now, due time.Duration) time.Duration {
	const haste = 100 // the writes are so close together that they overlap, but their order still varies
	switch {
	case due < b.at:
	case b.writes > 0 && now < b.until:
		b.writes--
		due = max(now, b.at) + next.Wait/haste
		*next = b.write
	case b.reads > 0:
		b.reads--
		due = max(due, b.until+next.Wait)
		*next = Ask{Kind: Get, Key: b.write.Key}
	}
	return due
}
