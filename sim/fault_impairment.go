package sim

import "strings"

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
		m := &Impairment{Type: kindOf(a).Impairs, Name: name}
		w.notify(Event{Kind: Custom, Node: node, Text: a.String(), Impairment: m, Injected: new(a)})
	}
}

// endImpairment records that the impairment that action a started was healed.
func (w *World) endImpairment(node NodeID, a Action, name string) {
	w.recordDigest(Custom, node, noDetail)
	if w.hasSubscriber(Custom) {
		m := &Impairment{Type: kindOf(a).Impairs, Name: name, Healed: true}
		w.notify(Event{Kind: Custom, Node: node, Text: "heal " + name, Impairment: m, Injected: new(Action(Heal{name}))})
	}
}

// ImpairmentFromText reconstructs the Impairment of a [Custom] event from its text, which is all that version 0.2.0 and
// earlier recorded. It returns nil if the event neither starts nor ends an impairment. For a healed impairment, the
// Type is unknown and left empty.
func ImpairmentFromText(text string) *Impairment {
	if name, ok := strings.CutPrefix(text, "heal "); ok {
		return &Impairment{Name: name, Healed: true}
	}
	for _, old := range [...]struct {
		prefix string
		is     ImpairmentType
	}{
		{"omit ", Omitting}, {"slow disk ", DiskFault}, {"slow ", Slowed}, {"drift ", Drifting}, {"fill ", DiskFault},
		{"lose writes ", DiskFault}, {"tear writes ", DiskFault}, {"disturb ", Disturbed}, {"lie ", Lying},
		{"fail requests ", Failing}, {"arm ", Armed},
	} {
		// "slow leader by 2: slow n1 by 2" only says which node had the role. The fault itself has its own event.
		if strings.HasPrefix(text, old.prefix) && !strings.Contains(text, ": "+old.prefix) {
			_, name, _ := strings.Cut(text, " as ")
			return &Impairment{Type: old.is, Name: name}
		}
	}
	return nil
}

// Lasts reports whether a [Custom] event with this text starts a [Condition] or a [Lie].
//
// Deprecated: Use Event.Impairment, which does not depend on wording.
func Lasts(text string) bool { return ImpairmentFromText(text).Starts() }

// Heals reports whether one [Custom] event ends the fault that another started on the same node. healed is the text of
// the later event, and began is the text of the earlier one.
//
// Deprecated: Compare the names in Event.Impairment, which do not depend on wording.
func Heals(healed, began string) bool {
	name, ok := strings.CutPrefix(healed, "heal ")
	if name == "" {
		return ok && !strings.Contains(began, " as ")
	}
	return ok && strings.HasSuffix(began, " as "+name)
}
