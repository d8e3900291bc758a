package cluster

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/realcode/maelstrom/internal/lockstep"
	"lightcone/sim"
	"lightcone/sim/check/jepsen"
)

// epoch is what a correct wall clock shows at the start of a run: 2026-01-01 00:00 UTC.
const epoch = 1767225600 * int64(time.Second)

// floodRate is the most messages that a node may send in one second of virtual time, and the most times that it may run.
const floodRate = 50_000

// setupClient sends init and topology. The clients of the workload have the numbers after it.
const setupClient = "c0"

// node is one incarnation of a program under test.
type node struct {
	*State
	topology bool // it gets a topology after init
	id       sim.NodeID
	program  lockstep.Node
	start    sim.Local
	timer    sim.Timer
	due      sim.Local // when timer fires, if armed
	armed    bool
	read     int      // lines of input
	written  int      // lines of output
	last     *Message // the last message that it sent

	setup    []body     // the requests that initialize it; the first is awaiting its response
	deadline sim.Timer  // for that response
	held     []*Message // the clients' requests that arrived before init_ok
	waiting  []*Message // those that the program will read in one step; see batch.go

	second      sim.Local // the start of the second that these count
	sent, steps int
}

// The timers of a node.
type (
	wakeUp       struct{}
	setupTimeout struct{}
	readWaiting  struct{}
)

func (wakeUp) String() string       { return "timer" }
func (readWaiting) String() string  { return "read input" }
func (setupTimeout) String() string { return "init timeout" }

func (n *node) Init(env *sim.Env) {
	dir, err := n.workingDir(n.id)
	if err == nil {
		r := sim.NewRand(n.seed, sim.ForStudy, forNodes, uint64(n.id), uint64(env.Incarnation()))
		n.program, err = n.Program.Start(lockstep.Options{Seed: r.Uint64(), Dir: dir, Timeout: n.Patience, AsKernel2: n.AsKernel2})
	}
	if err != nil {
		n.fail(n.id, "", "cannot be started: %v", err)
		return
	}
	n.running[n.id], n.start = n.program, env.Now()
	n.setup = []body{{"type": "init", "msg_id": int64(1), "node_id": n.names[n.id], "node_ids": n.names}}
	if n.topology {
		n.setup = append(n.setup, body{"type": "topology", "msg_id": int64(2), "topology": neighbors(n.Topology, n.names)})
	}
	n.requestSetup(env)
}

func (n *node) requestSetup(env *sim.Env) {
	n.Messages += 2 // with the response
	n.deadline = env.After(initTimeout, setupTimeout{})
	n.step(env, &Message{Src: setupClient, Dest: n.names[n.id], Body: jepsen.Text(n.setup[0])})
}

func (n *node) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	// Only clients wait for init_ok. A node may need a response from a service or a peer in order to initialize.
	if len(n.setup) > 0 && n.setup[0]["type"] == "init" && m.(*Message).involvesClient() {
		n.held = append(n.held, m.(*Message))
		return
	}
	delay, waits := n.batchDelay(m.(*Message))
	if waits && len(n.waiting) == 0 {
		env.After(delay, readWaiting{})
	}
	if waits || len(n.waiting) > 0 {
		n.waiting = append(n.waiting, m.(*Message))
		return
	}
	n.step(env, m.(*Message))
}

func (n *node) Timeout(env *sim.Env, tag any) {
	if tag == (readWaiting{}) {
		n.step(env, n.waiting...)
		n.waiting = nil
		return
	}
	if tag == (setupTimeout{}) {
		cause := fmt.Sprintf(`Reply to %s with {"type": "%s_ok", "in_reply_to": %d}.`, setupClient, n.setup[0]["type"], n.setup[0]["msg_id"])
		if line := n.program.Unfinished(); len(line) > 0 {
			cause = fmt.Sprintf("It wrote %s without a newline at its end. End each message with one.", quoted(line))
		} else if n.written == 0 {
			cause = "It has written nothing. " + cause + " End the line with a newline, and flush standard output."
		}
		waited := initTimeout
		if !n.ready[n.id] {
			waited += n.startup.Round(time.Second)
		}
		n.fail(n.id, cause, "did not reply with %s_ok within %v", n.setup[0]["type"], waited)
		return
	}
	n.armed = false
	n.step(env)
}

// step runs the program with some messages, or without any at a timer, and sends what it writes.
func (n *node) step(env *sim.Env, messages ...*Message) {
	if n.Failure != nil {
		return
	}
	in := lockstep.Input{Now: env.Now().Sub(n.start), Wall: epoch + int64(env.Wall()) + int64(n.wallOffset())}
	for _, m := range messages {
		m.landed()
		in.Lines = append(in.Lines, m.Line(n.read))
		n.read++
	}
	if n.Program.Runtime() == lockstep.RealTime {
		n.pace.Wait(time.Duration(n.view.Now()))
		if len(messages) == 0 && !n.ready[n.id] {
			n.awaitStart()
		}
	}
	out, err := n.program.Step(in)
	n.countStep()
	cause := causeAmong(messages)
	advanced := false
	for _, line := range out.Lines {
		advanced = n.output(env, line, cause) || advanced
	}
	if f, ok := errors.AsType[*host.Failure](err); ok && n.Failure == nil {
		n.Failure = new(*f).On(n.id, 0)
		if len(messages) > 0 {
			n.Failure.Stem = f.Symptom
			n.Failure.Symptom += ", after it read " + quoted(in.Lines[0])
		}
		if len(messages) > 1 {
			n.Failure.Symptom += " and further lines that arrived with it"
		}
	}
	n.checkFlood(env, out.Lines)
	n.arm(env, out.Next)
	if advanced {
		n.continueSetup(env)
	}
}

