package adversary

import (
	"maps"
	"reflect"
	"slices"

	"lightcone/sim"
)

// traffic is an observer that learns the purpose of each type of message between servers, from the handlers that send it. It
// needs runs in which no message waits for a write or a processor, since such a message leaves after later handlers.
type traffic struct {
	servers int
	spared  []string // see Model.NoDuplicatesOf

	// These describe the current handler.
	handled string     // the type of its message; "" if that is not from another server
	sender  sim.NodeID // of that message

	types map[string]*messageUse
	sent  map[flow]int // in the current run
}

// messageUse is how the servers use one type of message.
type messageUse struct {
	isSpared    bool            // it has one of the types of traffic.spared, or holds a value of one
	isContinued bool            // its handler has sent something to a server
	isUnasked   bool            // it has gone to another server than the sender of the handled message, or without one
	answers     map[string]bool // the types in whose handlers it has gone back to their sender
}

// A flow is the messages of one type on one link.
type flow struct {
	messageType string
	from, to    sim.NodeID
}

func newTraffic(servers int, spared []string) *traffic {
	return &traffic{servers: servers, spared: spared, types: map[string]*messageUse{}, sent: map[flow]int{}}
}

func (t *traffic) Wants(k sim.Kind) bool {
	return k == sim.Init || k == sim.Timeout || k == sim.Deliver || k == sim.Send
}

func (t *traffic) Observe(e *sim.Event) {
	isAmongServers := (e.Kind == sim.Send || e.Kind == sim.Deliver) && int(max(e.From, e.To)) < t.servers
	switch {
	case e.Kind == sim.Send:
		if isAmongServers {
			t.addSend(e)
		}
	case isAmongServers && e.From != e.To:
		t.handled = sim.MessageType(e.Value)
		t.sender = e.From
	default:
		t.handled = ""
	}
}

func (t *traffic) addSend(e *sim.Event) {
	if cause := t.types[t.handled]; cause != nil {
		cause.isContinued = true
	}
	if e.From == e.To {
		return
	}
	name := sim.MessageType(e.Value)
	t.sent[flow{name, e.From, e.To}]++
	use := t.types[name]
	if use == nil {
		use = &messageUse{isSpared: slices.Contains(t.spared, name), answers: map[string]bool{}}
		t.types[name] = use
	}
	if t.handled != "" && e.To == t.sender {
		use.answers[t.handled] = true
		use.isSpared = use.isSpared || t.spared != nil && holds(reflect.ValueOf(e.Value), t.spared, maxNesting)
	} else {
		use.isUnasked = true
	}
}

// typesWhere returns the names of the message types for which keep is true, sorted.
func (t *traffic) typesWhere(keep func(*messageUse) bool) []string {
	names := slices.Sorted(maps.Keys(t.types))
	return slices.DeleteFunc(names, func(name string) bool { return !keep(t.types[name]) })
}

// notices returns the message types whose handlers send nothing to a server, such as the announcement of a commit.
func (t *traffic) notices() []string {
	return t.typesWhere(func(use *messageUse) bool { return !use.isContinued })
}

// replies returns the message types that only ever answer another server's question, and that are not spared. Any
// other message may pass a client's request on, perhaps in a batch that a timer sends much later.
func (t *traffic) replies() []string {
	return t.typesWhere(func(use *messageUse) bool {
		for question := range use.answers { //det:ok the order does not change the result
			if asked := t.types[question]; asked == nil || !asked.isUnasked { // the answer to a reply is the next step of its round
				return false
			}
		}
		return !use.isUnasked && !use.isSpared
	})
}

// maxNesting is how deep holds looks into a message, which may be cyclic.
const maxNesting = 8

// holds reports whether a value is or contains one of the named Go types. An empty list counts if its elements would.
func holds(v reflect.Value, names []string, depth int) bool {
	if !v.IsValid() || depth == 0 {
		return false
	}
	if slices.Contains(names, v.Type().Name()) {
		return true
	}
	var parts []reflect.Value
	switch v.Kind() {
	case reflect.Interface:
		parts = append(parts, v.Elem())
	case reflect.Pointer:
		parts = append(parts, v.Elem(), reflect.Zero(v.Type().Elem()))
	case reflect.Map:
		parts = append(parts, reflect.Zero(v.Type().Elem()))
	case reflect.Slice, reflect.Array:
		parts = append(parts, reflect.Zero(v.Type().Elem()))
		if v.Len() > 0 {
			parts = append(parts, v.Index(0))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			parts = append(parts, v.Field(i))
		}
	}
	return slices.ContainsFunc(parts, func(part reflect.Value) bool { return holds(part, names, depth-1) })
}

// isLeaderless reports whether several servers have done the same work in the current run: each frequent type of message has at
// least two servers that send it to several others. Roles cannot tell, since many stores report none.
func (t *traffic) isLeaderless() bool {
	const frequent = 10 // one message in this many
	total := 0
	counts := map[string]int{}
	receivers := map[flow]int{}    // by type and sender
	for f, count := range t.sent { //det:ok the order does not change a sum
		total += count
		counts[f.messageType] += count
		receivers[flow{messageType: f.messageType, from: f.from}]++
	}
	broadcasters := map[string]int{}
	for f, count := range receivers { //det:ok the order does not change a sum
		if count > 1 {
			broadcasters[f.messageType]++
		}
	}
	for name, count := range counts { //det:ok the order does not change the result
		if frequent*count >= total && broadcasters[name] < 2 {
			return false
		}
	}
	return total > 0
}
