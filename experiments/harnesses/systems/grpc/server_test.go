package grpc

import (
	"context"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	pb "google.golang.org/grpc/interop/grpc_testing"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"lightcone/sim/clustertest"
)

// server is one grpc.Server, from Serve to Stop.
type server struct {
	pb.UnimplementedTestServiceServer
	*cluster
	handlers atomic.Int64 // how many are running
	drained  atomic.Bool  // GracefulStop has returned, without a call to Stop
}

// runServer is the main function of a server. It stops and replaces its grpc.Server until the faults end.
func (k *cluster) runServer() error {
	for {
		listener, err := net.Listen("tcp", ":50051")
		if err != nil {
			return err
		}
		s := &server{cluster: k}
		g := grpc.NewServer(randomServerOptions()...)
		pb.RegisterTestServiceServer(g, s)
		served := make(chan error, 1)
		go func() { served <- g.Serve(resizingListener{listener}) }()

		life := rand.N(k.serverLife)
		if life > untilCalm() {
			return <-served
		}
		time.Sleep(life)
		s.stop(g)
		clustertest.Within(faultsEnd+slack, "Serve after a stop", func() { err = <-served })
		if err != nil && err != grpc.ErrServerStopped {
			clustertest.Fail("Serve returns nil after a stop", "it returned %v", err)
		}
	}
}

// stop calls Stop, GracefulStop, or GracefulStop with a Stop after a timeout, as the guide recommends.
func (s *server) stop(g *grpc.Server) {
	// A stop waits for handshakes and pending calls, and a pause or a partition can hold up both.
	const limit = faultsEnd + recoveryLimit
	how := pick("Stop", "GracefulStop", "GracefulStop and Stop")
	log.Println(how)
	switch how {
	case "Stop":
		clustertest.Within(limit, how, g.Stop)
	case "GracefulStop":
		clustertest.Within(limit, how, g.GracefulStop)
		s.drained.Store(true)
		if n := s.handlers.Load(); n > 0 {
			clustertest.Fail("GracefulStop waits for pending calls", "%d handlers are still running", n)
		}
	default:
		timer := time.AfterFunc(rand.N(time.Second), g.Stop)
		clustertest.Within(limit, how, g.GracefulStop)
		timer.Stop()
	}
}

type resizingListener struct{ net.Listener }

func (l resizingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		resizeSocket(conn)
	}
	return conn, err
}

// handle finds the call that a handler serves, and runs exchange for its messages.
func (s *server) handle(ctx context.Context, exchange func(*call) error) error {
	s.handlers.Add(1)
	defer s.handlers.Add(-1)
	id, _ := strconv.ParseInt(metadata.ValueFromIncomingContext(ctx, idKey)[0], 10, 64)
	found, _ := s.calls.Load(id)
	c := found.(*call)

	// Without a retry policy, gRPC retries only calls that no handler has seen.
	if c.started.Swap(true) {
		clustertest.Fail("a call runs at most once", "%v ran again", c)
	}
	if s.drained.Load() {
		clustertest.Fail("no call starts after GracefulStop", "%v has started", c)
	}
	if _, has := ctx.Deadline(); has != (c.timeout > 0) {
		clustertest.Fail("the deadline reaches the server", "%v has a deadline there: %t", c, has)
	}
	if err := exchange(c); err != nil {
		return err
	}
	select {
	case <-time.After(c.work):
	case <-ctx.Done():
		return status.FromContextError(ctx.Err()).Err()
	}
	c.finished.Store(true)
	if c.refused {
		return status.Error(codes.FailedPrecondition, c.String())
	}
	return nil
}

func (s *server) UnaryCall(ctx context.Context, r *pb.SimpleRequest) (*pb.SimpleResponse, error) {
	response := &pb.SimpleResponse{}
	err := s.handle(ctx, func(c *call) error {
		c.check(c.requests, 0, r.Payload)
		response.Payload = c.payload(c.responses, 0)
		return nil
	})
	return response, err
}

// FullDuplexCall sends a response after each request, and the remaining responses at the end.
func (s *server) FullDuplexCall(stream pb.TestService_FullDuplexCallServer) error {
	return s.handle(stream.Context(), func(c *call) error {
		sent := 0
		sendUpTo := func(n int) error {
			for ; sent < min(n, len(c.responses)); sent++ {
				response := &pb.StreamingOutputCallResponse{Payload: c.payload(c.responses, sent)}
				if err := stream.Send(response); err != nil {
					return err
				}
			}
			return nil
		}
		for received := 0; ; received++ {
			time.Sleep(c.readDelay)
			request, err := stream.Recv()
			if err == io.EOF {
				c.checkComplete(c.requests, received)
				return sendUpTo(len(c.responses))
			}
			if err != nil {
				return err
			}
			c.check(c.requests, received, request.Payload)
			if err := sendUpTo(received + 1); err != nil {
				return err
			}
		}
	})
}
