package chart

// Points draws measured points, with their confidence intervals as error bars.
type Points struct {
	Name string
	Data []Estimate
}

// Line draws measured points joined by a line, with their confidence intervals as a band. Where a line oscillates faster
// than the pixels can show, it becomes a band from its troughs to its peaks. So do a Curve and Steps. On a
// categorical axis, the intervals are error bars.
type Line struct {
	Name string
	Data []Estimate // sorted by X
}

// Path draws points whose coordinates are both measured, with their confidence intervals as error bars in both
// directions. A line joins the points in the order of Data, so it may turn back.
type Path struct {
	Name string
	Data []EstimateXY
}

// Caveats marks the values of a series that rest on incomplete runs. The values must be on the vertical axis.
type Caveats struct {
	Name    string // the name of its series
	Above   []XY   // lower bounds, which get an upward arrow
	Missing []XY   // values that some runs lack, which get a ring

	NoInterval []XY // values without a confidence interval, which get a diamond
}

// Curve draws expected values as a dashed line, in the color of the series with the same Name. On a categorical axis it
// draws a black stroke for each value.
type Curve struct {
	Name string // the name of its series; may be empty
	Form string // its label in the legend, such as "closed form"
	Data []XY   // sorted by X
	Bold bool
}

// Rule is a straight line across the panel.
type Rule struct {
	Form     string // its label in the legend
	At       float64
	Vertical bool
}

// Dots draws many small points, such as operations over time.
type Dots struct {
	Name string
	Data []XY
}

// Rug draws marks above the data, for example for operations that got no response and so have no latency.
type Rug struct {
	Name string
	At   []float64
}

// Steps draws a step function: each value holds until the next.
type Steps struct {
	Name string
	Data []XY // sorted by X
}

// CDF draws the empirical cumulative distribution of the values, or its complement.
type CDF struct {
	Name       string
	Values     []float64
	Complement bool
	Band       bool // the 95 % band of Dvoretzky, Kiefer and Wolfowitz (Massart 1990) around the whole curve
}

// Histogram draws the fraction of values in each bin. Bins are equally wide on the axis, even a logarithmic one.
type Histogram struct {
	Name   string
	Values []float64
	Bins   int // 0: by the rule of Freedman and Diaconis, at most 40
}

// Bars draws a bar with its confidence interval for each category, which X selects. Bars of several series are drawn
// side by side. If the vertical axis has the categories, the bars are horizontal, with the first on top.
type Bars struct {
	Name string
	Data []Estimate
}

// Box draws Tukey box plots: the median, a box between the quartiles, and whiskers to the last values within 1.5 times
// the box's height. The outermost twenty outliers on each side are dots.
type Box struct {
	Name string
	Data []Sample
}

// Violin draws violin plots with the median and the quartiles. The density uses a normal kernel and Silverman's rule.
type Violin struct {
	Name string
	Data []Sample
}

// Heat draws a heat map with a cell for each pair of categories. Each cell is also labeled, so it can be read without
// color. The first category of the vertical axis is at the bottom.
type Heat struct {
	Name  string // the shaded quantity with its unit; if empty, there is no legend entry
	Cells []Cell
	Log   bool // shade by the logarithm of the value

	Min, Max float64 // the values of the lightest and darkest shades; if both are 0, they fit the data
}

// Cell is one cell of a heat map.
type Cell struct {
	X, Y  int // its categories
	Value float64
	Text  []string // the label, with a bold first line if there are several; defaults to the value, and is required if the value is NaN
}

func (l Points) layer() Layer    { return l }
func (l Line) layer() Layer      { return l }
func (l Path) layer() Layer      { return l }
func (l Caveats) layer() Layer   { return l }
func (l Curve) layer() Layer     { return l }
func (l Rule) layer() Layer      { return l }
func (l Dots) layer() Layer      { return l }
func (l Rug) layer() Layer       { return l }
func (l Steps) layer() Layer     { return l }
func (l CDF) layer() Layer       { return l }
func (l Histogram) layer() Layer { return l }
func (l Bars) layer() Layer      { return l }
func (l Box) layer() Layer       { return l }
func (l Violin) layer() Layer    { return l }
func (l Heat) layer() Layer      { return l }
