package chart

// Lanes shows the states of nodes over time. Each category of the vertical axis has a lane, with the first on top.
type Lanes struct {
	Spans []Span
	Role  string // the name of the leading role, "leader" if empty; its initial labels the Leading spans
}

// Span is a period in which a lane has one state.
type Span struct {
	Lane     int
	From, To float64
	State    State
	Label    string // a few characters above the span; may be empty
}

// State is the state of a lane.
type State uint8

// The states. If spans of one lane overlap, the state that is later in this list is drawn on top.
const (
	Up      State = iota // a thin line
	Paused               // a dotted band
	Serving              // a filled bar: the service works
	Leading              // a bar with a letter
	Down                 // a hatched gap
	Outage               // a cross-hatched bar: the service does not work
)

// Bands shades periods over the whole height of the panel.
type Bands struct {
	Name  string
	Spans []Band
}

// Band is one shaded period.
type Band struct {
	From, To float64
	Label    string // drawn above the band; may be empty
	IsOpen   bool   // it has not ended at To
}

// Notes are short texts above the data, each with a thin line down to its position.
type Notes struct{ Marks []Note }

// Note is one text.
type Note struct {
	At   float64
	Text string
}

func (l Lanes) layer() Layer { return l }
func (l Bands) layer() Layer { return l }
func (l Notes) layer() Layer { return l }
