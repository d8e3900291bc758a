package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

// operation is something for a client to do.
type operation struct {
	f     string
	value any
}

// client performs one operation at a time, always through the same node.
type client struct {
	host     *State
	perform  func(*client, operation)
	env      *sim.Env // of the current handler
	process  int
	name     string
	node     sim.NodeID
	op       int    // the index of its operation in the history; -1 if it is free
	then     func() // called after that operation; may be nil
	sleeping bool

	request  body
	expected shape
	handle   func(body)
	id       int64 // of the request
	timer    sim.Timer

	offsets map[string]any // kafka: the next offset to poll, by key
}

func (c *client) String() string { return c.name + " timeout" }

func (c *client) start(o operation, then func()) {
	h := &c.host.History
	c.op, c.then = len(*h), then
	*h = append(*h, jepsen.Op{Index: c.op, Process: c.process, Node: c.host.names[c.node], F: o.f, Value: o.value, Final: c.host.final,
		Invoke: sim.Time(c.env.Elapsed()), Return: sim.Never})
	c.perform(c, o)
}

// resume is the timer of sleep.
type resume struct{ then func() }

func (resume) String() string { return "wait" }

// sleep calls then after a while.
func (c *client) sleep(d time.Duration, then func()) {
	c.sleeping = true
	c.env.After(d, resume{func() {
		c.sleeping = false
		then()
	}})
}

// call sends a request, and passes a successful response to handle. An error or a timeout ends the operation instead.
func (c *client) call(request body, expected shape, handle func(body)) {
	c.id++
	request["msg_id"] = c.id
	c.request, c.expected, c.handle, c.timer = request, expected, handle, c.env.After(c.host.timeout, c)
	c.host.send(c.env, &Message{Src: c.name, Dest: c.host.names[c.node], Body: jepsen.Text(request)})
}

func (c *client) receive(from sim.NodeID, m *Message) {
	reply := m.decode()
	if _, ok := reply["in_reply_to"].(int64); !ok && c.request != nil && reply["type"] == c.request["type"].(string)+"_ok" {
		c.malformed(from, m, `Set "in_reply_to" to the request's msg_id.`)
	}
	if c.request == nil || reply["in_reply_to"] != c.id {
		return // a response to a request that has timed out
	}
	c.env.Cancel(c.timer)
	if reply["type"] == "error" {
		code, ok := reply["code"].(int64)
		if !ok {
			code = -1
		}
		text, _ := reply["text"].(string)
		c.abandon(code, text)
		return
	}
	if problem := c.expected.check(c.request["type"].(string)+"_ok", reply); problem != "" {
		c.malformed(from, m, problem)
		return
	}
	for _, key := range slices.Sorted(maps.Keys(reply)) {
		if c.expected[key].is == nil && key != "type" && key != "msg_id" && key != "in_reply_to" {
			c.malformed(from, m, fmt.Sprintf("Maelstrom rejects a response with the extra key %.40q.", key))
			return
		}
	}
	c.request = nil
	c.handle(reply)
}

func (c *client) malformed(from sim.NodeID, m *Message, problem string) {
	c.host.fail(from, problem, "replied to %s with %s", quoted([]byte(jepsen.Text(c.request))), quoted([]byte(m.Body)))
}

// abandon ends the operation with an error. A read that fails has certainly changed nothing.
func (c *client) abandon(code int64, text string) {
	op, known := &c.host.History[c.op], errorCodes[code]
	op.Error, c.request = known.name, nil
	if known.name == "" {
		op.Error = fmt.Sprint("error ", code)
	}
	if text != "" {
		op.Error += ": " + quoted([]byte(text))
	}
	if known.definite || op.F == "read" || op.F == "assign" {
		c.finish(check.Failed, nil)
	} else {
		c.finish(check.Unknown, nil)
	}
}

// temporarilyUnavailable is the error code with which a node asks a client to try again.
const temporarilyUnavailable = 11

func endedWith(op jepsen.Op, code int64) bool {
	return strings.HasPrefix(op.Error, errorCodes[code].name)
}

// succeed ends the operation with its result.
func (c *client) succeed(result any) { c.finish(check.OK, result) }

func (c *client) finish(outcome check.Outcome, result any) {
	op := &c.host.History[c.op]
	op.Outcome, op.Result, c.op = outcome, result, -1
	if outcome == check.Unknown {
		c.process += c.host.Clients // the old process may still have an operation in flight
	} else {
		op.Return = sim.Time(c.env.Elapsed())
	}
	if c.then != nil {
		c.then()
	}
}
