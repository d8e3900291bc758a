// Node solves each of Maelstrom's workloads, with a goroutine for each request. Its first argument is the workload, and
// the second, if any, names a bug to plant.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"
)

type body = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

var (
	bug      string
	self     string
	nodes    []string
	handlers = map[string]func(message) body{} // by type; a nil result sends no response

	output  sync.Mutex
	lastID  float64
	pending = map[float64]chan body{}
)

func send(dest string, b body) {
	line, _ := json.Marshal(message{self, dest, b})
	output.Lock()
	defer output.Unlock()
	fmt.Printf("%s\n", line)
}

// call returns the response to a request, or an error body after a second.
func call(dest string, b body) body {
	reply := make(chan body, 1)
	output.Lock()
	lastID++
	b["msg_id"], pending[lastID] = lastID, reply
	output.Unlock()
	send(dest, b)
	select {
	case r := <-reply:
		return r
	case <-time.After(time.Second):
		return body{"type": "error", "code": 0}
	}
}

func failed(reply body) bool { return reply["type"] == "error" }

func handle(m message) {
	if id, ok := m.Body["in_reply_to"].(float64); ok {
		output.Lock()
		reply := pending[id]
		delete(pending, id)
		output.Unlock()
		if reply != nil {
			reply <- m.Body
		}
		return
	}
	reply := handlers[m.Body["type"].(string)](m)
	if reply == nil {
		return
	}
	if !failed(reply) {
		reply["type"] = m.Body["type"].(string) + "_ok"
	}
	reply["in_reply_to"] = m.Body["msg_id"]
	send(m.Src, reply)
}

func main() {
	if len(os.Args) > 2 {
		bug = os.Args[2]
	}
	handlers["init"] = func(m message) body {
		self = m.Body["node_id"].(string)
		for _, id := range m.Body["node_ids"].([]any) {
			nodes = append(nodes, id.(string))
		}
		return body{}
	}
	workloads[os.Args[1]]()
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, 1<<24)
	for in.Scan() {
		var m message
		if err := json.Unmarshal(in.Bytes(), &m); err != nil {
			panic(err)
		}
		go handle(m)
	}
}
