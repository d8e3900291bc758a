package grpc

import (
	"fmt"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
)

// settings is what a seed samples for the whole run. Options that no check depends on are sampled anew for each Server
// and ClientConn.
type settings struct {
	channels       int           // how many ClientConns are open at a time
	callers        int           // for each ClientConn
	largestMessage int           // in bytes
	thinkTime      time.Duration // the longest wait between two calls of a caller
	channelLife    time.Duration // the longest time until a ClientConn is closed
	serverLife     time.Duration // the longest time until a Server is stopped
}

func randomSettings() settings {
	return settings{
		channels:       pick(1, 2, 4),
		callers:        pick(1, 2, 4),
		largestMessage: pick(100, 2_000, 100_000),
		thinkTime:      pick(time.Second, 4*time.Second),
		channelLife:    pick(faultsEnd/10, faultsEnd/3, 2*faultsEnd),
		serverLife:     pick(faultsEnd/3, 2*faultsEnd, 100*faultsEnd),
	}
}

// The client's keepalive. gRPC allows no shorter interval.
const (
	pingInterval = 10 * time.Second
	pingTimeout  = 2 * time.Second
)

// randomBuffer returns a size for gRPC's read or write buffer: none, a small one, or the default.
func randomBuffer() int { return pick(0, 1<<10, 32<<10) }

// randomWindow returns a flow-control window. Zero lets gRPC adapt the window to the connection.
func randomWindow() int32 { return pick[int32](0, 64<<10, 1<<20) }

// resizeSocket gives a connection small buffers, medium ones, or leaves the kernel's default.
func resizeSocket(conn net.Conn) {
	if size := pick(0, 2<<10, 32<<10); size > 0 {
		conn.(*net.TCPConn).SetReadBuffer(size)
		conn.(*net.TCPConn).SetWriteBuffer(size)
	}
}

func randomServerOptions() []grpc.ServerOption {
	options := []grpc.ServerOption{
		grpc.ReadBufferSize(randomBuffer()),
		grpc.WriteBufferSize(randomBuffer()),
		grpc.MaxConcurrentStreams(pick[uint32](0, 0, 1, 3)),
		grpc.NumStreamWorkers(pick[uint32](0, 2)),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Second, PermitWithoutStream: true}),
		// Zero selects the default of each.
		grpc.KeepaliveParams(keepalive.ServerParameters{
			MaxConnectionIdle:     pick(0, 0, 2*time.Second),
			MaxConnectionAge:      pick(0, 0, 5*time.Second),
			MaxConnectionAgeGrace: pick(0, time.Second),
			Time:                  pick(0, 5*time.Second),
			Timeout:               pick(0, 2*time.Second),
		}),
	}
	if window := randomWindow(); window > 0 {
		options = append(options, grpc.InitialWindowSize(window), grpc.InitialConnWindowSize(window))
	}
	return options
}

func randomDialOptions() []grpc.DialOption {
	policy := pick("pick_first", "round_robin")
	pings := pick(false, true)
	options := []grpc.DialOption{
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(fmt.Sprintf(`{"loadBalancingConfig": [{%q: {}}]}`, policy)),
		grpc.WithReadBufferSize(randomBuffer()),
		grpc.WithWriteBufferSize(randomBuffer()),
		grpc.WithIdleTimeout(pick(0, 0, 2*time.Second)),
		grpc.WithContextDialer(dialer{watched: pings && pick(false, true)}.dial),
	}
	if pings {
		parameters := keepalive.ClientParameters{Time: pingInterval, Timeout: pingTimeout, PermitWithoutStream: true}
		options = append(options, grpc.WithKeepaliveParams(parameters))
	}
	if window := randomWindow(); window > 0 {
		options = append(options, grpc.WithInitialWindowSize(window), grpc.WithInitialConnWindowSize(window))
	}
	return options
}
