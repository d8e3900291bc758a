package hunt

import (
	"bytes"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/actions"
	"lightcone/internal/search"
	"lightcone/internal/testkit/long"
	"lightcone/models/fault"
	"lightcone/protocols/idle"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// syntaxWords returns every keyword of every kind of action, and some words that look like other parts of a plan.
func syntaxWords() []string {
	words := []string{"all", "leader", "for", "until", "n0", "n2", "x:", "reseed", "error", "sync"}
	for _, kind := range sim.ActionKinds() {
		for word := range strings.FieldsSeq(kind.Syntax) {
			if !strings.Contains(word, "$") {
				words = append(words, strings.Trim(word, "[]"))
			}
		}
	}
	return words
}

// wordedAction returns a valid action of a kind. node is its target, and name is its name if it has one. word fills
// the other fields that a user may choose freely.
func wordedAction(kind sim.ActionKind, node sim.NodeID, name, word string) sim.Action {
	values := map[string]any{
		"Name": name, "Type": word, "Key": word, "Operation": word, "Version": word, "How": word,
		"Node": node, "From": []sim.NodeID{node}, "To": []sim.NodeID{0}, "Peers": []sim.NodeID{0},
		"P": 0.5, "Loss": 0.5, "Factor": 2.0, "PPM": 100, "By": time.Second,
	}
	if _, ok := kind.Zero.(sim.Failpoints); ok {
		values["How"] = sim.FailpointPause
	}
	fields := reflect.New(reflect.TypeOf(kind.Zero)).Elem()
	for field, value := range values {
		if f := fields.FieldByName(field); f.IsValid() {
			f.Set(reflect.ValueOf(value))
		}
	}
	return fields.Interface().(sim.Action)
}

func outageOf(a sim.Action) sim.Schedule {
	outage := sim.Schedule{{Time: 1e9, Action: a}}
	if undo := sim.Undo(a); undo != nil {
		outage = append(outage, sim.At{Time: 2e9, Action: undo})
	}
	return outage
}

func faultFacts(faults sim.Schedule) search.Facts {
	facts := search.Facts{}
	facts.AddFaults(faults)
	return facts
}

// diagramOf draws a run from its trace file. It leaves out the tooltips, which quote each event in full.
func diagramOf(t *testing.T, faults sim.Schedule, liar string) string {
	recorder := &trace.Recorder{Header: trace.Header{Nodes: 3}}
	w, err := sim.New(sim.Config{
		Nodes:     3,
		New:       idle.New,
		Until:     3e9,
		Faults:    []sim.Fault{faults},
		Liars:     map[string]sim.Liar{liar: fault.Liars()["silent"]},
		Observers: []sim.Observer{recorder},
	})
	require.NoError(t, err)
	result := w.Run()
	require.Equal(t, sim.Pass, result.Verdict)
	recorder.Header.End = result.Now

	var file, svg bytes.Buffer
	require.NoError(t, trace.Write(&file, recorder.Trace(), "jsonl", trace.Options{}))
	read, err := trace.Read(&file)
	require.NoError(t, err)
	require.NoError(t, trace.Write(&svg, read, "svg", trace.Options{Names: []string{"web", "api", "db"}}))
	return tooltips.ReplaceAllString(svg.String(), "")
}

var tooltips = regexp.MustCompile(`(?s)<title>.*?</title>|<desc.*?</desc>`)

func TestNamesThatAreKeywordsChangeNothing(t *testing.T) {
	rounds := long.Size(1, 6)
	words := syntaxWords()
	r := sim.NewRand(1)
	swap := func(id sim.NodeID) sim.NodeID { return [...]sim.NodeID{0, 2, 1}[id] }
	for _, kind := range sim.ActionKinds() {
		if _, class := sim.Classify(wordedAction(kind, 1, "f1", "plain")); class == "" {
			continue
		}
		for range rounds {
			name, word := words[r.IntN(len(words))], words[r.IntN(len(words))]
			action := wordedAction(kind, 1, name, word)
			outage := outageOf(action)
			require.NoError(t, fault.Plan(outage).Validate(3))
			require.Equal(t, action, actions.OfEvent(action.String()))

			plain := outageOf(wordedAction(kind, 1, "f1", "plain"))
			require.Equal(t, faultFacts(plain), faultFacts(outage), "the class of %q", action)

			minimized := renamed(renumbered(outage, 3, swap), 3, "f1")
			require.Equal(t, outageOf(wordedAction(kind, 2, "f1", word)), minimized, "the minimized form of %q", action)

			if _, ok := action.(sim.Cut); !ok { // a diagram shows the name of a partition
				named := outageOf(wordedAction(kind, 1, "f1", word))
				require.Equal(t, diagramOf(t, named, word), diagramOf(t, outage, word), "the diagram of %q", action)
			}
		}
	}
}

func TestRenumberingReachesFaultsThatPickTheirTarget(t *testing.T) {
	next := renumbering(func(id sim.NodeID) sim.NodeID { return id + 1 })
	require.Equal(t, fault.ByRole{Text: "cut n1 {leader n1} | {n2}", For: 5}, next.action(fault.ByRole{Text: "cut n1 {leader n0} | {n1}", For: 5}))
	require.Equal(t, fault.AimedCrash{Nodes: []sim.NodeID{1, 3}}, next.action(fault.AimedCrash{Nodes: []sim.NodeID{0, 2}}))
}
