package grpc

import (
	"context"
	"log"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	pb "google.golang.org/grpc/interop/grpc_testing"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"

	"lightcone/sim/clustertest"
)

// goAwayTimeout is how long gRPC waits for an unresponsive network when it closes a connection. The doc comment of Close
// gives no limit. This one is from grpc-go's pull request 7371, which made Close stop waiting for the network.
const goAwayTimeout = 5 * time.Second

// runClient is the main function of the client.
func (k *cluster) runClient() error {
	var channels sync.WaitGroup
	for range k.channels {
		channels.Go(func() {
			for last := false; !last; {
				life := rand.N(k.channelLife)
				last = life > untilCalm()
				k.useChannel(min(life, untilCalm()), last)
			}
		})
	}
	channels.Wait()
	return nil
}

// useChannel opens a ClientConn, makes calls for the given time, and closes it while calls may be pending.
// The last ClientConn has lived through the end of the faults, and must recover from them.
func (k *cluster) useChannel(life time.Duration, last bool) {
	conn := k.open()
	client := pb.NewTestServiceClient(conn)
	var closing atomic.Bool
	var callers sync.WaitGroup
	for range k.callers {
		callers.Go(func() {
			for !closing.Load() && !calm() {
				k.newCall().run(client)
				time.Sleep(rand.N(k.thinkTime))
			}
		})
	}
	time.Sleep(life)
	if last {
		callers.Wait()
		k.awaitSuccess(client)
	}

	closing.Store(true)
	log.Println("Close in the state", conn.GetState())
	limit := time.Duration(len(k.servers))*goAwayTimeout + slack
	clustertest.Within(limit, "ClientConn.Close", func() { conn.Close() })
	if state := conn.GetState(); state != connectivity.Shutdown {
		clustertest.Fail("Close shuts the channel down", "its state is %v", state)
	}
	// A connection that was already closing holds its calls until it has sent its GOAWAY.
	clustertest.Within(goAwayTimeout+k.thinkTime+slack, "a call on a closed ClientConn", callers.Wait)
	if c := k.newCall(); c.run(client) == nil {
		clustertest.Fail("Close shuts the channel down", "%v has succeeded", c)
	}
}

func (k *cluster) open() *grpc.ClientConn {
	var state resolver.State
	for _, name := range k.servers {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: name + ":50051"})
	}
	addresses := manual.NewBuilderWithScheme("fixed")
	addresses.InitialState(state)
	conn, err := grpc.NewClient("fixed:///test", append(randomDialOptions(), grpc.WithResolvers(addresses))...)
	if err != nil {
		clustertest.Fail("the options are valid", "%v", err)
	}
	return conn
}

// awaitSuccess returns once a unary and a streaming call have succeeded.
func (k *cluster) awaitSuccess(client pb.TestServiceClient) {
	succeeded := map[bool]bool{}
	for len(succeeded) < 2 {
		c := k.newCall()
		c.timeout = 10 * time.Second
		c.cancelAfter = 0
		c.refused = false
		err := c.run(client)
		if err == nil {
			succeeded[c.streaming] = true
			continue
		}
		if -untilCalm() > recoveryLimit {
			clustertest.Fail("calls succeed after the faults", "%v: %v", c, err)
		}
		time.Sleep(time.Second)
	}
}

// dialer makes the connections of a ClientConn.
type dialer struct {
	// watched checks the keepalive. Some runs do without, since gRPC sets TCP_USER_TIMEOUT only on a bare TCPConn.
	watched bool
}

func (d dialer) dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	resizeSocket(conn)
	if d.watched {
		return watchedConn{conn}, nil
	}
	return conn, nil
}

// watchedConn checks that the keepalive closes a connection on which nothing arrives.
type watchedConn struct{ net.Conn }

func (c watchedConn) Read(b []byte) (n int, err error) {
	// gRPC looks for new data only when a timer fires, so it can notice the silence one timeout late.
	const limit = pingInterval + 2*pingTimeout + goAwayTimeout + slack
	clustertest.Within(limit, "a read from a silent connection with keepalive", func() { n, err = c.Conn.Read(b) })
	return n, err
}
