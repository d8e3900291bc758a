//go:build browser

package browsertest

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"
)

// object is a JSON object.
type object = map[string]any

// bidi is a connection that speaks WebDriver BiDi (https://www.w3.org/TR/webdriver-bidi/).
type bidi struct {
	conn    *websocket.Conn
	onEvent func(method string, params json.RawMessage)
	closed  chan struct{}

	mu      sync.Mutex
	lastID  int
	waiting map[int]chan bidiMessage
}

// bidiMessage is a result, an error or an event.
type bidiMessage struct {
	Type           string
	ID             int
	Result         json.RawMessage
	Error, Message string
	Method         string
	Params         json.RawMessage
}

func dialBidi(ctx context.Context, url string, onEvent func(string, json.RawMessage)) (*bidi, error) {
	conn, _, err := websocket.Dial(ctx, url, nil)
	if err != nil {
		return nil, err
	}
	conn.SetReadLimit(-1) // a screenshot is one message
	b := &bidi{conn: conn, onEvent: onEvent, closed: make(chan struct{}), waiting: map[int]chan bidiMessage{}}
	go b.read()
	return b, nil
}

func (b *bidi) read() {
	defer close(b.closed)
	for {
		var m bidiMessage
		if wsjson.Read(context.Background(), b.conn, &m) != nil {
			return
		}
		if m.Type == "event" {
			b.onEvent(m.Method, m.Params)
			continue
		}
		b.mu.Lock()
		if reply, ok := b.waiting[m.ID]; ok {
			reply <- m
			delete(b.waiting, m.ID)
		}
		b.mu.Unlock()
	}
}

// call sends a command, and decodes its result unless result is nil.
func (b *bidi) call(ctx context.Context, method string, params object, result any) error {
	reply := make(chan bidiMessage, 1)
	b.mu.Lock()
	b.lastID++
	id := b.lastID
	b.waiting[id] = reply
	b.mu.Unlock()
	// An expired context would close the connection, which the other tabs share.
	if err := wsjson.Write(context.WithoutCancel(ctx), b.conn, object{"id": id, "method": method, "params": params}); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return fmt.Errorf("%s: %w", method, ctx.Err())
	case <-b.closed:
		return fmt.Errorf("%s: the browser has closed the connection", method)
	case m := <-reply:
		if m.Type == "error" {
			return fmt.Errorf("%s: %s: %s", method, m.Error, m.Message)
		}
		if result == nil {
			return nil
		}
		return json.Unmarshal(m.Result, result)
	}
}
