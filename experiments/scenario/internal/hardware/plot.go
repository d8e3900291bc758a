package hardware

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/stats"
	"lightcone/internal/text/readable"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

const (
	fileName = "load"

	// maxLines is the most processors that get a line each. A figure can tell eight series apart, and the throughput and the
	// two latencies take three.
	maxLines = 5

	// responsesPerPeriod is how many responses a period of the plot should have on average, so that the lines are not noise.
	responsesPerPeriod = 20
	fewestPeriods      = 10
)

// Course holds a run's throughput, latency and utilization over time. It does not refer to the world.
type Course struct {
	periods    []period
	nodes      []sim.NodeID // those with a processor
	warmUp     sim.Time
	hasClients bool
}

// period is one step of a Course.
type period struct {
	from, to    sim.Time
	loads       []load  // by node
	responses   int     // successful operations that ended in the period
	median, p99 float64 // of their latencies, in ms; NaN if there are none
}

// Course returns the course of the finished run, or nil if no time passed or the run had no fixed duration.
func (w *Watch) Course(h check.History, waits []kv.Wait) *Course {
	if len(w.samples) < 2 {
		return nil
	}
	c := &Course{warmUp: w.before.at, hasClients: len(h) > 0}
	for _, l := range w.loads() {
		c.nodes = append(c.nodes, l.node)
	}
	count := sliceCount
	if c.hasClients {
		count = min(max(len(h)/responsesPerPeriod, fewestPeriods), sliceCount)
	}
	c.divide(w.samples, count)
	c.addResponses(h, waits)
	return c
}

// divide joins samples into about count periods of similar length.
func (c *Course) divide(samples []reading, count int) {
	last := samples[len(samples)-1]
	shortest := last.at / sim.Time(count) * 3 / 4 // slices that are only slightly too short need not be joined
	from := samples[0]
	for _, to := range samples[1:] {
		leavesEnough := last.at-to.at >= shortest
		if to.at == last.at || to.at-from.at >= shortest && leavesEnough {
			c.periods = append(c.periods, period{from: from.at, to: to.at, loads: loadsOf(from, to)})
			from = to
		}
	}
}

func (c *Course) addResponses(h check.History, waits []kv.Wait) {
	latencies := make([][]time.Duration, len(c.periods))
	for i := range h {
		if h[i].Outcome == check.OK {
			k := sort.Search(len(c.periods)-1, func(k int) bool { return h[i].Return <= c.periods[k].to })
			latencies[k] = append(latencies[k], waits[i].Length())
		}
	}
	for k, list := range latencies {
		p := &c.periods[k]
		p.responses = len(list)
		p.median = math.NaN()
		p.p99 = math.NaN()
		if len(list) > 0 {
			slices.Sort(list)
			p.median = float64(stats.UpperQuantile(list, 0.5)) / 1e6
			p.p99 = float64(stats.UpperQuantile(list, 0.99)) / 1e6
		}
	}
}

func (p *period) throughput() float64 { return float64(p.responses) / p.to.Sub(p.from).Seconds() }

// Table returns the course as a CSV file.
func (c *Course) Table() result.File {
	nodes := c.nodes[:min(len(c.nodes), maxNodes)]
	text := []byte("from_s,to_s,throughput_per_s,latency_p50_ms,latency_p99_ms,highest_utilization")
	for _, id := range nodes {
		text = fmt.Appendf(text, ",%v_utilization", id)
	}
	text = append(text, '\n')
	for _, p := range c.periods {
		row := []float64{runreport.Seconds(p.from), runreport.Seconds(p.to), p.throughput(), p.median, p.p99, busiest(p.loads).share()}
		for _, id := range nodes {
			row = append(row, p.loads[id].share())
		}
		for _, x := range row {
			if !math.IsNaN(x) {
				text = strconv.AppendFloat(text, x, 'f', -1, 64)
			}
			text = append(text, ',')
		}
		text[len(text)-1] = '\n'
	}
	return result.File{Name: fileName + ".csv", Data: text}
}

// Plot draws the course.
func (c *Course) Plot() []result.File { return fallback.Or(fileName, c.plot) }

func (c *Course) plot() ([]result.File, error) {
	f := &chart.Figure{Title: "Utilization over time"}
	if c.hasClients {
		f.Title = "Throughput, latency and utilization over time"
		f.Caption = "successful operations, by the time of their response"
		f.Panels = append(f.Panels, c.panel(chart.Axis{Label: "throughput (1/s)"}, c.line("throughput", (*period).throughput)))
	}
	if slices.ContainsFunc(c.periods, func(p period) bool { return p.responses > 0 }) {
		axis, scale := c.latencyAxis()
		median := c.line("median", func(p *period) float64 { return scale * p.median })
		p99 := c.line("p99", func(p *period) float64 { return scale * p.p99 })
		f.Panels = append(f.Panels, c.panel(axis, median, p99))
	}
	f.Panels = append(f.Panels, c.panel(chart.Axis{Label: "utilization (%)", Max: 105}, c.utilizationLines()...))
	return runreport.FigureFiles(f, fileName)
}

// latencyAxis is logarithmic if a spike, such as an election's, would flatten the usual latency. The scale converts
// milliseconds to its unit.
func (c *Course) latencyAxis() (axis chart.Axis, scale float64) {
	const spike = 10
	least, most := math.Inf(1), 0.0
	for _, p := range c.periods {
		if p.responses > 0 {
			least = min(least, p.median)
			most = max(most, p.p99)
		}
	}
	axis.Log = least > 0 && most > spike*least
	size := most
	if axis.Log {
		size = math.Sqrt(least * most) // the middle of the axis
	}
	unit := readable.AxisUnitFor("ms", size)
	axis.Label = unit.Label("latency")
	return axis, unit.Scale
}

func (c *Course) end() sim.Time { return c.periods[len(c.periods)-1].to }

func (c *Course) timeUnit() readable.AxisUnit {
	return readable.AxisUnitFor("s", runreport.Seconds(c.end()))
}

// at returns the position of a time on the horizontal axis.
func (c *Course) at(t sim.Time) float64 { return c.timeUnit().Scale * runreport.Seconds(t) }

func (c *Course) utilizationLines() (lines []chart.Layer) {
	if len(c.nodes) > maxLines {
		return []chart.Layer{c.line("busiest node", func(p *period) float64 { return 100 * busiest(p.loads).share() })}
	}
	for _, id := range c.nodes {
		lines = append(lines, c.line(id.String(), func(p *period) float64 { return 100 * p.loads[id].share() }))
	}
	return lines
}

func (c *Course) panel(y chart.Axis, lines ...chart.Layer) chart.Panel {
	end := c.end()
	panel := chart.Panel{X: chart.Axis{Label: c.timeUnit().Label("time"), Max: c.at(end)}, Y: y}
	if c.warmUp > 0 {
		warmUp := chart.Band{To: c.at(min(c.warmUp, end))}
		panel.Layers = append(panel.Layers, chart.Bands{Name: "warm-up", Spans: []chart.Band{warmUp}})
	}
	panel.Layers = append(panel.Layers, lines...)
	return panel
}

// line returns a value for each period that has one, at the middle of the period.
func (c *Course) line(name string, value func(*period) float64) chart.Line {
	line := chart.Line{Name: name}
	for i := range c.periods {
		p := &c.periods[i]
		if y := value(p); !math.IsNaN(y) {
			middle := c.at(p.from + (p.to-p.from)/2)
			line.Data = append(line.Data, chart.Estimate{X: middle, Y: y, Low: math.NaN(), High: math.NaN()})
		}
	}
	return line
}
