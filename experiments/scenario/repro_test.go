package scenario

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/invopop/jsonschema"
	"github.com/stretchr/testify/require"

	"lightcone/internal/input/document"
	"lightcone/internal/testkit/schematest"
	"lightcone/models/fault"
	"lightcone/sim"
)

// A repro with edits reproduces the run's digest.
func TestReproRoundTrip(t *testing.T) {
	p := planned(t, lossyScenario, "duration=1s")
	p.Config.Drop = []sim.MessageName{{From: 1, To: 0, K: 2}}
	require.NoError(t, p.Without(fault.Line(p.Faults[0])))
	o := executed(t, p)
	file := o.Repro().JSON()

	r, err := known.ReadRepro("repro.json", file)
	require.NoError(t, err)
	require.Equal(t, []string{"n1->n0#2"}, r.Drop)
	again, err := r.Plan()
	require.NoError(t, err)
	replayed := executed(t, again)
	require.Nil(t, r.Compare(replayed))
	require.Equal(t, file, replayed.Repro().JSON())

	r.Drop = nil // without the edit, the run differs
	again, err = r.Plan()
	require.NoError(t, err)
	d := r.Compare(executed(t, again))
	require.NotNil(t, d)
	require.Contains(t, d.Error(), "the runs diverge at event ")
	require.Equal(t, d.First, d.Last)
}

// If only the digest was altered, no event is blamed for the mismatch.
func TestReproWithAnotherDigest(t *testing.T) {
	o := executed(t, planned(t, chatter, "duration=100ms"))
	r := o.Repro()
	r.Digest = "0123456789abcdef"
	require.ErrorContains(t, r.Compare(o), "want 0123456789abcdef: none of the recorded events differs")
}

func TestReproErrors(t *testing.T) {
	good := executed(t, planned(t, chatter, "duration=100ms")).Repro().JSON()
	_, err := known.ReadRepro("repro.json", good)
	require.NoError(t, err)
	for _, c := range []struct{ name, old, new, want string }{
		{"digest", `"digest": "`, `"digest": "x`, "repro.json:22:13: $.digest: got \"x"},
		{"unknown key", `"seed"`, `"sed"`, "$.sed: got the unknown key sed, want one of build, code, command, digest, drop"},
		{"missing key", `"seed"`, `"sed"`, "$.seed: got nothing, want the key seed: the seed"},
		{"seed", `"seed": 1`, `"seed": -1`, "$.seed: got -1, want"},
		{"message", `"drop": []`, `"drop": ["n0-n1"]`, "$.drop[0]: got \"n0-n1\", want a message, such as n0->n1#3"},
		{"zeroth message", `"drop": []`, `"drop": ["n0->n1#0"]`, "$.drop[0]"},
		{"every", `"every": 1`, `"every": 3`, "$.every: got 3, want a power of two"},
		{"trail", `"trail": "`, `"trail": "!`, "$.trail: got"},
		{"format", `"lightcone repro 1"`, `"lightcone repro 9"`, "$.format: got \"lightcone repro 9\", want lightcone repro 1"},
		{"not JSON", `{`, `[`, "want valid YAML"},
	} {
		t.Run(c.name, func(t *testing.T) {
			require.Contains(t, string(good), c.old)
			_, err := known.ReadRepro("repro.json", bytes.Replace(good, []byte(c.old), []byte(c.new), 1))
			require.ErrorContains(t, err, c.want)
		})
	}
	_, err = known.ReadRepro("repro.json", make([]byte, MaxReproSize+1))
	require.ErrorContains(t, err, fmt.Sprintf("want at most %d", MaxReproSize))
}

// Parsing would allocate for every token.
func TestOtherFileIsRefusedWithoutParsing(t *testing.T) {
	for _, c := range []struct{ name, line, want string }{
		{"trace.jsonl", `{"lightcone":1,"scenario":"lightcone repro 1"}` + "\n", "got a trace, want a repro.json"},
		{"runs.csv", "1,2,3\n", "got a file without the format"},
		{"history.jsonl", `{"client":1,"invoke":2}` + "\n", "got a file without the format"},
		{"zeros", "\x00", "got a file without the format"},
	} {
		t.Run(c.name, func(t *testing.T) {
			data := bytes.Repeat([]byte(c.line), 10_000)
			var err error
			allocations := testing.AllocsPerRun(10, func() { _, err = known.ReadRepro(c.name, data) })
			require.ErrorContains(t, err, c.want)
			require.Less(t, allocations, 1000.0)
		})
	}
}

// An invalid scenario is rejected in a repro just as it is in a scenario file.
func TestReproOfABadScenario(t *testing.T) {
	r := executed(t, planned(t, chatter, "duration=100ms")).Repro()
	r.Source = "protocol: pingpong\nnodes: 0\n"
	_, err := r.Plan()
	require.ErrorContains(t, err, "$.nodes: got 0, want at least 1")
	r.Source, r.Without = chatter, []string{"1s crash n1"}
	_, err = r.Plan()
	require.ErrorContains(t, err, `without is "1s crash n1"`)
}

// The schemas for scenarios and repros are valid JSON Schemas.
func TestSchemas(t *testing.T) {
	require.NoError(t, schematest.Prove(known.ScenarioSchema(), reproSchema()))
	require.Error(t, schematest.Prove(document.Compile(&jsonschema.Schema{Type: "nothing"})))
}
