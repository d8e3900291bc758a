package trace

import "lightcone/sim"

// field is a JSON key in an event's line.
type field uint8

const (
	fID field = iota
	fTime
	fKind
	fNode
	fLocal
	fWall
	fFrom
	fTo
	fK
	fCopy
	fCause
	fAt
	fLink
	fType
	fValue
	fJSON
	fText
	fRole
	fCut
	fStep
	fFate
	fPhase
	fFault
	fName
	fWaited
	fWorked
	fieldCount
)

var fieldNames = [fieldCount]string{"id", "t", "kind", "node", "local", "wall", "from", "to", "k", "copy", "cause", "at", "link",
	"type", "value", "json", "text", "role", "cut", "step", "fate", "phase", "fault", "name", "waited", "worked"}

// fieldOf returns the field for a key, or fieldCount if the key is unknown.
func fieldOf(key []byte) field {
	for f, name := range fieldNames {
		if name == string(key) {
			return field(f)
		}
	}
	return fieldCount
}

// parseFate returns the write fate with the given name.
func parseFate(name string) (sim.WriteFate, bool) {
	for f := sim.WriteGone; f <= sim.WriteTorn; f++ {
		if f.String() == name {
			return f, true
		}
	}
	return 0, false
}

// The values of the key "phase", which every Custom event has since version 0.3.0.
const (
	phaseInstant = "instant" // the event has no Impairment
	phaseStart   = "start"
	phaseEnd     = "end"
)

// phaseOf returns the phase of a Custom event.
func phaseOf(m *sim.Impairment) string {
	switch {
	case m.Starts():
		return phaseStart
	case m.Ends():
		return phaseEnd
	}
	return phaseInstant
}

// parsePhase accepts the name of a phase.
func parsePhase(name string) (string, bool) {
	return name, name == phaseInstant || name == phaseStart || name == phaseEnd
}
