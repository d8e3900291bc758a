package grpc

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	pb "google.golang.org/grpc/interop/grpc_testing"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"lightcone/sim/clustertest"
)

// idKey is the metadata that tells the server which call it handles.
const idKey = "call-id"

// call is the plan of one RPC, which both ends follow, and a record of what the server has done.
type call struct {
	id           int64
	streaming    bool
	requests     []int         // the size of each message
	responses    []int         // likewise
	timeout      time.Duration // zero means no deadline
	cancelAfter  time.Duration // zero means never
	waitForReady bool
	readDelay    time.Duration // before each read of a stream, so that flow control holds up the sender
	work         time.Duration // how long the handler waits before it returns
	refused      bool          // the handler returns FailedPrecondition

	started  atomic.Bool // a handler has seen the call
	finished atomic.Bool // that handler has done all of its work
}

func (c *call) String() string { return fmt.Sprint("call ", c.id) }

// newCall samples a call.
func (k *cluster) newCall() *call {
	c := &call{
		id:           k.lastID.Add(1),
		streaming:    pick(false, true),
		timeout:      pick(0, rand.N(20*time.Millisecond), time.Second, 5*time.Second),
		cancelAfter:  pick(0, 0, rand.N(20*time.Millisecond), rand.N(2*time.Second)),
		waitForReady: pick(false, true),
		readDelay:    pick(0, rand.N(100*time.Millisecond)),
		work:         rand.N(pick(10*time.Millisecond, time.Second)),
		refused:      rand.N(8) == 0,
	}
	sizes := func() []int {
		count := 1
		if c.streaming {
			count = rand.N(6)
		}
		list := make([]int, count)
		for i := range list {
			list[i] = rand.N(1 + k.largestMessage>>rand.N(8))
		}
		return list
	}
	c.requests = sizes()
	c.responses = sizes()
	k.calls.Store(c.id, c)
	return c
}

// payload returns message i of the requests or the responses. Its text names the call and the position.
func (c *call) payload(sizes []int, i int) *pb.Payload {
	text := fmt.Appendf(nil, "%d.%d ", c.id, i)
	return &pb.Payload{Body: bytes.Repeat(text, sizes[i]/len(text))}
}

func (c *call) check(sizes []int, i int, got *pb.Payload) {
	if i >= len(sizes) || !bytes.Equal(got.GetBody(), c.payload(sizes, i).Body) {
		clustertest.Fail("messages arrive unchanged and in order", "message %d of %v is %.40q", i, c, got.GetBody())
	}
}

func (c *call) checkComplete(sizes []int, received int) {
	if received != len(sizes) {
		clustertest.Fail("a stream ends after its last message", "%v ended after %d of %d", c, received, len(sizes))
	}
}

// run makes the call and checks its outcome.
func (c *call) run(client pb.TestServiceClient) error {
	ctx := metadata.AppendToOutgoingContext(context.Background(), idKey, fmt.Sprint(c.id))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	limit, name := faultsEnd+recoveryLimit, "a call without a deadline"
	if c.timeout > 0 {
		var release func()
		ctx, release = context.WithTimeout(ctx, c.timeout)
		defer release()
		limit, name = c.timeout, "a call past its deadline"
	}
	if c.cancelAfter > 0 && c.cancelAfter < limit {
		defer time.AfterFunc(c.cancelAfter, cancel).Stop()
		limit, name = c.cancelAfter, "a canceled call"
	}
	exchange := c.unary
	if c.streaming {
		exchange = c.stream
	}
	var err error
	clustertest.Within(limit+slack, name, func() { err = exchange(ctx, client) })
	c.checkStatus(status.Convert(err))
	return err
}

func (c *call) checkStatus(s *status.Status) {
	var possible bool
	switch s.Code() {
	case codes.OK:
		possible = c.finished.Load() && !c.refused
	case codes.FailedPrecondition:
		possible = c.finished.Load() && c.refused && s.Message() == c.String()
	case codes.DeadlineExceeded:
		possible = c.timeout > 0
	case codes.Canceled, codes.Unavailable: // either end may shut down at any time
		possible = true
	}
	if !possible {
		clustertest.Fail("the status says what happened", "%v ended with %v: %s", c, s.Code(), s.Message())
	}
}

func (c *call) unary(ctx context.Context, client pb.TestServiceClient) error {
	request := &pb.SimpleRequest{Payload: c.payload(c.requests, 0)}
	response, err := client.UnaryCall(ctx, request, grpc.WaitForReady(c.waitForReady))
	if err == nil {
		c.check(c.responses, 0, response.Payload)
	}
	return err
}

// stream sends and receives in two goroutines, since flow control could otherwise block both ends.
func (c *call) stream(ctx context.Context, client pb.TestServiceClient) error {
	stream, err := client.FullDuplexCall(ctx, grpc.WaitForReady(c.waitForReady))
	if err != nil {
		return err
	}
	var sender sync.WaitGroup
	defer sender.Wait()
	ended := make(chan struct{})
	defer close(ended)
	sender.Go(func() {
		for i := range c.requests {
			if stream.Send(&pb.StreamingOutputCallRequest{Payload: c.payload(c.requests, i)}) != nil {
				// The stream is over, so Recv reports its status after the responses that have already arrived.
				draining := time.Duration(len(c.responses)+1) * c.readDelay
				clustertest.Within(draining+slack, "a stream whose Send has failed", func() { <-ended })
				return
			}
		}
		stream.CloseSend()
	})
	for received := 0; ; received++ {
		time.Sleep(c.readDelay)
		response, err := stream.Recv()
		if err == io.EOF {
			c.checkComplete(c.responses, received)
			return nil
		}
		if err != nil {
			return err
		}
		c.check(c.responses, received, response.Payload)
	}
}
