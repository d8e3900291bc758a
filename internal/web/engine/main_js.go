package engine

import (
	"math"
	"runtime/debug"
	"syscall/js"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Main is the main function of an engine with the given protocols. It exports the function answer to the worker, and
// reports the progress of runs to it.
func Main(protocols ...declare.Protocol) {
	ballast = make([]byte, 32<<20)
	debug.SetGCPercent(200)
	// The formula language is too large for a page, which needs only the value of a block diagram.
	document.Speak(document.Language{Available: exactAvailability})
	catalog, err := scenario.NewCatalog(protocols, nil)
	if err != nil {
		panic(err)
	}
	e := Engine{Catalog: catalog, Watch: progressReporter{}, Shrinking: progressReporter{}}
	js.Global().Set("answer", js.FuncOf(func(_ js.Value, args []js.Value) any { return string(e.Answer([]byte(args[0].String()))) }))
	select {}
}

// exactAvailability returns the long-run availability of a block diagram, or NaN if it has none.
func exactAvailability(diagram string) float64 {
	d, err := reliability.Parse(diagram)
	if err != nil {
		return math.NaN()
	}
	exact, err := d.Evaluate()
	if err != nil {
		return math.NaN()
	}
	return exact.Availability
}

// ballast reduces the number of garbage collections of a small heap. A worker has no second core to run them on.
var ballast []byte

type progressReporter struct{}

func (progressReporter) Look(p *scenario.Plan, now sim.Time, _ uint64) error {
	js.Global().Call("progress", float64(now), float64(p.Config.Until))
	return nil
}

func (progressReporter) Shrinking(runs int, best *Story) {
	progress := map[string]any{"runs": runs}
	if best != nil {
		progress["best"] = map[string]any{"Text": best.Text, "Repro": best.Repro, "Size": best.Size}
	}
	js.Global().Call("postMessage", progress)
}
