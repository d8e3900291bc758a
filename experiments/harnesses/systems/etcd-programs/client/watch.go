package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
)

// watch follows a range of keys. It uses gRPC directly, since the client library resumes and filters on its own.
// The history checks that it is reliable and atomic: a revision that it skips or splits contradicts other responses.
type watch struct {
	*history
	first, end []byte
	next       int64 // the lowest revision that may still arrive; 0 until a watch from the current revision knows it
}

// watchRandomly runs one watch after the other, from current, past and future revisions, until ctx ends.
func (c *cluster) watchRandomly(ctx context.Context) {
	for ctx.Err() == nil {
		first, end := randomRange()
		w := watch{history: c.history, first: []byte(first), end: []byte(end)}
		distance := rand.Int64N(pick[int64](3, 30, 300))
		latest := c.latest().fact
		past := max(1, latest-distance)
		future := latest + 1 + distance
		compacted := c.oldestKept() - 1 // the oldest revision that a watch may still start from
		w.next = pick(0, 0, past, compacted, future, future)

		lifetime, cancel := context.WithTimeout(ctx, pick(time.Second, 3*time.Second, 10*time.Second))
		for compacted := false; !compacted && lifetime.Err() == nil; time.Sleep(50 * time.Millisecond) {
			// A broken watch resumes on any member.
			if m := c.randomMember(); m != nil {
				compacted, _ = w.follow(lifetime, m, c.asksForProgress, 0)
			}
		}
		cancel()
	}
}

// follow receives events from a member until the stream breaks, or the watch has passed the revision last, if that is
// not 0. It reports whether the revisions that the watch needs are compacted.
func (w *watch) follow(ctx context.Context, m *member, asksForProgress bool, last int64) (compacted bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := pb.NewWatchClient(m.ActiveConnection()).Watch(ctx)
	if err != nil {
		return false, err
	}
	create := &pb.WatchCreateRequest{
		Key:            w.first,
		RangeEnd:       w.end,
		StartRevision:  w.next,
		PrevKv:         pick(false, true),
		ProgressNotify: pick(false, true),
	}
	err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	if err != nil {
		return false, err
	}
	if asksForProgress {
		go requestProgress(stream)
	}
	for last == 0 || w.next <= last {
		response, err := stream.Recv()
		if err != nil {
			return false, err
		}
		source := describe(fmt.Sprintf("a watch from revision %d", create.StartRevision), m.address)
		switch {
		case response.CompactRevision != 0:
			w.sawCompacted(response.CompactRevision-1, source)
			return true, nil
		case response.Canceled:
			return false, fmt.Errorf("watch canceled: %s", response.CancelReason)
		case response.Created:
		case len(response.Events) == 0:
			w.advance(response.Header.Revision+1, "a progress notification of "+source)
		default:
			w.receive(response.Events, source)
		}
	}
	return false, nil
}

// requestProgress asks for progress notifications until the stream ends.
func requestProgress(stream pb.Watch_WatchClient) {
	progress := &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}
	for {
		time.Sleep(rand.N(time.Second))
		if stream.Send(&pb.WatchRequest{RequestUnion: progress}) != nil {
			return
		}
	}
}

// advance records that the watch has delivered all events before a revision.
func (w *watch) advance(next int64, source string) {
	if w.next != 0 {
		for _, key := range keysIn(w.first, w.end) {
			w.sawNoChange(key, w.next, next-1, source)
		}
	}
	w.next = max(w.next, next)
}

// receive checks the events of one response, a revision at a time.
func (w *watch) receive(events []*mvccpb.Event, source string) {
	for len(events) > 0 {
		revision := events[0].Kv.ModRevision
		if revision < w.next {
			violation("a watch is ordered and unique", "%s delivered revision %d, want at least %d", source, revision, w.next)
		}
		w.advance(revision, source)
		changes := map[string]change{}
		var kvs []*mvccpb.KeyValue
		for len(events) > 0 && events[0].Kv.ModRevision == revision {
			changes[string(events[0].Kv.Key)] = w.sawEvent(events[0], source)
			kvs = append(kvs, events[0].Kv)
			events = events[1:]
		}
		byKey(w.first, w.end, kvs, source)
		w.sawChanges(keysIn(w.first, w.end), revision, changes, source)
		w.sawRevision(revision, source)
		w.next = revision + 1
	}
}

func (w *watch) sawEvent(event *mvccpb.Event, source string) change {
	at := position{string(event.Kv.Key), event.Kv.ModRevision}
	if event.PrevKv != nil {
		w.sawState(position{at.key, at.revision - 1}, event.PrevKv, source)
	}
	if event.Type == mvccpb.DELETE {
		return deleted
	}
	w.sawState(at, event.Kv, source)
	return setTo(event.Kv.Value)
}
