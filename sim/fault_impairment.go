package sim

// Impairment describes a fault that lasts until it is healed: a [Condition] or a [Lie]. The [Custom] events that start
// and end such a fault carry one. Observers should use it and not Event.Text, whose wording may change.
type Impairment struct {
	Type   ImpairmentType
	Name   string // the name that a Heal uses; several impairments may share one
	Healed bool   // the event ends the impairment
}

// ImpairmentType says what an [Impairment] does. Its values appear in trace files.
type ImpairmentType string

// The types of impairments.
const (
	Omitting  ImpairmentType = "omit"       // OmitSends or OmitReceives
	Slowed    ImpairmentType = "slow"       // Slow
	Drifting  ImpairmentType = "drift"      // Drift
	DiskFault ImpairmentType = "disk"       // SlowDisk, FullDisk, LoseWrites or TearWrites
	Disturbed ImpairmentType = "disturb"    // Disturb
	Lying     ImpairmentType = "lie"        // Lie
	Failing   ImpairmentType = "errors"     // FailRequests
	Armed     ImpairmentType = "failpoints" // Failpoints
	Holding   ImpairmentType = "hold"       // Hold
	Blocking  ImpairmentType = "block"      // Block
)

// Starts reports whether the event that carries m starts an impairment. It is false for a nil m.
func (m *Impairment) Starts() bool { return m != nil && !m.Healed }

// Ends reports whether the event that carries m ends an impairment. It is false for a nil m.
func (m *Impairment) Ends() bool { return m != nil && m.Healed }

// startImpairment records that action a impairs a node, or the network if the node is Nobody.
func (w *World) startImpairment(node NodeID, a Action, name string) {
	w.recordDigest(Custom, node, noDetail)
	// A random search for bugs starts many impairments, and formatting one costs as much as several handlers.
	if w.hasSubscriber(Custom) {
		m := &Impairment{Type: KindOf(a).Impairs, Name: name}
		w.notify(Event{Kind: Custom, Node: node, Text: a.String(), Impairment: m, Injected: new(a)})
	}
}

// endImpairment records that the impairment that action a started was healed.
func (w *World) endImpairment(node NodeID, a Action, name string) {
	w.recordDigest(Custom, node, noDetail)
	if w.hasSubscriber(Custom) {
		m := &Impairment{Type: KindOf(a).Impairs, Name: name, Healed: true}
		w.notify(Event{Kind: Custom, Node: node, Text: "heal " + name, Impairment: m, Injected: new(Action(Heal{name}))})
	}
}
