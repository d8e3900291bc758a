package chart

// Figure is a plot: either layers on one pair of axes, or several Panels.
type Figure struct {
	Title   string // may be empty
	Caption string // should state the sample size and the kind of confidence interval
	X, Y    Axis
	Layers  []Layer

	Panels  []Panel // replaces X, Y and Layers
	Columns int     // the number of columns of panels; 0 means one
	Shared  bool    // all panels have the same ranges

	Width, Height float64 // in centimeters; 0 means 14 cm wide, and as high as the contents need
}

// Panel is one pair of axes of a figure that has several.
type Panel struct {
	Title  string // may be empty
	X, Y   Axis
	Layers []Layer
}

// Axis is one axis.
type Axis struct {
	Label      string   // includes the unit, as in "latency (ms)"; may be empty if there are Categories
	Log        bool     // logarithmic
	Min, Max   float64  // if both are 0, the range fits the data; so does an end that is infinite
	Categories []string // labels for 0, 1, 2, ... that replace the numbers
	Ticks      []Tick   // in order; if nil, ticks are chosen automatically. A label that does not fit is omitted
}

// Tick is a labeled mark on an axis.
type Tick struct {
	At    float64
	Label string
}

// Layer is one element of a plot: one of the layer structs of this package, or a pointer to one.
type Layer interface{ layer() Layer }

// XY is a point.
type XY struct{ X, Y float64 }

// Estimate is a measured point with its confidence interval. If it has none, Low and High are both NaN or both equal to
// Y.
type Estimate struct{ X, Y, Low, High float64 }

// EstimateXY is an Estimate whose X is measured too. If X has no confidence interval, Left and Right are both NaN or
// both equal to X.
type EstimateXY struct {
	Estimate
	Left, Right float64
}

// Sample holds the values that were measured at X.
type Sample struct {
	X      float64
	Values []float64
}

// Plain returns a layer as a struct value, even if l is a pointer.
func Plain(l Layer) Layer { return l.layer() }