// wallOffset makes the wall clocks differ, because programs seed their random numbers with the time at which they start.
func (n *node) wallOffset() time.Duration {
	if n.Program.Runtime() == lockstep.Python { // time.time returns a float, which has steps of 238 ns
		return time.Duration(n.id) * time.Microsecond
	}
	return time.Duration(n.id)
}

// startFactor is the multiple of the step timeout for which virtual time waits for nodes in real time to start.
const startFactor = 6

// awaitStart holds virtual time until a node writes something, so that a slow start does not use up the workload's time.
// It lets messages in flight arrive first, since a node may need one in order to initialize.
func (c *State) awaitStart() {
	left := startFactor*cmp.Or(c.Patience, lockstep.StepTimeout) - c.startup
	if left > 0 && c.view.Now() > c.lastArrival {
		c.startup += c.pace.AwaitOutput(c.running, left)
	}
}

// output handles a line of output, and reports whether it was the awaited response to a setup request.
func (n *node) output(env *sim.Env, line []byte, cause outputCause) bool {
	n.written++
	if n.Failure != nil || len(bytes.TrimSpace(line)) == 0 {
		return false
	}
	m, wrong := n.parse(line)
	if wrong != nil {
		stem := "wrote a line that " + wrong.Symptom
		n.fail(n.id, wrong.Detail, "%s (line %d of its standard output): %s", stem, n.written, quoted(line))
		n.Failure.Stem = stem
		return false
	}
	if cause.isCertain && m.bounced(cause.Message) {
		if m.bounces = cause.bounces + 1; m.bounces == maxBounces {
			n.WasSlowed = true
			n.note("%s and %s keep responding to each other's responses (%s). The network slowed this exchange down, so the number of messages is unknown.",
				m.Src, m.Dest, quoted([]byte(m.String())))
		}
	}
	if m.follow(cause.Message) {
		n.fail(n.id, "Each of them probably causes several more. Forward a message only the first time that you see it.",
			"and its peers multiply messages of type %s without bound: after %d hops, one request or timer has put %d in flight, such as %s",
			m.kind(), m.hops, m.cascade.inFlight, quoted(line))
		return false
	}
	if m.Dest != setupClient {
		n.last = m
		n.send(env, m)
		return false
	}
	reply := m.decode()
	if len(n.setup) == 0 || reply["in_reply_to"] != n.setup[0]["msg_id"] {
		return false
	}
	if request := n.setup[0]["type"].(string); reply["type"] != request+"_ok" {
		n.fail(n.id, "Its handler for "+request+" is missing, or has failed.", "replied to %s with %s", request, quoted([]byte(m.Body)))
	}
	n.setup = n.setup[1:]
	env.Cancel(n.deadline)
	return true
}

func (n *node) continueSetup(env *sim.Env) {
	if len(n.setup) > 0 {
		n.requestSetup(env)
	} else {
		n.ready[n.id] = true
	}
	held := n.held
	n.held = nil
	for _, m := range held {
		n.step(env, m)
	}
}

func (n *node) checkFlood(env *sim.Env, lines [][]byte) {
	if env.Now().Sub(n.second) >= time.Second {
		n.second, n.sent, n.steps = env.Now(), 0, 0
	}
	n.sent, n.steps = n.sent+len(lines), n.steps+1
	switch {
	case n.Failure != nil:
		return
	case n.sent > floodRate && n.last != nil:
		n.fail(n.id, "It probably forwards messages that it has already seen, replies to replies, or retries without waiting.",
			"sent more than %d messages within a second, the last of them of type %s: %s", floodRate, n.last.kind(), quoted(lines[len(lines)-1]))
	case n.steps > 2*floodRate:
		n.fail(n.id, "A loop probably polls with a very short sleep, or a duration has the wrong unit.", "woke up more than %d times within a second", 2*floodRate)
	default:
		return
	}
	n.Failure.Fatal = true
}

// arm sets the timer for the program's next timer.
func (n *node) arm(env *sim.Env, next time.Duration) {
	due := env.Now() + sim.Local(next)
	switch {
	case next == lockstep.NoTimer:
		env.Cancel(n.timer)
	case !n.armed:
		n.timer = env.After(next, wakeUp{})
	case due != n.due:
		env.Reset(n.timer, next)
	}
	n.armed, n.due = next != lockstep.NoTimer, due
}
