package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
)

var started = time.Now()

// describe names a response in the message of a violation.
func describe(what, member string) string {
	return fmt.Sprintf("%s on %s at %v", what, member, time.Since(started).Round(100*time.Microsecond))
}

// interceptor adds every response of a member's KV service to the history, so that no operation can forget a check.
func (h *history) interceptor(member string) grpc.UnaryClientInterceptor {
	return func(ctx context.Context, method string, request, response any, conn *grpc.ClientConn,
		invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
		before := h.latest()
		err := invoke(ctx, method, request, response, conn, options...)
		if err != nil {
			if r, ok := request.(*pb.RangeRequest); ok {
				h.checkRefusal(r, rpctypes.Error(err), before, describe("a read", member))
			}
			return err
		}
		e := exchange{history: h, changes: map[string]change{}}
		linearizable := true
		switch r := request.(type) {
		case *pb.RangeRequest:
			response := response.(*pb.RangeResponse)
			e.begin(response.Header, describe("a read", member))
			e.read(r, response)
			linearizable = !r.Serializable
		case *pb.PutRequest:
			e.begin(response.(*pb.PutResponse).Header, describe("a put", member))
			e.changes[string(r.Key)] = setTo(r.Value)
		case *pb.DeleteRangeRequest:
			response := response.(*pb.DeleteRangeResponse)
			e.begin(response.Header, describe("a delete", member))
			e.delete(r, response)
		case *pb.TxnRequest:
			response := response.(*pb.TxnResponse)
			e.begin(response.Header, describe("a transaction", member))
			e.transact(r, response)
		default:
			return nil
		}
		if linearizable {
			e.checkOrder(before)
		}
		e.finish()
		return nil
	}
}

// checkRefusal checks that a member had a reason to refuse a read of a past revision.
func (h *history) checkRefusal(r *pb.RangeRequest, err error, before claim[int64], source string) {
	if errors.Is(err, rpctypes.ErrCompacted) {
		h.sawCompacted(r.Revision, source)
	}
	if errors.Is(err, rpctypes.ErrFutureRev) && !r.Serializable && r.Revision <= before.fact {
		violation("revisions never go back", "revision %d is in the future for %s, which began after revision %d in %s",
			r.Revision, source, before.fact, before.source)
	}
}

// exchange is a successful request and its response.
type exchange struct {
	*history
	source   string
	revision int64
	changes  map[string]change
	previous map[string]*mvccpb.KeyValue // the states that the request replaced or compared; nil for a missing key
}

func (e *exchange) begin(header *pb.ResponseHeader, source string) {
	e.revision = header.Revision
	e.source = source
	e.previous = map[string]*mvccpb.KeyValue{}
}

func (e *exchange) read(r *pb.RangeRequest, response *pb.RangeResponse) {
	revision := r.Revision
	if revision == 0 {
		revision = e.revision
	}
	for key, kv := range byKey(r.Key, r.RangeEnd, response.Kvs, e.source) {
		e.sawState(position{key, revision}, kv, e.source)
	}
}

func (e *exchange) delete(r *pb.DeleteRangeRequest, response *pb.DeleteRangeResponse) {
	if !r.PrevKv { // only requests for a single key omit it
		if response.Deleted > 0 {
			e.changes[string(r.Key)] = deleted
		}
		return
	}
	for key, kv := range byKey(r.Key, r.RangeEnd, response.PrevKvs, e.source) {
		e.previous[key] = kv
		if kv != nil {
			e.changes[key] = deleted
		}
	}
}

// transact relies on the workload's transactions to read only after their last write, and to change a key only once.
func (e *exchange) transact(r *pb.TxnRequest, response *pb.TxnResponse) {
	branch := r.Failure
	if response.Succeeded {
		branch = r.Success
	}
	for i, op := range branch {
		result := response.Responses[i]
		if put := op.GetRequestPut(); put != nil {
			e.changes[string(put.Key)] = setTo(put.Value)
			if put.PrevKv {
				e.previous[string(put.Key)] = result.GetResponsePut().PrevKv
			}
		} else if remove := op.GetRequestDeleteRange(); remove != nil {
			e.delete(remove, result.GetResponseDeleteRange())
		} else {
			e.read(op.GetRequestRange(), result.GetResponseRange())
		}
	}
}

// checkOrder compares the revision with the highest one that was known when the request began.
func (e *exchange) checkOrder(before claim[int64]) {
	if e.revision < before.fact {
		violation("revisions never go back", "revision %d in %s, which began after revision %d in %s",
			e.revision, e.source, before.fact, before.source)
	}
	if e.revision == before.fact && len(e.changes) > 0 {
		violation("every write has a new revision", "revision %d in %s, which began after the same revision in %s",
			e.revision, e.source, before.source)
	}
}

func (e *exchange) finish() {
	e.sawRevision(e.revision, e.source)
	previous := e.revision
	if len(e.changes) > 0 {
		previous--
		e.sawChanges(allKeys(), e.revision, e.changes, e.source)
	}
	for key, kv := range e.previous {
		e.sawState(position{key, previous}, kv, e.source)
	}
}

// sawChanges records all that a revision did to some keys.
func (h *history) sawChanges(keys []string, revision int64, changes map[string]change, source string) {
	for _, key := range keys {
		c, found := changes[key]
		if !found {
			c = unchanged
		}
		h.sawChange(position{key, revision}, c, source)
	}
}

// byKey returns the result for every key of a range, which is nil for a key that the response lacks.
func byKey(first, end []byte, kvs []*mvccpb.KeyValue, source string) map[string]*mvccpb.KeyValue {
	found := map[string]*mvccpb.KeyValue{}
	for _, key := range keysIn(first, end) {
		found[key] = nil
	}
	for _, kv := range kvs {
		if earlier, requested := found[string(kv.Key)]; !requested || earlier != nil {
			violation("a response has only the requested keys, once each", "%s has %q", source, kv.Key)
		}
		found[string(kv.Key)] = kv
	}
	return found
}
