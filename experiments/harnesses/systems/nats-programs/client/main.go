// Client publishes to a replicated JetStream stream, and then requires that every acknowledged message has survived.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var (
	servers  = flag.String("servers", nats.DefaultURL, "the servers' URLs, separated by commas")
	replicas = flag.Int("replicas", 3, "number of copies of the stream")
	duration = flag.Duration("duration", 30*time.Second, "how long to publish")
	rate     = flag.Float64("rate", 10, "messages per second, at most")
	timeout  = flag.Duration("timeout", time.Second, "how long to wait for a response")
	recovery = flag.Duration("recovery", time.Minute, "how long a request that must succeed is retried")
)

const subject = "events"

// message is a message that the stream has acknowledged.
type message struct {
	sequence uint64
	body     string
}

func main() {
	flag.Parse()
	if *rate <= 0 {
		log.Fatal("-rate must be positive")
	}
	js := connect()
	config := jetstream.StreamConfig{Name: "EVENTS", Subjects: []string{subject}, Replicas: *replicas}
	stream, err := retry(func(ctx context.Context) (jetstream.Stream, error) { return js.CreateStream(ctx, config) })
	if err != nil {
		violation("the stream is created", "%v", err)
	}
	acknowledged := publishMany(js)
	last, err := retry(func(ctx context.Context) (message, error) { return publish(ctx, js, "last") })
	if err != nil {
		violation("the stream accepts messages again", "%v", err)
	}
	acknowledged = append(acknowledged, last)
	for _, m := range acknowledged {
		requireStored(stream, m)
	}
	log.Printf("read back all %d acknowledged messages", len(acknowledged))
}

func connect() jetstream.JetStream {
	conn, err := nats.Connect(*servers,
		nats.MaxReconnects(-1),
		nats.RetryOnFailedConnect(true),
		nats.PingInterval(2*time.Second),
		nats.ReconnectWait(200*time.Millisecond))
	if err != nil {
		log.Fatal(err)
	}
	js, err := jetstream.New(conn)
	if err != nil {
		log.Fatal(err)
	}
	return js
}

// publishMany publishes one message at a time, and returns those that were acknowledged.
func publishMany(js jetstream.JetStream) []message {
	var acknowledged []message
	start := time.Now()
	for i := 0; time.Since(start) < *duration; i++ {
		m, err := once(func(ctx context.Context) (message, error) { return publish(ctx, js, fmt.Sprint("m", i)) })
		if err == nil {
			acknowledged = append(acknowledged, m)
		}
		time.Sleep(time.Duration(float64(time.Second) / *rate))
	}
	return acknowledged
}

func publish(ctx context.Context, js jetstream.JetStream, body string) (message, error) {
	ack, err := js.Publish(ctx, subject, []byte(body))
	if err != nil {
		return message{}, err
	}
	return message{sequence: ack.Sequence, body: body}, nil
}

func requireStored(stream jetstream.Stream, want message) {
	got, err := retry(func(ctx context.Context) (*jetstream.RawStreamMsg, error) {
		return stream.GetMsg(ctx, want.sequence)
	})
	if err != nil {
		violation("acknowledged messages are readable", "message %d: %v", want.sequence, err)
	}
	if string(got.Data) != want.body {
		violation("acknowledged messages are unchanged", "message %d is %q, want %q", want.sequence, got.Data, want.body)
	}
}

// once sends a request with a timeout.
func once[T any](request func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(context.Background(), *timeout)
	defer cancel()
	return request(ctx)
}

// retry sends a request until it succeeds or the time for recovery has passed.
func retry[T any](request func(context.Context) (T, error)) (T, error) {
	deadline := time.Now().Add(*recovery)
	for {
		result, err := once(request)
		if err == nil || time.Now().After(deadline) {
			return result, err
		}
		time.Sleep(250 * time.Millisecond)
	}
}
