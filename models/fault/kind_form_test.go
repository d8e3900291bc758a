package fault

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// specOf returns a Spec of the given form that starts at 1 s, lasts 1 s and has all required keys.
func specOf(f Form) Spec {
	s := Spec{Kind: f.Name, At: new(sim.Time(time.Second))}
	for _, key := range f.Takes {
		switch key {
		case "for":
			s.For = new(time.Second)
		case "node":
			s.Nodes = []sim.NodeID{1}
		case "loss":
			s.Loss = 1
		}
	}
	for _, key := range f.requiredKeys {
		switch key {
		case "p":
			s.P = 0.5
		case "factor":
			s.Factor = 2
		case "ppm":
			s.PPM = 100
		case "operation":
			s.Operation = "transfer"
		case "how":
			s.How = "silent"
		case "action":
			s.Action = "crash"
		case "version":
			s.Version = "v2"
		case "by":
			s.By = dist.Constant{Value: 1e9}
		}
	}
	return s
}

// Every kind of fault produces a plan that round-trips through text, lasts as long as specified, and shows up in the
// run's diagram.
func TestEveryFormFromASpecToTheDiagram(t *testing.T) {
	calm := diagramOf(t, nil)
	for _, f := range append(Forms(), *Midway.form()) {
		t.Run(f.Name, func(t *testing.T) {
			a := Agenda{Nodes: 3, Until: sim.Time(3 * time.Second), Faults: []Spec{specOf(f)}}
			for _, key := range f.requiredKeys {
				require.NotEmpty(t, requiredKeyHints[key])
				require.ErrorContains(t, (&Agenda{Nodes: 3, Faults: []Spec{{Kind: f.Name}}}).Validate(), requiredKeyHints[key])
			}
			plan, err := a.Draw(1)
			require.NoError(t, err)
			require.NoError(t, plan.Validate(3))
			again, err := ParsePlan(plan.String())
			require.NoError(t, err)
			require.Equal(t, plan, again)

			ends := slices.Contains(f.Takes, "for")
			require.Equal(t, ends || f.Name == "stop", Undo(plan[0].Action) != nil)
			require.Len(t, plan, map[bool]int{false: 1, true: 2}[ends])
			if f.noEffect == "" {
				require.NotEqual(t, calm, diagramOf(t, plan))
			}
		})
	}
}

// diagramOf draws three busy nodes under a plan.
func diagramOf(t *testing.T, plan Plan) string {
	r := &trace.Recorder{Header: trace.Header{Nodes: 3}}
	w, err := sim.New(sim.Config{Nodes: 3, Until: sim.Time(3 * time.Second), New: func(sim.NodeID) sim.Process { return &busy{} },
		Faults: []sim.Fault{plan.Schedule()}, Liars: Liars(), Observers: []sim.Observer{r}})
	require.NoError(t, err)
	r.Header.End = w.Run().Now
	var b bytes.Buffer
	require.NoError(t, trace.Write(&b, r.Trace(), "svg", trace.Options{}))
	return b.String()
}
