package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// connect returns a connection to a random server. It moves to another server when that one fails.
func connect(servers []string, options ...nats.Option) jetstream.JetStream {
	options = append(options,
		nats.MaxReconnects(-1),
		nats.RetryOnFailedConnect(true),
		nats.PingInterval(2*time.Second),
		nats.ReconnectWait(500*time.Millisecond))
	conn, err := nats.Connect(strings.Join(servers, ","), options...)
	if err != nil {
		log.Fatal(err)
	}
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(*timeout))
	if err != nil {
		log.Fatal(err)
	}
	return js
}

// connectAsOperator connects to the system account.
func connectAsOperator(servers []string) jetstream.JetStream {
	return connect(servers, nats.UserInfo("operator", "operator"))
}

// background is the context of all requests. The connection's default timeout limits each.
var background = context.Background()

// call sends a request to the JetStream API. Unlike the client library, it needs no handle, and so
// no earlier request.
func call(js jetstream.JetStream, endpoint string, request, response any) error {
	var body []byte
	if request != nil {
		var err error
		if body, err = json.Marshal(request); err != nil {
			return err
		}
	}
	return exchange(js, "$JS.API."+endpoint, body, response)
}

// exchange sends a request, and decodes the response or the error that it holds.
func exchange(js jetstream.JetStream, subject string, body []byte, response any) error {
	reply, err := js.Conn().Request(subject, body, *timeout)
	if err != nil {
		return err
	}
	var status struct{ Error *jetstream.APIError }
	if err := json.Unmarshal(reply.Data, &status); err != nil {
		return err
	}
	if status.Error != nil {
		return status.Error
	}
	if response == nil {
		return nil
	}
	return json.Unmarshal(reply.Data, response)
}

type storedMessage struct {
	Seq     uint64
	Data    []byte
	Headers []byte `json:"hdrs"`
}

func (m storedMessage) header(name string) string {
	headers, _ := nats.DecodeHeadersMsg(m.Headers) // nil if the message has none
	return headers.Get(name)
}

// readFromLeader gets a message from the stream's leader, where the client library might ask any replica.
func readFromLeader(js jetstream.JetStream, stream string, request map[string]any) (storedMessage, error) {
	var response struct{ Message storedMessage }
	err := call(js, "STREAM.MSG.GET."+stream, request, &response)
	return response.Message, err
}

// monitor reads a page of one server's monitoring endpoint.
func monitor(server, page string, response any) error {
	client := http.Client{Timeout: *timeout}
	reply, err := client.Get("http://" + server + ":8222/" + page)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return fmt.Errorf("%s of %s: %s", page, server, reply.Status)
	}
	return json.NewDecoder(reply.Body).Decode(response)
}

// eventually repeats an attempt until it succeeds, and reports a violation if the time for recovery passes first.
func eventually(invariant string, attempt func() error) {
	deadline := time.Now().Add(*recovery)
	// The pauses grow, since a run that is going to fail would spend most of its CPU time here.
	for pause := 250 * time.Millisecond; ; pause = min(pause+pause/2, 15*time.Second) {
		err := attempt()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			violation(invariant, "after %v: %v", *recovery, err)
		}
		log.Printf("waiting until %s: %v", invariant, err)
		time.Sleep(pause)
	}
}
