package figure

import (
	"fmt"
	"math"
	"math/rand/v2"

	"lightcone/internal/draw/chart"
)

// sample returns n samples from a distribution, always the same ones.
func sample(seed uint64, n int, draw func(*rand.Rand) float64) []float64 {
	r := rand.New(rand.NewPCG(seed, 1))
	list := make([]float64, n)
	for i := range list {
		list[i] = draw(r)
	}
	return list
}

func exponential(mean float64) func(*rand.Rand) float64 {
	return func(r *rand.Rand) float64 { return mean * r.ExpFloat64() }
}

func normal(mean, sd float64) func(*rand.Rand) float64 {
	return func(r *rand.Rand) float64 { return mean + sd*r.NormFloat64() }
}

func around(x, y, half float64) Estimate { return Estimate{X: x, Y: y, Low: y - half, High: y + half} }

// gallery returns one figure of each kind.
func gallery() []struct {
	name   string
	figure *Figure
} {
	return []struct {
		name   string
		figure *Figure
	}{
		{"points", attempts()}, {"lines", manyLines()}, {"logs", logarithms()}, {"bars", groupedBars()}, {"lying", lyingBars()}, {"cdf", distribution(false)},
		{"ccdf", distribution(true)}, {"heat", heatMap()}, {"box", boxes()}, {"violin", violins()}, {"histogram", histograms()}, {"timeline", timeline()},
		{"stairs", stairs()}, {"facets", facets()}, {"categories", slantedCategories()},
	}
}

func attempts() *Figure {
	var measured []Estimate
	var exact []XY
	for i := range 51 {
		loss := float64(i) / 100
		exact = append(exact, XY{X: loss, Y: 1 / ((1 - loss) * (1 - loss))})
		if i%10 == 0 {
			measured = append(measured, around(loss, exact[i].Y*(1+0.01*math.Sin(float64(i))), 0.04*exact[i].Y))
		}
	}
	return &Figure{Title: "Attempts until an answer", Caption: "1000 rounds a point; bars: 95 % intervals",
		X: Axis{Label: "probability that a message is lost"}, Y: Axis{Label: "attempts"},
		Layers: []Layer{Points{Name: "simulated", Data: measured}, Curve{Name: "simulated", Form: "closed form 1/(1-p)²", Data: exact}}}
}

func manyLines() *Figure {
	f := &Figure{Title: "Commit latency against the number of regions, for every placement of the leader that there is, and with a title that is too long for one line",
		Caption: "Mean of 200 runs a point, all points on the same seeds; bands: 95 % intervals of the mean, by Student's t",
		X:       Axis{Label: "regions"}, Y: Axis{Label: "commit latency (ms)"}}
	for s := range 7 {
		var data []Estimate
		for x := 3; x <= 11; x += 2 {
			y := 40 + 12*float64(s) + 9*float64(x)*(1-0.12*float64(s))
			data = append(data, around(float64(x), y, 3+float64(s)))
		}
		f.Layers = append(f.Layers, chart.Line{Name: fmt.Sprintf("leader in region %d", s+1), Data: data})
	}
	return f
}

func logarithms() *Figure {
	var few, many []Estimate
	var line []XY
	for _, n := range []float64{100, 1000, 10_000, 100_000, 1_000_000} {
		few = append(few, Estimate{X: n, Y: 3 / n, Low: 1 / n, High: 5 / n})
		many = append(many, Estimate{X: n, Y: 0.3 / math.Sqrt(n), Low: 0, High: 0.5 / math.Sqrt(n)})
		line = append(line, XY{X: n, Y: 0.3 / math.Sqrt(n)})
	}
	return &Figure{Title: "Share of events that lose a chunk", Caption: "10 000 events a point; bars: 95 % intervals (Wilson), those without a lower end reach zero",
		X: Axis{Label: "chunks", Log: true}, Y: Axis{Label: "share of events", Log: true},
		Layers: []Layer{Points{Name: "copysets", Data: few}, Points{Name: "anywhere", Data: many}, Curve{Name: "anywhere", Form: "closed form", Data: line}, Rule{Form: "one in a million", At: 1e-6}, Rule{Form: "today", At: 3e4, Vertical: true}}}
}

func groupedBars() *Figure {
	f := &Figure{Title: "Requests that the servers see", Caption: "mean of 100 runs; bars: 95 % intervals", X: Axis{Label: "clients", Categories: []string{"20", "50", "100"}}, Y: Axis{Label: "requests"}}
	for i, policy := range []string{"none", "exponential", "equal jitter", "full jitter", "decorrelated jitter"} {
		var data []Estimate
		for c := range 3 {
			y := float64((c + 1) * (c + 1) * (600 - 90*i))
			data = append(data, around(float64(c), y, y/12))
		}
		f.Layers = append(f.Layers, Bars{Name: policy, Data: data})
	}
	return f
}

