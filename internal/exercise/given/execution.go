package given

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"time"

	"lightcone/sim"
)

// maxEvents limits an execution, since its answer compares every pair of events.
const maxEvents = 200

// Execution is a valid list of events. It is immutable, so processes share it.
type Execution struct {
	Events []*Event // for a Diagram, node by node in the given order

	// Frontier holds each node's last event in the cut, or nil if the cut has none of its events. It is empty without a cut.
	Frontier []*Event

	// Start holds each node's Lamport clock before its first event. It is nil if the scenario gives none.
	Start []int

	lanes []string // the valid names of the nodes, or nil
	named map[string]*Event
}

// Event is a local event, a send, a receive, or a receive that also sends.
type Event struct {
	Name  string
	Node  sim.NodeID
	At    time.Duration // ByNetwork for the receives of a script
	From  *Event        // the send, if this event is a receive
	Sends []*Event      // the receives of the messages that this event sends
}

// ByNetwork stands for a time or a delay that the scenario's network decides.
const ByNetwork time.Duration = -1

// Named returns the event with a name, or nil.
func (x *Execution) Named(name string) *Event { return x.named[name] }

// ErrStart is the error of a protocol that cannot use Execution.Start.
var ErrStart = errors.New("protocols: params.execution.start: start values, want no such key: only the clocks of the protocol lamport can start at given values")

// SetTimers sets a Due timer for each event that a node initiates. After a restart, it skips the events that are past.
func (x *Execution) SetTimers(env *sim.Env) {
	var now time.Duration
	if env.Incarnation() > 0 {
		now = env.Elapsed()
	} else {
		x.NoteCut(env, nil)
	}
	for _, e := range x.Events {
		if e.Node == env.ID() && e.From == nil && e.At >= now {
			env.After(e.At-now, Due(e.Name))
		}
	}
}

// NoteCut marks the cut if it crosses the lane right after the node's latest event, which is nil at the start.
func (x *Execution) NoteCut(env *sim.Env, latest *Event) {
	if len(x.Frontier) > 0 && x.Frontier[env.ID()] == latest {
		env.Note(Cut{})
	}
}

// Lane returns the name of a node.
func (x *Execution) Lane(id sim.NodeID) string {
	if int(id) < len(x.lanes) {
		return x.lanes[id]
	}
	return id.String()
}

// Delay returns how long the message that a receive event waits for is in flight, or ByNetwork.
func (e *Event) Delay() time.Duration {
	if e.At == ByNetwork {
		return ByNetwork
	}
	return e.At - e.From.At
}

// Compile returns the execution that the keys give, or nil if they give none. The error has a line for each problem.
func Compile(k Keys, nodes int) (*Execution, error) {
	c := &compiler{Execution: &Execution{named: map[string]*Event{}}, nodes: nodes}
	switch {
	case k.Execution != nil && k.Load != nil:
		return nil, errors.New("protocols: both execution and load, want only one of them")
	case k.Execution != nil:
		c.diagram(k.Execution)
	case k.Load != nil:
		c.script(k.Load.Lines)
	default:
		return nil, nil
	}
	if len(c.errs) > 0 {
		return nil, errors.Join(c.errs...)
	}
	return c.Execution, nil
}

// compiler builds an Execution and collects its problems.
type compiler struct {
	*Execution
	nodes int
	errs  []error
}

// bad reports a problem in the form from which a scenario recovers its place. key is a path under params.
func (c *compiler) bad(key, got, want string) {
	c.errs = append(c.errs, fmt.Errorf("protocols: params.%s: %s, want %s", key, got, want))
}

// validName excludes the spaces and colons that separate the parts of a Stamped note.
var validName = regexp.MustCompile(`^[\pL\pN_.']{1,16}$`)

const wantName = "1 to 16 letters, digits, dots, underscores or primes"

// add adds an event. It reports a bad name but keeps the event, so that the problem causes no further ones.
func (c *compiler) add(key string, e *Event) {
	switch {
	case !validName.MatchString(e.Name):
		c.bad(key, "the name "+strconv.Quote(e.Name), wantName)
	case c.named[e.Name] != nil:
		c.bad(key, "a second event named "+e.Name, "a different name for each event")
	}
	if c.named[e.Name] == nil {
		c.named[e.Name] = e
	}
	c.Events = append(c.Events, e)
	if len(c.Events) == maxEvents+1 {
		c.bad(key, fmt.Sprintf("more than %d events", maxEvents), "a shorter execution, or random traffic")
	}
}

func (c *compiler) script(lines []Line) {
	taken := map[string]bool{}
	for _, line := range lines {
		taken[line.Name] = true
	}
	next := 0 // the number of the next default name
	for i, line := range lines {
		key := fmt.Sprintf("load.script[%d]", i)
		if line.Name == "" {
			for taken[defaultName(next)] {
				next++
			}
			line.Name = defaultName(next)
			next++
		}
		c.checkNode(key+".node", line.Node)
		if line.At < 0 {
			c.bad(key+".at", line.At.String(), "0s or later")
		}
		e := &Event{Name: line.Name, Node: sim.NodeID(line.Node), At: line.At}
		c.add(key, e)
		if line.To == nil {
			continue
		}
		c.checkNode(key+".to", *line.To)
		if *line.To == line.Node {
			c.bad(key+".to", "the sender", "another node, or no key to for a local event")
		}
		if c.named[e.Name] == e && validName.MatchString(e.Name) {
			receive := &Event{Name: e.Name + "'", Node: sim.NodeID(*line.To), At: ByNetwork, From: e}
			e.Sends = []*Event{receive}
			c.add(key, receive)
		}
	}
}

func (c *compiler) checkNode(key string, node int) {
	if node < 0 || node >= c.nodes {
		c.bad(key, fmt.Sprint("node ", node), fmt.Sprintf("a node from 0 to %d", c.nodes-1))
	}
}

// defaultName returns a to z, then a2 to z2, and so on.
func defaultName(i int) string {
	letter := string(rune('a' + i%26))
	if i < 26 {
		return letter
	}
	return letter + strconv.Itoa(1+i/26)
}
