package simtest

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/sim"
)

// act applies an action to the world.
func (s *script) act(a sim.Action) error {
	if err := s.possible(a); err != nil {
		return err
	}
	if err := s.world.Act(inPlace{a}); err != nil {
		return err
	}
	return s.world.Err()
}

// inPlace is an action for which World.Act starts no node, so that a script can set the scene before its first run.
type inPlace struct{ sim.Action }

func (inPlace) OnlyPlans() {}

// possible rejects an action that the world would silently ignore or panic on. In a script, a command with no effect is
// a mistake.
func (s *script) possible(a sim.Action) error {
	v := s.world.View()
	up := func(id sim.NodeID) error {
		if err := s.exists(id); err != nil || v.Up(id) {
			return err
		}
		return fmt.Errorf("%v: the node is not up", a)
	}
	node, _ := sim.Subject(a)
	switch a := a.(type) {
	case sim.Crash, sim.CrashDuring, sim.Pause, sim.Resume:
		return up(node)
	case sim.Recover, sim.StepWall:
		return s.exists(node)
	case sim.Cut:
		return s.exist(append(slices.Clone(a.From), a.To...))
	}
	return nil
}

// node parses the name of a node that the world has.
func (s *script) node(word string) (sim.NodeID, error) {
	id, err := nodeID(word)
	if err != nil {
		return id, err
	}
	return id, s.exists(id)
}

func (s *script) exists(id sim.NodeID) error {
	if n := s.world.View().Nodes(); int(id) >= n {
		return fmt.Errorf("node is %v, want n0 to n%d", id, n-1)
	}
	return nil
}

func (s *script) exist(ids []sim.NodeID) error {
	var errs []error
	for _, id := range ids {
		errs = append(errs, s.exists(id))
	}
	return errors.Join(errs...)
}

// drop makes the network lose messages that have not been sent yet, or waiting ones if they are named by type.
func (s *script) drop(args []string) error {
	if namesAType(args) {
		return s.eachMessage("drop", args, s.dropMessage)
	}
	for _, a := range args {
		name, err := sim.ParseMessageName(a)
		if err != nil {
			return err
		}
		if slices.Contains(s.sent, name) {
			return fmt.Errorf("drop %v: the message has already been sent; if it is still waiting, use drop TYPE %v", name, link{name.From, name.To})
		}
		s.lost.names = append(s.lost.names, name)
	}
	return nil
}

// lossOnDemand is a network that loses the named messages and delegates all others.
type lossOnDemand struct {
	rest  sim.Network
	names []sim.MessageName
}

func newLossOnDemand(rest sim.Network) *lossOnDemand {
	if rest == nil {
		rest = sim.ConstantDelay(time.Millisecond)
	}
	if c, ok := rest.(sim.NetworkCloner); ok {
		rest = c.CloneNetwork()
	}
	return &lossOnDemand{rest: rest}
}

func (l *lossOnDemand) OrdersLink(from, to sim.NodeID) bool { return sim.OrdersLink(l.rest, from, to) }

func (l *lossOnDemand) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if slices.Contains(l.names, p.Name()) {
		return append(dst, sim.Copy{Cause: sim.Edited})
	}
	return l.rest.Route(dst, p, r)
}
