package given

import (
	"reflect"
	"time"
)

// Keys holds the parameters that give an execution. A scenario sets at most one of them.
type Keys struct {
	Execution *Diagram
	Load      *Script

	IsMulticast bool // Execution comes from Multicasts
}

// Lanes returns the names of the nodes, or nil if the keys give none.
func (k Keys) Lanes() []string {
	if k.Execution == nil {
		return nil
	}
	return k.Execution.Lanes
}

// Diagram gives every event, including the receives.
type Diagram struct {
	Events   []string `yaml:"events" jsonschema:"required,minItems=1" jsonschema_description:"for each node, the names of its events in order, such as a b c; with times, a@5ms b@20ms"`
	Messages []string `yaml:"messages" jsonschema_description:"the send event and the receive event of each message, such as a -> e"`
	Lanes    []string `yaml:"lanes" jsonschema_description:"a name for each node in diagrams and in the answer, such as [P, Q, R]; default: n0, n1 and so on"`
	Cut      []string `yaml:"cut" jsonschema_description:"a cut to draw and to check for consistency, given by its last event on each node, such as [b, e]; it has no events of the other nodes"`
	Start    []int    `yaml:"start" jsonschema_description:"for lamport, each node's clock before its first event, such as [10, 0, 5]; default: 0"`
}

// Multicasts is a Diagram in which the messages of one event are one multicast. A receive is only the arrival of a
// message, which the node may deliver later.
type Multicasts Diagram

// Script gives only the events that nodes initiate. It has the form of the classics' parameter load.
type Script struct {
	Lines []Line `yaml:"script" jsonschema:"required,minItems=1" jsonschema_description:"the sends and local events"`
}

// Line is a line of a script.
type Line struct {
	Node int           `yaml:"node" jsonschema:"minimum=0" jsonschema_description:"the node that acts"`
	At   time.Duration `yaml:"at" jsonschema_description:"the time of the event"`
	To   *int          `yaml:"to" jsonschema:"minimum=0" jsonschema_description:"the receiver of a message; without it, the event is local"`
	Name string        `yaml:"name" jsonschema_description:"the name of the event; default: a, b, c and so on. The receive event of a is named a'"`
}

// KeysOf finds the Keys among the fields of a protocol's parameters. It goes by their types, so that callers need not
// link the protocols that have them.
func KeysOf(params any) Keys {
	var k Keys
	v := reflect.Indirect(reflect.ValueOf(params))
	if v.Kind() != reflect.Struct {
		return k
	}
	for i := range v.NumField() {
		if !v.Field(i).CanInterface() {
			continue
		}
		switch field := v.Field(i).Interface().(type) {
		case *Diagram:
			k.Execution = field
		case *Multicasts:
			k.Execution = (*Diagram)(field)
			k.IsMulticast = field != nil
		case *Script:
			k.Load = field
		}
	}
	return k
}
