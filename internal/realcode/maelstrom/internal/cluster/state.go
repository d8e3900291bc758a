package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/launch/group"
	"lightcone/internal/realcode/maelstrom/internal/lockstep"
	"lightcone/sim"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/check/txn"
)

// Config describes a test.
type Config struct {
	Program  lockstep.Program
	Nodes    int
	Clients  int
	Rate     float64       // operations per second, over all clients
	Limit    time.Duration // when the workload and the faults end
	Patience time.Duration // the real time after which a node that is not idle is stuck; 0 means lockstep.StepTimeout
	Latency  time.Duration // the mean latency between nodes, on which the timeout of lin-kv depends
	Topology string        // one of Topologies
	Keys     int           // the number of keys in use at once
	Writes   int           // the number of writes after which a key is replaced
	Steps    int           // the most reads and writes in a transaction
	Models   []txn.Model
	Only     []uint64 // the only operations to start, by number; nil means all

	AsKernel2 bool // see lockstep.Options; a node also reads only one message in each step
	AsKernel3 bool // for the runs that lightcone 0.13 has saved: a node reads several messages at once only after a pause
}

// The times of a test, as in Maelstrom.
const (
	initTimeout  = 10 * time.Second
	usualTimeout = 5 * time.Second  // of a request
	recovery     = 10 * time.Second // from the end of the faults to the final operations
)

// Two nodes may respond to each other's responses forever. Under Maelstrom the processor slows them down, and the test goes
// on. Here the network delays each message of such an exchange by bounceDelay, once it is maxBounces long.
const maxBounces, bounceDelay = 10, 5 * time.Second

// The random streams of a run.
const (
	forNodes uint64 = 0x3a00 + iota
	forOperations
	forBatches
)

// State is what the processes of one run share, and what they leave behind.
type State struct {
	Config
	History        jepsen.History
	Started        []uint64        // the numbers of the operations that were started
	Messages       int             // all that were sent
	ServerMessages int             // those that involve no client
	WasSlowed      bool            // the network has delayed an endless exchange, so both counts are too low
	Failure        *host.Failure   // the first way in which a node misbehaved
	Stale          []StaleResponse // the services' latest stale responses
	Notes          []string        // sentences about oddities that do not fail the test, at most one of each kind

	seed      uint64
	view      sim.View
	names     []string
	timeout   time.Duration                // of a request
	running   []lockstep.Node              // by id; nil while a node is down
	ready     []bool                       // the node has been initialized at least once
	resumed   map[sim.NodeID]sim.Time      // when each node's last pause ended
	arrivals  map[slot]int                 // the messages that are due, until the first of them arrives
	dir       string                       // holds the nodes' working directories
	meanwhile func(sim.Time, uint64) error // sim.Config.Meanwhile; may be nil
	allSteps  uint64                       // of all programs
	final     bool                         // the final operations have begun
	finished  bool
	noted     []string // the formats of the Notes
	invalid   error    // why the test itself is wrong

	// These matter only for nodes in real time.
	pace        lockstep.Pace
	startup     time.Duration // the real time for which virtual time has waited for the nodes to start
	lastArrival sim.Time      // when all messages between nodes and services that were sent so far have arrived
}

// StaleResponse is a response of a weakly consistent service that differs from what its newest state would have given.
type StaleResponse struct {
	At          sim.Time
	Service, To string
	Got, Fresh  string // the two responses, as in a diagram
}

func (s StaleResponse) String() string {
	return fmt.Sprintf("%s gave %s a stale response, as it may: %s instead of %s", s.Service, s.To, s.Got, s.Fresh)
}

func (c *State) clientHost() sim.NodeID  { return sim.NodeID(c.Nodes) }
func (c *State) serviceHost() sim.NodeID { return sim.NodeID(c.Nodes + 1) }

