package runreport

import (
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/draw/chart"
	"lightcone/internal/text/readable"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Timeline is a plot of a run: the latency of each operation over time, and below it the state of each server.
type Timeline struct {
	Title, Caption string
	End            sim.Time
	History        check.History
	Group          func(o *check.Operation) int // returns an operation's index in Groups; if nil, all are in the first group
	Groups         []string                     // the legend labels of the groups of operations
	Servers        []string
	Role           string // the name of the leading role; "" if there is none
	Reigns         []measure.Reign
	Faults         fault.Plan
}

// Files renders the figure as name.svg and name.png.
func (l *Timeline) Files(name string) ([]result.File, error) {
	axis := chart.Axis{Max: l.at(l.End)}
	below := axis
	below.Label = l.timeUnit().Label("time")
	latency := l.latencyUnit()
	return FigureFiles(&chart.Figure{Title: l.Title, Caption: l.Caption, Panels: []chart.Panel{
		{X: axis, Y: chart.Axis{Label: latency.Label("latency"), Log: true}, Layers: l.operations(latency)},
		{X: below, Y: chart.Axis{Categories: l.Servers}, Layers: []chart.Layer{l.shade(), l.lanes()}},
	}}, name)
}

func (l *Timeline) timeUnit() readable.AxisUnit { return readable.AxisUnitFor("s", Seconds(l.End)) }

// at returns the position of a time on the horizontal axis.
func (l *Timeline) at(t sim.Time) float64 { return l.timeUnit().Scale * Seconds(t) }

// latencyUnit returns the unit that suits the middle of the logarithmic axis.
func (l *Timeline) latencyUnit() readable.AxisUnit {
	least := math.Inf(1)
	most := 0.0
	for i := range l.History {
		if o := &l.History[i]; o.Outcome == check.OK {
			least = min(least, plottedLatency(o))
			most = max(most, plottedLatency(o))
		}
	}
	return readable.AxisUnitFor("ms", math.Sqrt(least*most))
}

// plottedLatency returns an operation's latency in milliseconds, raised so that a logarithmic axis can show it.
func plottedLatency(o *check.Operation) float64 {
	return max(float64(o.Return.Sub(o.Invoke))/float64(time.Millisecond), 0.001)
}

// operations plots latency over time. Operations without a response are marked at the top.
func (l *Timeline) operations(latency readable.AxisUnit) []chart.Layer {
	ok := make([]chart.Dots, len(l.Groups))
	unknown := chart.Rug{Name: "no response"}
	for i := range l.History {
		o := &l.History[i]
		at := l.at(o.Invoke)
		if o.Outcome != check.OK {
			unknown.At = append(unknown.At, at)
			continue
		}
		g := 0
		if l.Group != nil {
			g = l.Group(o)
		}
		ok[g].Data = append(ok[g].Data, chart.XY{X: at, Y: latency.Scale * plottedLatency(o)})
	}
	layers := []chart.Layer{l.shade()}
	for g, dots := range ok {
		dots.Name = l.Groups[g]
		if len(dots.Data) > 0 {
			layers = append(layers, dots)
		}
	}
	if len(unknown.At) > 0 {
		layers = append(layers, unknown)
	}
	return layers
}

// shade shades the periods in which the network is partitioned.
func (l *Timeline) shade() chart.Bands {
	return chart.Bands{Name: "partition", Spans: divisions(l.Faults, 0, l.End, l.at)}
}

// lanes draws a lane for each server that shows when it is up, down or leading.
func (l *Timeline) lanes() chart.Lanes {
	lanes := chart.Lanes{Role: l.Role}
	add := func(lane int, from, to sim.Time, state chart.State) {
		lanes.Spans = append(lanes.Spans, chart.Span{Lane: lane, From: l.at(from), To: l.at(to), State: state})
	}
	for i := range l.Servers {
		add(i, 0, l.End, chart.Up)
		for _, down := range l.outages(sim.NodeID(i)) {
			add(i, down.From, down.To, chart.Down)
		}
	}
	for _, r := range l.Reigns {
		add(int(r.Node), r.From, r.To, chart.Leading)
	}
	return lanes
}

// outages returns the periods in which a server is down.
func (l *Timeline) outages(id sim.NodeID) []measure.Reign {
	var down []measure.Reign
	for _, e := range l.Faults {
		switch a := e.Action.(type) {
		case sim.Crash, sim.Kill, sim.Terminate, sim.Upgrade:
			if node, _ := sim.Subject(a); node == id {
				down = append(down, measure.Reign{Node: id, From: e.Time, To: l.End})
			}
		case sim.Recover:
			if n := len(down); a.Node == id && n > 0 && down[n-1].To == l.End {
				down[n-1].To = e.Time
			}
		}
	}
	return down
}

// Bands returns the periods in which the network is partitioned, in seconds.
func (l *Timeline) Bands() []chart.Band { return divisions(l.Faults, 0, l.End, Seconds) }

// divisions returns the periods in which a plan partitions the network, if they overlap a time range. One that never ends is
// open at the end of that range. The parameter in converts the times.
func divisions(faults fault.Plan, from, to sim.Time, in func(sim.Time) float64) []chart.Band {
	type open struct {
		chart.Band
		name string
	}
	var all []open
	for _, e := range faults {
		switch a := e.Action.(type) {
		case sim.Cut:
			all = append(all, open{chart.Band{From: in(e.Time), To: in(to), IsOpen: true}, a.Name})
		case sim.Heal:
			for i := range all {
				if all[i].IsOpen && (a.Name == "" || a.Name == all[i].name) {
					all[i].To = in(e.Time)
					all[i].IsOpen = false
				}
			}
		}
	}
	var bands []chart.Band
	for _, b := range all {
		if max(b.From, in(from)) < min(b.To, in(to)) && !slices.Contains(bands, b.Band) {
			bands = append(bands, b.Band)
		}
	}
	return bands
}

// Seconds converts a virtual time to seconds.
func Seconds(t sim.Time) float64 { return float64(t) / float64(time.Second) }
