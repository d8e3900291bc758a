package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"lightcone/sim"
)

// This file has the commands that choose the next event themselves, while all other messages and timers wait.

// link is the one-way connection between two nodes.
type link struct{ from, to sim.NodeID }

func (l link) String() string { return fmt.Sprintf("%v->%v", l.from, l.to) }

// namesAType reports whether the arguments of deliver or drop begin with a type, and not with a name such as n0->n1#3.
func namesAType(args []string) bool {
	return len(args) > 0 && !strings.Contains(args[0], "#") && !strings.Contains(args[0], "->")
}

// eachMessage reads TYPE LINK..., and passes the next message of that type on each link to handle.
func (s *script) eachMessage(command string, args []string, handle func(sim.Pending) error) error {
	if len(args) < 2 {
		return fmt.Errorf("%s %s needs a link, such as n0->n1", command, args[0])
	}
	links, err := s.links(args[1:])
	if err != nil {
		return err
	}
	if err := s.beginSteering(); err != nil {
		return err
	}
	for _, l := range links {
		m, err := s.nextMessage(args[0], l)
		if err != nil {
			return err
		}
		if err := handle(m); err != nil {
			return err
		}
	}
	return nil
}

func (s *script) links(words []string) ([]link, error) {
	var links []link
	for _, word := range words {
		l, err := parseLink(word)
		if err != nil {
			return nil, err
		}
		if err := s.exist([]sim.NodeID{l.from, l.to}); err != nil {
			return nil, err
		}
		links = append(links, l)
	}
	return links, nil
}

// nextMessage returns the oldest message of a type on a link. The message may still wait for a write of its sender, so
// nextMessage finishes those writes, but no more of them than it must.
func (s *script) nextMessage(typeName string, l link) (sim.Pending, error) {
	hasType := func(m sim.Pending) bool { return messageType(m.Value) == typeName }
	for range scriptEvents {
		messages := s.messagesOn(l)
		if i := slices.IndexFunc(messages, hasType); i >= 0 {
			return messages[i], nil
		}
		writes := s.pendingAt(l.from, sim.Durable)
		if len(writes) == 0 || !s.mayRelease(typeName, l) {
			break
		}
		if err := s.take(writes[0]); err != nil {
			return sim.Pending{}, err
		}
	}
	return sim.Pending{}, fmt.Errorf("no %s is waiting on %v; %s", typeName, l, s.messagesInstead(l))
}

// mayRelease reports whether finishing the sender's writes may put a message of a type on a link. A message that the sender has
// sent to itself counts, since its handler may send anything.
func (s *script) mayRelease(typeName string, l link) bool {
	return slices.Contains(s.unsentTypes(l), typeName) || s.unsentTypes(link{l.from, l.from}) != nil
}

// unsentTypes returns the types of the messages on a link that wait for a write.
func (s *script) unsentTypes(l link) (names []string) {
	for _, m := range s.senders.Unsent(l.from, l.to) {
		names = append(names, messageType(m))
	}
	return names
}

// messagesInstead lists the messages on a link or, if it has none, those on all links.
func (s *script) messagesInstead(l link) string {
	var names []string
	for _, m := range s.messagesOn(l) {
		names = append(names, messageType(m.Value))
	}
	names = append(names, s.unsentTypes(l)...)
	if len(names) > 0 {
		return "that link has " + shortList(names)
	}
	for _, m := range s.world.Steer().Pending() {
		if m.Kind == sim.Deliver {
			names = append(names, fmt.Sprintf("%s %v", messageType(m.Value), link{m.From, m.Node}))
		}
	}
	for to := range sim.NodeID(s.world.View().Nodes()) {
		other := link{l.from, to}
		for _, name := range s.unsentTypes(other) {
			names = append(names, fmt.Sprintf("%s %v", name, other))
		}
	}
	if len(names) > 0 {
		return "the other links have " + shortList(names)
	}
	return "no link has a message, so fire a timer first"
}

// deliverMessage passes a waiting message to its receiver.
func (s *script) deliverMessage(m sim.Pending) error {
	l := link{m.From, m.Node}
	// To reorder such a link would show a failure that the protocol's assumptions rule out.
	if first := s.messagesOn(l)[0]; s.isFIFO(l) && first.Link != m.Link {
		return fmt.Errorf("%v is a FIFO link, and an earlier %s is waiting on it; deliver or drop that first", l, messageType(first.Value))
	}
	return s.handle(m)
}

func (s *script) isFIFO(l link) bool { return s.fifo || s.lost.OrdersLink(l.from, l.to) }

