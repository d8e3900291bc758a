// Package nats tests three embedded NATS servers with a replicated JetStream stream: every acknowledged message must
// survive.
package nats

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

const faultsEnd = time.Minute

func TestAcknowledgedMessagesSurvive(t *testing.T) {
	clustertest.Run(t, func(c *clustertest.Cluster) {
		for _, name := range []string{"n1", "n2", "n3"} {
			c.Node(name, func() error { return serve(name) })
		}
		c.Client("client", publishAndReadBack)
		c.Faults = []sim.Fault{fault.Chaos(faultsEnd, c.Servers())}
	})
}

func serve(name string) error {
	s, err := server.NewServer(&server.Options{
		ServerName: name,
		Port:       4222,
		JetStream:  true,
		StoreDir:   "/data",
		SyncAlways: true, // by default, NATS syncs only every two minutes
		Cluster:    server.ClusterOpts{Name: "c", Port: 6222},
		Routes:     server.RoutesFromStr("nats://n1:6222,nats://n2:6222,nats://n3:6222"),
	})
	if err != nil {
		return err
	}
	s.ConfigureLogger()
	s.Start()
	return nil
}

func publishAndReadBack() error {
	conn, err := nats.Connect("nats://n1:4222,nats://n2:4222,nats://n3:4222",
		nats.MaxReconnects(-1),
		nats.RetryOnFailedConnect(true),
		nats.PingInterval(2*time.Second),
		nats.ReconnectWait(200*time.Millisecond))
	if err != nil {
		return err
	}
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	stream, err := try(100, func(ctx context.Context) (jetstream.Stream, error) {
		return js.CreateStream(ctx, jetstream.StreamConfig{Name: "S", Subjects: []string{"s"}, Replicas: 3})
	})
	if err != nil {
		clustertest.Fail("the stream is created", "%v", err)
	}

	var acknowledged []jetstream.RawStreamMsg
	for i := 0; clustertest.Now() < sim.Time(faultsEnd) || len(acknowledged) == 0; i++ {
		body := fmt.Append(nil, "m", i)
		ack, err := try(1, func(ctx context.Context) (*jetstream.PubAck, error) { return js.Publish(ctx, "s", body) })
		if err == nil {
			acknowledged = append(acknowledged, jetstream.RawStreamMsg{Sequence: ack.Sequence, Data: body})
		}
		time.Sleep(100 * time.Millisecond)
	}
	for _, want := range acknowledged {
		got, err := try(60, func(ctx context.Context) (*jetstream.RawStreamMsg, error) {
			return stream.GetMsg(ctx, want.Sequence)
		})
		if err != nil {
			clustertest.Fail("acknowledged messages are readable", "message %d: %v", want.Sequence, err)
		} else if string(got.Data) != string(want.Data) {
			clustertest.Fail("acknowledged messages are unchanged", "message %d is %q, want %q", want.Sequence, got.Data, want.Data)
		}
	}
	return nil
}

// try calls a function with a timeout until it succeeds, at most the given number of times.
func try[T any](times int, call func(context.Context) (T, error)) (result T, err error) {
	for range times {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		result, err = call(ctx)
		cancel()
		if err == nil {
			break
		}
		time.Sleep(500 * time.Millisecond)
	}
	return result, err
}