func lyingBars() *Figure {
	names := []string{"power supply", "core router of the first zone", "disk", "rack switch"}
	return &Figure{Title: "How much each part matters", Caption: "4 of 9 parts", X: Axis{Label: "share of the unavailability"}, Y: Axis{Categories: names},
		Layers: []Layer{Bars{Name: "Fussell-Vesely", Data: []Estimate{{X: 0, Y: 0.6, Low: 0.6, High: 0.6}, {X: 1, Y: 0.3, Low: 0.25, High: 0.36}, {X: 2, Y: 0.08, Low: 0.08, High: 0.08}, {X: 3, Y: 0.01, Low: 0.01, High: 0.01}}},
			Bars{Name: "criticality", Data: []Estimate{{X: 0, Y: 0.5, Low: 0.5, High: 0.5}, {X: 1, Y: 0.28, Low: 0.28, High: 0.28}, {X: 2, Y: 0.02, Low: 0.02, High: 0.02}, {X: 3, Y: 0, Low: 0, High: 0}}}}}
}

func distribution(complement bool) *Figure {
	f := &Figure{Title: "Latency of writes", Caption: "2000 and 300 operations; bands: 95 % (Dvoretzky, Kiefer and Wolfowitz)",
		X: Axis{Label: "latency (ms)", Log: true}, Y: Axis{Label: "share that take at most this long"}}
	if complement {
		f.Y = Axis{Label: "share that take longer", Log: true}
	}
	f.Layers = []Layer{CDF{Name: "one region", Values: sample(1, 2000, exponential(8)), Complement: complement, Band: true}, CDF{Name: "five regions", Values: sample(2, 300, exponential(90)), Complement: complement, Band: true}}
	return f
}

func heatMap() *Figure {
	f := &Figure{Title: "Share of runs without a leader after five seconds", Caption: "500 runs a field; 95 % intervals are narrower than ±0.05",
		X: Axis{Label: "message loss", Categories: []string{"0", "0.1", "0.2", "0.3", "0.4"}}, Y: Axis{Label: "range of the timeouts (ms)", Categories: []string{"10", "50", "150", "300"}}}
	var cells []Cell
	for y := range 4 {
		for x := range 5 {
			cells = append(cells, Cell{X: x, Y: y, Value: math.Round(1000*math.Pow(float64(x+1)/5, float64(y+1))) / 1000})
		}
	}
	f.Layers = []Layer{Heat{Name: "share of runs", Cells: cells}}
	return f
}

func boxes() *Figure {
	f := &Figure{Title: "Time of the first election", Caption: "200 elections each; box: quartiles, whiskers: 1.5 times the box",
		X: Axis{Label: "timeouts", Categories: []string{"150-155 ms", "150-200 ms", "150-300 ms"}}, Y: Axis{Label: "time (ms)"}}
	for s, name := range []string{"all up", "one down", "two down"} {
		var data []Sample
		for c := range 3 {
			data = append(data, Sample{X: float64(c), Values: sample(uint64(10*s+c), 200, exponential(float64(60*(3-c)+40*s)))})
		}
		f.Layers = append(f.Layers, chart.Box{Name: name, Data: data})
	}
	return f
}

func violins() *Figure {
	f := boxes()
	f.Title, f.Caption = "Time of the first election", "200 elections each; stroke: median, bar: quartiles"
	for i, l := range f.Layers {
		f.Layers[i] = chart.Violin(l.(chart.Box))
	}
	return f
}

func histograms() *Figure {
	return &Figure{Title: "Rounds until everybody knows", Caption: "1000 runs each", X: Axis{Label: "rounds"}, Y: Axis{Label: "share of runs"},
		Layers: []Layer{chart.Histogram{Name: "push", Values: sample(5, 1000, normal(20, 2)), Bins: 24}, chart.Histogram{Name: "push-pull", Values: sample(6, 1000, normal(14, 1.5)), Bins: 24}}}
}

