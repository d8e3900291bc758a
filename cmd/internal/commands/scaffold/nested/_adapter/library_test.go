package hunt

// Fill in this file. lightcone's docs/howto/test-a-library.md has it filled in for etcd's Raft.
// Once the test passes, optional_test.go lists the methods that make it more thorough.

import "lightcone/sim"

// library is one node's instance of the library. A crash discards it.
type library struct {
	// TODO: the library's node, and its in-memory storage.
}

// payload is the library's message type, which may be a pointer or an interface. TODO: name it.
type payload = any

// record is one atomic write to disk.
type record struct {
	// TODO: exported fields for what the library wants stored, such as its term, its vote and new log entries.
}

// start creates the library's node. After a crash, saved has every record that this node has saved, oldest first.
// The nodes are 0 to env.Servers()-1, and this one is env.ID(). Many libraries count from 1 instead.
// To let the hunt vary a setting, write sim.OneOf(env, "batch size", 64, 1) in place of its value.
func (n *node) start(env *sim.Env, saved []record) {
	panic("the adapter has no library yet: fill in library_test.go")
}

// tick advances the library's clock by one tick.
func (n *node) tick() {
	// TODO
}

// step hands the library a message.
func (n *node) step(from sim.NodeID, m payload) {
	// TODO
}

// propose offers the library a unique value for its log. It is called on every node, and may do nothing on a follower.
func (n *node) propose(value string) {
	// TODO
}

// flush is called after each of the methods above. It carries out the library's output, in this order.
func (n *node) flush(env *sim.Env) {
	// TODO: n.save(env, record{...}), if there is something to store
	// TODO: send(env, to, "Vote", m) for each message
	// TODO: n.skipTo(index) for a snapshot, and n.apply(index, entry) for each committed entry, even an empty one
}

// Badge returns the node's role and a short text, such as "leader" and "term 3". The hunt needs the role to aim at leaders.
func (n *node) Badge() (role, text string) {
	return "node", "" // TODO
}