// dropMessage makes the network lose a waiting message.
func (s *script) dropMessage(m sim.Pending) error { return s.world.Steer().Drop(m.Link, m.Copy) }

// fire reads NODE [TAG], and fires the earliest timer of that node whose tag is printed as TAG.
func (s *script) fire(args []string) error {
	if len(args) == 0 {
		return errors.New("fire needs a node and the tag of a timer, as in fire n0 election")
	}
	id, err := s.node(args[0])
	if err != nil {
		return err
	}
	if err := s.beginSteering(); err != nil {
		return err
	}
	if !s.world.View().Up(id) {
		return fmt.Errorf("%v is down, so it has no timers; recover it first", id)
	}
	timers := s.pendingAt(id, sim.Timeout)
	if len(timers) == 0 {
		return fmt.Errorf("%v has no timers; deliver a message that sets one first", id)
	}
	slices.SortStableFunc(timers, func(a, b sim.Pending) int { return cmp.Compare(a.Due, b.Due) })
	want := cmp.Or(strings.Join(args[1:], " "), timerTag(nil))
	var tags []string
	for _, timer := range timers {
		tag := timerTag(timer.Value)
		if tag == want {
			return s.handle(timer)
		}
		tags = append(tags, tag)
	}
	return fmt.Errorf("%v has no timer with the tag %s; its timers have the tags %s", id, want, shortList(tags))
}

// beginSteering starts the nodes, unless they have started, and delivers the messages that they have sent to themselves.
func (s *script) beginSteering() error {
	if s.hasProcessors {
		return errors.New("a script cannot choose the next event of a node with a processor; leave Config.Processor nil in Setup")
	}
	if err := s.startNodes(); err != nil {
		return err
	}
	return s.deliverOwnMessages()
}

func (s *script) startNodes() error {
	s.world.Steps(uint64(s.world.View().Nodes() - s.started))
	return s.world.Err()
}

// handle runs the handler of a waiting message or timer.
func (s *script) handle(e sim.Pending) error {
	if s.world.View().Paused(e.Node) {
		return fmt.Errorf("%v is paused; resume it first", e.Node)
	}
	return s.take(e)
}

// take executes a waiting event, and then delivers the messages that a node has sent to itself.
func (s *script) take(e sim.Pending) error {
	steering := s.world.Steer()
	// A timer that fired early could show a failure that no real clock allows, as in a protocol with leases.
	steering.Advance(e.Due)
	if err := steering.Take(e.Link, e.Copy, false); err != nil {
		return err
	}
	return s.deliverOwnMessages()
}

// deliverOwnMessages delivers the messages of nodes to themselves. Those bypass the network, so no schedule can delay them.
func (s *script) deliverOwnMessages() error {
	steering := s.world.Steer()
	isOwn := func(e sim.Pending) bool { return e.Kind == sim.Deliver && e.From == e.Node }
	for range scriptEvents {
		pending := steering.Pending()
		i := slices.IndexFunc(pending, isOwn)
		if i < 0 {
			return nil
		}
		if err := steering.Take(pending[i].Link, pending[i].Copy, false); err != nil {
			return err
		}
	}
	return fmt.Errorf("limit reached: the nodes have sent %d messages to themselves in a row", scriptEvents)
}

// pendingAt returns the messages to a node, its timers or its unfinished writes, oldest first.
func (s *script) pendingAt(id sim.NodeID, kind sim.Kind) []sim.Pending {
	return slices.DeleteFunc(s.world.Steer().Pending(), func(e sim.Pending) bool { return e.Node != id || e.Kind != kind })
}

// messagesOn returns the messages that wait on a link, oldest first.
func (s *script) messagesOn(l link) []sim.Pending {
	return slices.DeleteFunc(s.pendingAt(l.to, sim.Deliver), func(m sim.Pending) bool { return m.From != l.from })
}

// messageType returns the word for a message in a script: its Go type, without a pointer, a package or type arguments.
func messageType(m sim.Message) string {
	t := reflect.TypeOf(m)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if name, _, _ := strings.Cut(t.Name(), "["); name != "" {
		return name
	}
	return strings.ReplaceAll(t.String(), " ", "")
}

// timerTag returns a tag as a transcript prints it, but with the single spaces that separate the words of a command.
func timerTag(tag any) string {
	if tag == "" {
		return `""`
	}
	return strings.Join(strings.Fields(Show(tag)), " ")
}

// shortList joins the first few names, so that an error stays readable.
func shortList(names []string) string {
	const most = 12
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
