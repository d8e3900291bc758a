package sim

// Failpoints makes a node that runs real Go code fail in the middle of its work, without marks in its source. While the
// condition lasts, a few of the places in the program at which it changes a file, sends data or synchronizes are picked at
// random, those that it rarely reaches first. The seed and the name decide which. All effects end with the condition,
// except that a lookup that has begun to time out still does so.
//
// If several are active on a node, only the first applies. They have no effect on other processes.
//
// A crash or a kill triggers after a call that changes or syncs a file, or sends data. The goroutine first continues until it
// blocks, or is about to make another such call. Pauses, delays and late crashes can also trigger before a lock, channel or atomic
// operation. A failed lookup ends with "no such host", with a temporary error, or with a timeout after 5 seconds. An edit that only
// changes line numbers does not change where failpoints trigger.
type Failpoints struct {
	Name string
	Node NodeID
	How  string // one of FailpointEffects
}

// What can happen at a failpoint.
const (
	FailpointCrash = "crash" // a power failure, and a restart within a second
	FailpointKill  = "kill"  // the same with SIGKILL
	FailpointPause = "pause" // the node pauses for up to 4 seconds
	FailpointDelay = "delay" // only the goroutine does
	FailpointError = "error" // a call that changes or syncs a file fails with EIO
	FailpointReset = "reset" // the TCP connection that is written to is reset
	FailpointStall = "stall" // that connection loses all that it sends, for up to 4 seconds

	FailpointLateCrash = "late-crash" // a delay of up to a second ends in a power failure, if other goroutines change a file
	FailpointLateKill  = "late-kill"  // the same with SIGKILL

	FailpointCrashInSync = "crash-in-sync" // a power failure after the node has sent data while a sync is in flight
	FailpointDNS         = "dns"           // lookups of another node's name fail, for up to 4 seconds
)

// FailpointEffects returns the values of Failpoints.How.
func FailpointEffects() []string {
	return []string{
		FailpointCrash, FailpointKill, FailpointPause, FailpointDelay, FailpointError, FailpointReset, FailpointStall,
		FailpointLateCrash, FailpointLateKill, FailpointCrashInSync, FailpointDNS,
	}
}

func (a Failpoints) Apply(c *Control) { c.beginCondition(a) }
func (a Failpoints) Label() string    { return a.Name }
func (a Failpoints) subject() NodeID  { return a.Node }
func (a Failpoints) String() string   { return format(a) }

// Classify returns the name and the class of the fault that happens at the failpoints. An effect that also exists as an
// action, such as a crash, is classified like that action.
func (a Failpoints) Classify() (string, FaultClass) {
	switch a.How {
	case FailpointCrash, FailpointLateCrash, FailpointCrashInSync:
		return Classify(Crash{})
	case FailpointKill, FailpointLateKill:
		return Classify(Kill{})
	case FailpointPause:
		return Classify(Pause{})
	case FailpointDelay:
		return "delayed goroutine", ClassPause
	case FailpointError:
		return "I/O error", ClassDisk
	case FailpointReset:
		return "connection reset", ClassNetwork
	case FailpointStall:
		return "stalled connection", ClassNetwork
	case FailpointDNS:
		return "failed lookup", ClassNetwork
	}
	return "failpoints", ClassOther
}

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a Failpoints) Validate(nodes int) error { return validate(a, nodes) }

// Failpoints returns the [Failpoints] fault that is active on a node, if any. Of several, only the first applies.
func (v View) Failpoints(id NodeID) (Failpoints, bool) {
	for i := range v.w.faults.conditions {
		if a, ok := v.w.faults.conditions[i].action.(Failpoints); ok && a.Node == id {
			return a, true
		}
	}
	return Failpoints{}, false
}