// fail ends the run because a node misbehaved.
func (c *State) fail(id sim.NodeID, cause, format string, args ...any) {
	if c.Failure == nil {
		c.Failure = &host.Failure{Node: id, Symptom: fmt.Sprintf(format, args...), Detail: cause}
	}
}

// reportEvery is the number of steps between reports of progress. The engine's own reports assume events that are a
// hundred times faster.
const reportEvery = 256

// countStep counts a step of a program, and reports the run's progress from time to time.
func (c *State) countStep() {
	if c.allSteps++; c.meanwhile != nil && c.allSteps%reportEvery == 0 {
		_ = c.meanwhile(c.view.Now(), c.view.Events()) // the engine ends the run at its own next call
	}
}

// note adds a note, unless there is already one with the same format.
func (c *State) note(format string, args ...any) {
	if !slices.Contains(c.noted, format) {
		c.noted, c.Notes = append(c.noted, format), append(c.Notes, fmt.Sprintf(format, args...))
	}
}

// parse reads a line of a node's output. Failure.Symptom of the result continues "wrote a line that".
func (c *State) parse(line []byte) (*Message, *host.Failure) {
	wrong := func(what, cause string) (*Message, *host.Failure) {
		return nil, &host.Failure{Symptom: what, Detail: cause}
	}
	var keys map[string]json.RawMessage
	if err := json.Unmarshal(line, &keys); err != nil || keys == nil {
		switch text := bytes.TrimSpace(line); {
		case bytes.HasPrefix(text, []byte("{'")):
			return wrong("is not JSON", "This looks like a printed Python dict; encode it with json.dumps.")
		case bytes.Contains(text, []byte("}{")):
			return wrong("is not JSON", "It seems to hold several messages. End each with a newline, and hold a lock while writing it.")
		case bytes.HasPrefix(text, []byte("{")):
			return wrong("is not JSON", "Encode each message with a JSON library, on one line and without indentation.")
		}
		return wrong("is not a message", "This is probably a debug print. Standard output is for messages only; write logs to standard error.")
	}
	m := &Message{Body: string(keys["body"])}
	if json.Unmarshal(keys["src"], &m.Src) != nil || json.Unmarshal(keys["dest"], &m.Dest) != nil || !strings.HasPrefix(m.Body, "{") {
		return wrong("is not a message", `A message has the keys "src" and "dest", which are strings, and "body", which is an object, all in lower case.`)
	}
	if c.host(m.Src) == sim.Nobody {
		return wrong(fmt.Sprintf("has the unknown source %.40q", m.Src), `Set "src" to the node_id of the init message.`)
	}
	if c.host(m.Dest) == sim.Nobody {
		return wrong(fmt.Sprintf("has the unknown destination %.40q", m.Dest),
			"Send to one of the node_ids of the init message, to a client, or to one of the services "+strings.Join(serviceNames, ", ")+".")
	}
	return m, nil
}

// host returns the simulated node that receives the messages for a name, or sim.Nobody.
func (c *State) host(name string) sim.NodeID {
	if slices.Contains(serviceNames, name) {
		return c.serviceHost()
	}
	n, err := strconv.Atoi(name[min(1, len(name)):])
	switch {
	case err != nil || n < 0 || name[1:] != strconv.Itoa(n):
	case name[0] == 'c':
		return c.clientHost()
	case name[0] == 'n' && n < c.Nodes:
		return sim.NodeID(n)
	}
	return sim.Nobody
}

func (c *State) send(env *sim.Env, m *Message) {
	c.Messages++
	if !m.involvesClient() {
		c.ServerMessages++
	}
	env.Send(c.host(m.Dest), m)
}

// workingDir returns a node's own directory, which survives its crashes.
func (c *State) workingDir(id sim.NodeID) (dir string, err error) {
	if c.dir == "" {
		if c.dir, err = group.TempDir(); err != nil {
			return "", err
		}
	}
	dir = filepath.Join(c.dir, c.names[id])
	return dir, os.MkdirAll(dir, 0o700)
}
