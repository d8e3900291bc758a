package check

import (
	"slices"
	"strings"
)

// function is the type of a recorded operation.
type function uint8

const (
	doRead function = iota
	doWrite
	doSwap
	doAppend
	doDelete // deletes a register, a key or an element of a set
	doEnqueue
	doDequeue
	doDrain // dequeues all elements
	doAcquire
	doRelease
	doAdd // adds an element to a set or a number to a counter
	doContains
	doIncrement
	doDecrement
)

// functionWords lists the names accepted for each operation type, starting with the name that Jepsen uses.
var functionWords = [...][]string{
	doRead:      {"read", "get", "r"},
	doWrite:     {"write", "put", "set", "w", "store", "update"},
	doSwap:      {"cas", "compare and set", "compare and swap", "compareandset", "compareandswap"},
	doAppend:    {"append"},
	doDelete:    {"delete", "remove", "del"},
	doEnqueue:   {"enqueue", "enq", "offer"},
	doDequeue:   {"dequeue", "deq", "poll"},
	doDrain:     {"drain"},
	doAcquire:   {"acquire", "lock"},
	doRelease:   {"release", "unlock"},
	doAdd:       {"add"},
	doContains:  {"contains", "member", "has"},
	doIncrement: {"increment", "inc", "incr"},
	doDecrement: {"decrement", "dec", "decr"},
}

// functions maps each accepted operation name, such as "get" or "put", to its operation type.
var functions = func() map[string]function {
	m := map[string]function{}
	for f, names := range functionWords {
		for _, n := range names {
			m[n] = function(f)
		}
	}
	return m
}()

func (f function) String() string { return functionWords[f][0] }

func functionNames() string {
	var names []string
	for _, w := range functionWords {
		names = append(names, w[0])
	}
	return strings.Join(names, ", ")
}

// Model is a data type that a history can be checked against.
type Model struct {
	Name  string
	About string // one-line description
	does  []function
}

// Models returns the models that [Recording.Judge] supports.
func Models() []Model {
	values := []function{doRead, doWrite, doSwap, doAppend, doDelete}
	return []Model{
		{"register", "a single value with read, write and compare-and-swap", values},
		{"map", "a register for each key", values},
		{"queue", "first in, first out; a dequeue that returns no value means that the queue was empty", []function{doEnqueue, doDequeue, doDrain}},
		{"lock", "held by one client at a time, and released by its holder", []function{doAcquire, doRelease}},
		{"set", "elements with add, remove, contains and read-all", []function{doAdd, doDelete, doContains, doRead}},
		{"counter", "an integer with add and read", []function{doAdd, doIncrement, doDecrement, doRead}},
	}
}

func modelNames() string {
	var names []string
	for _, m := range Models() {
		names = append(names, m.Name)
	}
	return strings.Join(names, ", ")
}

// takes reports whether the model supports all of the given operation types.
func (m *Model) takes(used []function) bool {
	return !slices.ContainsFunc(used, func(f function) bool { return !slices.Contains(m.does, f) })
}
