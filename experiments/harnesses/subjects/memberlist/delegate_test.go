package memberlist_test

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"log"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hashicorp/memberlist"

	"lightcone/sim/clustertest"
)

// seal returns a message with a checksum, a label and some random, compressible content.
func seal(label string, size int) []byte {
	body := append([]byte(label), ':')
	for len(body) < size {
		body = append(body, bytes.Repeat([]byte{byte(rand.N(256))}, 1+rand.N(8))...)
	}
	return append(checksum(body), body...)
}

func checksum(body []byte) []byte { return fmt.Appendf(nil, "%08x ", crc32.ChecksumIEEE(body)) }

// unseal checks that a message is intact and has one of the given labels, and returns the label.
func unseal(message []byte, labels ...string) string {
	_, body, _ := bytes.Cut(message, []byte(" "))
	label, _, _ := bytes.Cut(body, []byte(":"))
	if !bytes.HasPrefix(message, checksum(body)) || !slices.Contains(labels, string(label)) {
		clustertest.Fail("messages arrive intact", "got %d bytes, %.60q, want one of %q", len(message), message, labels)
	}
	return string(label)
}

type broadcast []byte

func (b broadcast) Invalidates(memberlist.Broadcast) bool { return false }
func (b broadcast) Message() []byte                       { return b }
func (b broadcast) Finished()                             {}

func (m *member) NodeMeta(int) []byte { return []byte(m.self.meta()) }

func (m *member) NotifyMsg(message []byte) {
	final := "final to " + m.self.name
	if unseal(message, "broadcast", "to "+m.self.name, final) == final {
		m.self.reliable.Add(1)
	}
}

func (m *member) GetBroadcasts(overhead, limit int) [][]byte {
	messages, size := m.broadcasts.GetBroadcasts(overhead, limit), 0
	for _, message := range messages {
		if size += overhead + len(message); size > limit {
			clustertest.Fail("broadcasts fit their limit", "got %d bytes or more, want at most %d", size, limit)
		}
	}
	return messages
}

func (m *member) LocalState(join bool) []byte {
	return seal(fmt.Sprint("state ", join), rand.N(2000))
}

func (m *member) MergeRemoteState(state []byte, join bool) {
	unseal(state, fmt.Sprint("state ", join))
	if join {
		m.merges.Add(1)
	}
}

func (m *member) AckPayload() []byte { return seal("ack from "+m.self.name, 0) }

func (m *member) NotifyPingComplete(from *memberlist.Node, _ time.Duration, payload []byte) {
	unseal(payload, "ack from "+from.Name)
}

func (m *member) NotifyConflict(existing, other *memberlist.Node) {
	clustertest.Fail("unique names do not conflict", "%s is at %s and %s", existing.Name, existing.Address(), other.Address())
}

func (m *member) NotifyMerge(nodes []*memberlist.Node) error {
	for _, n := range nodes {
		m.NotifyAlive(n)
	}
	return nil
}

func (m *member) NotifyAlive(n *memberlist.Node) error {
	if !bytes.HasPrefix(n.Meta, []byte(n.Name+" version ")) || n.Addr.String() != clustertest.Addr(n.Name).String() {
		clustertest.Fail("nodes are described correctly", "%s has the address %s and the metadata %q", n.Name, n.Addr, n.Meta)
	}
	return nil
}

func (m *member) NotifyJoin(n *memberlist.Node)   { m.event("join", n) }
func (m *member) NotifyUpdate(n *memberlist.Node) { m.event("update", n) }
func (m *member) NotifyLeave(n *memberlist.Node)  { m.event("leave", n) }

// event updates the view. The library promises not to deliver events concurrently.
func (m *member) event(kind string, n *memberlist.Node) {
	log.Printf("event: %s %s", kind, n.Meta)
	m.met.Store(n.Name, true)
	old := m.view.Load()
	v := maps.Clone(*old)
	if _, known := v[n.Name]; known == (kind == "join") {
		clustertest.Fail("events are in order", "%s of %s, whose membership was %v", kind, n.Name, known)
	}
	if v[n.Name] = (peer{*n, m.events.Add(1)}); kind == "leave" {
		delete(v, n.Name)
	}
	if !m.view.CompareAndSwap(old, &v) {
		clustertest.Fail("events are not concurrent", "another event arrived during the %s of %s", kind, n.Name)
	}
}