func timeline() *Figure {
	cuts := []Band{{From: 4, To: 8, Label: ""}}
	var fast, slow []XY
	for i := range 240 {
		t := float64(i) / 16
		if t < 4 || t > 5 {
			fast = append(fast, XY{X: t, Y: 20 + 10*math.Abs(math.Sin(float64(i)))})
		}
		if t < 4 || t > 8 {
			slow = append(slow, XY{X: t, Y: 90 + 40*math.Abs(math.Cos(float64(i)))})
		}
	}
	var none []float64
	for i := range 12 {
		none = append(none, 4+float64(i)/3)
	}
	spans := []Span{{Lane: 0, From: 0, To: 15, State: Up}, {Lane: 1, From: 0, To: 15, State: Up}, {Lane: 2, From: 0, To: 15, State: Up}, {Lane: 3, From: 0, To: 15, State: Up}, {Lane: 0, From: 0.2, To: 4.9, State: Leading}, {Lane: 1, From: 5, To: 15, State: Leading}, {Lane: 2, From: 9, To: 10, State: Down}, {Lane: 2, From: 12, To: 12.01, State: Down}, {Lane: 3, From: 2, To: 4, State: Paused}}
	service := []Span{{Lane: 0, From: 0, To: 4, State: Serving}, {Lane: 0, From: 4, To: 5, State: Outage}, {Lane: 0, From: 5, To: 15, State: Serving}}
	named := []Band{{From: 4, To: 8, Label: "partition of asia"}}
	return &Figure{Title: "Operations on a Raft in five regions", Caption: "seed 1; each point is an operation, at the time at which it was asked for", Panels: []Panel{
		{X: Axis{Min: 0, Max: 15}, Y: Axis{Label: "latency (ms)", Log: true}, Layers: []Layer{Bands{Name: "partition", Spans: cuts}, chart.Dots{Name: "clients in europe", Data: fast}, chart.Dots{Name: "clients in asia", Data: slow}, chart.Rug{Name: "no answer", At: none}}},
		{X: Axis{Label: "time (s)", Min: 0, Max: 15}, Y: Axis{Categories: []string{"n0 eu-west-1", "n1 us-east-1", "n2", "n3"}}, Layers: []Layer{Bands{Name: "partition", Spans: named}, chart.Lanes{Spans: spans}}},
		{X: Axis{Label: "time (s)", Min: 0, Max: 15}, Y: Axis{Categories: []string{"service"}}, Layers: []Layer{chart.Lanes{Spans: service}, chart.Notes{Marks: []Note{{At: 4, Text: "n0 cut off from n1 (1 s)"}, {At: 4.4, Text: "and another that overlaps it"}, {At: 14, Text: "late, so that it moves left"}}}}},
	}}
}

func stairs() *Figure {
	return &Figure{Title: "Mistakes so far", Caption: "one run", X: Axis{Label: "time (s)"}, Y: Axis{Label: "mistakes"}, Layers: []Layer{
		Steps{Name: "growing timeout", Data: []XY{{X: 0, Y: 0}, {X: 2, Y: 1}, {X: 3, Y: 2}, {X: 9, Y: 3}, {X: 30, Y: 3}}}, Steps{Name: "plain timeout", Data: []XY{{X: 0, Y: 0}, {X: 1, Y: 1}, {X: 4, Y: 2}, {X: 7, Y: 3}, {X: 12, Y: 4}, {X: 15, Y: 5}, {X: 22, Y: 6}, {X: 30, Y: 6}}}}}
}

func facets() *Figure {
	f := &Figure{Title: "Rounds against nodes, by the share of messages lost", Caption: "100 runs a point; bands: 95 % intervals", Columns: 2, Shared: true}
	for i, loss := range []string{"0", "0.1", "0.2"} {
		var push, pull []Estimate
		for _, n := range []float64{100, 1000, 10_000, 100_000} {
			push = append(push, around(n, math.Log2(n)*(1+0.3*float64(i)), 0.6))
			pull = append(pull, around(n, math.Log2(n)*0.6*(1+0.3*float64(i)), 0.6))
		}
		f.Panels = append(f.Panels, Panel{Title: "network.loss = " + loss, X: Axis{Label: "nodes", Log: true}, Y: Axis{Label: "rounds"}, Layers: []Layer{chart.Line{Name: "push", Data: push}, chart.Line{Name: "push-pull", Data: pull}}})
	}
	return f
}

func slantedCategories() *Figure {
	names := []string{"2 replicas", "3 replicas", "3 replicas, serial rebuild", "RAID 5", "RAID 6", "RAID 6, serial rebuild", "Reed-Solomon 6+3", "geo-replicated-everywhere"}
	var data []Estimate
	var exact []XY
	for i := range names {
		y := math.Pow(10, -float64(i)/3)
		data = append(data, Estimate{X: float64(i), Y: y, Low: y / 1.6, High: y * 1.6})
		exact = append(exact, XY{X: float64(i), Y: y * 1.1})
	}
	return &Figure{Title: "Data lost within a year", Caption: "4000 copies a scheme; bars: ±4 standard errors", X: Axis{Categories: names}, Y: Axis{Label: "share of data lost", Log: true},
		Layers: []Layer{Points{Name: "simulated", Data: data}, Curve{Form: "Markov chain", Data: exact}}}
}
