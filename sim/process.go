package sim

import "iter"

// Process is the code of one node, written as a deterministic state machine. The world calls one handler at a time and
// runs it to completion. A handler interacts with the world only through its [Env], which it must not keep.
type Process interface {
	// Init starts the process. It is called at the start of the run, and on a new Process after every restart.
	// Env.Incarnation tells the two cases apart, and [Recall] returns the state that survived.
	Init(env *Env)
	// Receive handles a message. It should panic on an unknown message type, which is always a bug.
	Receive(env *Env, from NodeID, m Message)
	// Timeout handles an expired timer. tag is the value that was passed to Env.After.
	Timeout(env *Env, tag any)
}

// Cloner is a process that can be copied. Fork, time travel and model checking require it. The clone must share no
// mutable state with the original.
type Cloner interface{ Clone() Process }

// Wrapper is a process that adds behavior to an inner process, such as clock synchronization, and delegates the rest.
// View.Process returns the inner process.
type Wrapper interface{ Inner() Process }

// withInner yields p and then each process that p wraps, or nothing if p is nil.
func withInner(p Process) iter.Seq[Process] {
	return func(yield func(Process) bool) {
		for p != nil && yield(p) {
			wrapper, ok := p.(Wrapper)
			if !ok {
				return
			}
			p = wrapper.Inner()
		}
	}
}

// Layered is a process that is built on a process of a library, such as a state machine on a raft.Server. It passes the lower
// layer the messages and timers that it does not know. Unlike with a [Wrapper], View.Process returns the upper layer.
//
// The properties of package consensus check the lower layer, and a failure summary leaves out its routine steps. No version can
// stand for both layers, so a property with OnChange is checked after every step of such a process.
type Layered interface {
	// LowerLayer returns the library's process, which the caller must not change. It is called only after Init.
	LowerLayer() Process
}

// Versioned is a process that tells properties when its state has changed (see Property.OnChange). Version must change
// whenever any state that a property checks has changed.
type Versioned interface{ Version() uint64 }

// Observable is a [Versioned] process that can say what its version stands for. The untimed model checker then checks a
// property with OnChange only once for all states that look the same to it, which can make a search several times faster.
type Observable interface {
	// Observed returns a plain value with everything that such a property may read.
	Observed() any
}

// StatusReporter is a process that reports its status: a one-word role ("leader") and a short text ("term 7").
// Diagrams label the node with its status, and faults can target a node by its role.
type StatusReporter interface{ Badge() (role, text string) }

// WordReceiver is a process that receives [Words] unboxed. Other processes get them boxed, through Receive.
type WordReceiver interface {
	ReceiveWords(env *Env, from NodeID, w Words)
}

// GroupMember is a server in a world with several replicated groups, such as the shards of a store. A hunt then keeps a
// majority of each group healthy under lasting faults, and chases the leader of each. The ready-made properties compare only
// the nodes of one group. The servers that lack the method form one further group.
type GroupMember interface {
	// ReplicaGroup returns a number, at least 0, that the members of a group share. It is called only after Init. A
	// node must have the same number in every run, and across restarts.
	ReplicaGroup() int
}

// groupOf returns the replicated group of a process, or -1 if it names none.
func groupOf(p Process) int {
	switch p := p.(type) {
	case GroupMember:
		return p.ReplicaGroup()
	case Layered:
		return groupOf(p.LowerLayer())
	}
	return -1
}

// Reconfigurable is a process of a cluster that nodes can join and leave. [View.Excused] reports the nodes that are not
// members, so that liveness properties do not wait for them. Each replicated group ([GroupMember]) has its own membership.
type Reconfigurable interface {
	// Membership returns the members as this node knows them, or nil if it knows none. A later membership has a higher
	// version, such as the index of the last applied entry. It must not change the process.
	Membership() (version uint64, members []NodeID)
}
