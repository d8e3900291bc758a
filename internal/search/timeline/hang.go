package timeline

import "time"

// A call hangs once it has lasted for some ticks. They are counted, since a debugger or the system may stop the process for longer.
const (
	tick        = 100 * time.Millisecond
	ticksOfHang = 100 // 10 s, the default of -sim.stall
)

// riskyCalls makes the calls of a protocol's code in states that never occurred, where an endless loop need not be a bug.
type riskyCalls struct {
	hasHung bool // some call has not returned, so no other may be made
}

// make reports whether a call has returned. If not, it has ended its goroutine, as t.Fatal does, or goes on in the background.
func (c *riskyCalls) make(call func()) (hasReturned bool) {
	if c.hasHung {
		return false
	}
	ended := make(chan bool, 1)
	go func() {
		hasReturned := false
		defer func() { ended <- hasReturned }()
		call()
		hasReturned = true
	}()
	c.hasHung = !await(ended)
	return !c.hasHung
}

func await(ended <-chan bool) bool {
	for range ticksOfHang {
		select {
		case hasReturned := <-ended:
			return hasReturned
		case <-time.After(tick):
		}
	}
	return false
}
