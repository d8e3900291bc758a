package memberlist_test

import (
	"flag"
	"log"
	"math/rand/v2"
	"runtime"
	"strings"
	"time"
)

// This file handles the bugs of the newest version. README.md describes them.

var knownBugs = flag.Bool("known-bugs", false, "fail on the known bugs of the newest memberlist instead of logging them")

// toleratePanicAfterLeave is deferred around UpdateNode and LocalNode. Some time after Leave, a node deletes itself from
// its own table, and both then dereference nil.
func (m *member) toleratePanicAfterLeave() {
	if *knownBugs || !m.left.Load() {
		return
	}
	p := recover()
	if err, ok := p.(runtime.Error); ok && strings.Contains(err.Error(), "nil pointer dereference") {
		log.Println("known bug: panic after Leave:", err)
	} else if p != nil {
		panic(p)
	}
}

// tolerateStaleMetadata publishes the metadata again if the node itself has an old version. UpdateNode reads the metadata
// before it takes an incarnation number, so of two concurrent calls the one with the older metadata can win.
func (m *member) tolerateStaleMetadata() {
	own := (*m.view.Load())[m.self.name]
	if !*knownBugs && string(own.Meta) != m.self.meta() {
		log.Printf("known bug: concurrent calls to UpdateNode have left the metadata %q", own.Meta)
		m.update(m.config.TCPTimeout)
	}
}

// tolerateLostWakeup repeats a call to UpdateNode that has timed out without faults. The call misses its notification if
// the broadcast finishes before the call starts to wait.
func (m *member) tolerateLostWakeup(err error) error {
	for attempt := 0; attempt < 4 && err != nil && !*knownBugs; attempt++ {
		log.Println("known bug: UpdateNode has missed the end of its broadcast:", err)
		time.Sleep(rand.N(m.config.ProbeInterval)) // the next call starts at another phase of the gossip timer
		err = m.update(m.callLimit() / 2)
	}
	return err
}
