package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"lightcone/protocols/kv"
)

// These keep a batch of Raft's entries far below the largest message.
const (
	maxKey   = 1 << 10
	maxValue = 64 << 10
)

const (
	patience     = 5 * time.Second  // for a majority to answer
	readTimeout  = 10 * time.Second // for a client to send a request
	replyTimeout = 5 * time.Second  // for a client to read the response
)

// newFront returns a server that closes the connections of clients that stop sending or reading.
func newFront(c *client) *http.Server {
	return &http.Server{
		Handler:      handler(c),
		ReadTimeout:  readTimeout,
		WriteTimeout: readTimeout + patience + replyTimeout, // it counts from the end of the request's header
	}
}

// handler serves GET and PUT of /KEY.
func handler(c *client) http.Handler {
	do := func(w http.ResponseWriter, r *http.Request, op kv.Op) (result kv.Result, ok bool) {
		if op.Key = r.PathValue("key"); len(op.Key) > maxKey {
			http.Error(w, fmt.Sprintf("a key has at most %d bytes", maxKey), http.StatusRequestURITooLong)
			return result, false
		}
		ctx, cancel := context.WithTimeout(r.Context(), patience)
		defer cancel()
		result, err := c.do(ctx, op)
		if err != nil {
			http.Error(w, "no majority has answered; a write may still take effect", http.StatusGatewayTimeout)
		}
		return result, err == nil
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		switch result, ok := do(w, r, kv.Op{Kind: kv.Get}); {
		case ok && result.Found:
			w.Header().Set("Content-Type", "application/octet-stream") // a browser must not run a stored page
			io.WriteString(w, result.Value)
		case ok:
			http.NotFound(w, r)
		}
	})
	mux.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxValue))
		if err != nil {
			http.Error(w, fmt.Sprintf("%v; a value has at most %d bytes", err, maxValue), http.StatusBadRequest)
			return
		}
		if _, ok := do(w, r, kv.Op{Kind: kv.Put, Value: string(value)}); ok {
			fmt.Fprintf(w, "stored; node %d leads\n", c.leader.Load())
		}
	})
	return mux
}
