package studies_test

import (
	"fmt"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/protocols"
	"lightcone/protocols/pingpong"
	"lightcone/sim"
)

// A YAML-only study can be opened by name from a catalog that includes it.
func Example() {
	text := []byte("about: How long does an answer take?\nprotocol: pingpong\nnodes: 2\n")
	catalog, err := scenario.NewCatalog(protocols.Catalog(), []scenario.Study{studies.Declare("answers", studies.About(text), text)})
	if err != nil {
		fmt.Println(err)
		return
	}
	s, study, err := catalog.Open("answers", "nodes=4")
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(study.Name()+":", study.About(), s.NodeCount(), "nodes")
	// Output:
	// answers: How long does an answer take? 4 nodes
}

// lossy is one point of the study: a loss rate, and the number of attempts that a response takes at that rate.
type lossy struct {
	loss     float64
	attempts result.Measure
}

func (pt *lossy) try(p *scenario.Plan, rounds int) error {
	s, err := p.Scenario.With(fmt.Sprintf("network.loss=%g", pt.loss), fmt.Sprintf("params.rounds=%d", rounds))
	if err != nil {
		return err
	}
	var attempts []float64
	for trial := range uint64(p.Times(20)) {
		pings := 0
		if _, err := studies.Observe(s, p.Seed+trial, sim.ObserverFunc(func(e *sim.Event) {
			if _, ok := e.Value.(pingpong.Ping); ok && e.Kind == sim.Send {
				pings++
			}
		})); err != nil {
			return err
		}
		attempts = append(attempts, float64(pings)/float64(rounds))
	}
	pt.attempts = result.SampleMean(fmt.Sprintf("attempts, loss %g", pt.loss), "pings", attempts)
	pt.attempts.Expected = 1 / ((1 - pt.loss) * (1 - pt.loss))
	return nil
}

// How many attempts does a request take over a lossy link?
func ExampleTrials() {
	study := studies.Trials[int, lossy]{
		Declared: studies.Declare("attempts", "attempts until an answer, beside 1/(1-p)^2", []byte("protocol: pingpong\nnodes: 2\nparams: {retry: 100ms}\nnetwork: {latency: 20ms}\n")),
		Model:    func(*scenario.Plan) (rounds int, err error) { return 200, nil },
		Points:   func(int, *scenario.Plan) []lossy { return []lossy{{loss: 0.1}, {loss: 0.3}} },
		Try:      (*lossy).try,
		Report: func(_ int, r *studies.Report, points []lossy) {
			t := r.Table("attempts.csv", "loss", "n", "attempts", "low", "high", "expected", "agrees")
			for _, pt := range points {
				t.Row(pt.loss, pt.attempts)
				r.Measure(pt.attempts)
			}
			r.CheckAll("as many attempts as by the formula", studies.Agreeing(r.Measures...), len(points), "points")
		},
	}
	catalog, err := scenario.NewCatalog(protocols.Catalog(), nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	s, err := catalog.Read("attempts.yaml", study.Scenario())
	if err != nil {
		fmt.Println(err)
		return
	}
	p, err := s.Plan(1)
	if err != nil {
		fmt.Println(err)
		return
	}
	o, err := p.Execute(scenario.Execution{Study: study})
	if err != nil {
		fmt.Println(err)
		return
	}
	v := o.Verdicts[len(o.Verdicts)-1]
	fmt.Printf("%s: %v, %s\n", v.Name, v.Verdict, v.Detail)
	// Output:
	// as many attempts as by the formula: pass, 2 of 2 points
}
