package tests

import (
	"encoding/json"
	"testing"

	validator "github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep"
)

// spellings pairs scenarios as people type them with their canonical forms.
var spellings = map[string]string{
	"protocol: raft\nnodes: 010\nduration: 10min\n":                                                    "protocol: raft\nnodes: 10\nduration: 10m\n",
	"protocol: raft\nnodes: \"3\"\nduration: 1.5 hours # long\n":                                       "protocol: raft\nnodes: 3\nduration: 1.5h # long\n",
	"protocol: raft\nnodes: 08\nduration: '60 s'\nnetwork: {loss: 5%, latency: 1e3 us}\n":              "protocol: raft\nnodes: 8\nduration: '60s'\nnetwork: {loss: 0.05, latency: 1e3us}\n",
	"protocol: raft\nnodes: 3\nduration: 7d\nlimits: {events: \"1_000\", pending: '1e3'}\n":            "protocol: raft\nnodes: 3\nduration: 168h\nlimits: {events: 1000, pending: 1e3}\n",
	"protocol: kv\nnodes: 1\nduration: 9s\nnetwork: {bandwidth: 10 Mbps, queue: 64 KB}\n":              "protocol: kv\nnodes: 1\nduration: 9s\nnetwork: {bandwidth: 10Mbit/s, queue: 64kB}\n",
	"protocol: kv\nnodes: 1\nduration: 9s\nclocks:\n  drift: uniform(-20 ppm, 1_0 ppm)\n":              "protocol: kv\nnodes: 1\nduration: 9s\nclocks:\n  drift: uniform(-20ppm, 10ppm)\n",
	"protocol: raft\nnodes: 5\nduration: 9s\nfaults: [{kind: crash, nodes: [01, \"2\"], at: 1 sec}]\n": "protocol: raft\nnodes: 5\nduration: 9s\nfaults: [{kind: crash, nodes: [1, 2], at: 1s}]\n",
	"protocol: raft\nnodes: 3\nduration: 9s\nseeds: 1_0 .. 2e1\n":                                      "protocol: raft\nnodes: 3\nduration: 9s\nseeds: 10..20\n",
}

// A loosely typed scenario gives the same run as its canonical form, is saved in that form, and matches the editor
// schema.
func TestTyped(t *testing.T) {
	for typed, clean := range spellings {
		a, err := experiments.Catalog().Read("a.yaml", []byte(typed))
		require.NoError(t, err, typed)
		b, err := experiments.Catalog().Read("a.yaml", []byte(clean))
		require.NoError(t, err, clean)
		require.Equal(t, clean, a.Source())
		require.Equal(t, clean, b.Source(), "what is clean stays")
		require.Equal(t, (&sweep.Sweep{Scenario: b}).Key(), (&sweep.Sweep{Scenario: a}).Key())
		p, err := a.Plan(1)
		require.NoError(t, err)
		q, err := b.Plan(1)
		require.NoError(t, err)
		require.Equal(t, q.Faults, p.Faults)
		require.Equal(t, [2]any{q.Config.Until, q.Config.Nodes}, [2]any{p.Config.Until, p.Config.Nodes})
		editorsAccept(t, typed)
	}
}

// editorsAccept checks a scenario against the schema that editors use.
func editorsAccept(t *testing.T, text string) {
	t.Helper()
	var doc any
	require.NoError(t, json.Unmarshal(experiments.Catalog().Schema(), &doc))
	c := validator.NewCompiler()
	require.NoError(t, c.AddResource("mem:///s.json", doc))
	root, problems := document.Parse("a.yaml", []byte(text))
	require.Empty(t, problems)
	require.NoError(t, c.MustCompile("mem:///s.json").Validate(root.Plain()), text)
}

// Spellings that released versions accepted keep their text, so their sweep keys do not change.
func TestReleasedSpellingsStay(t *testing.T) {
	for _, text := range []string{
		"protocol: kv\nnodes: 1_0\nduration: +09s\nnetwork: {bandwidth: 010Mbit/s, queue: 064kB, latency: 1e3us, loss: 5e-2}\nseeds: 01..010\n",
		"protocol: kv\nnodes: 0o12\nduration: 1h30m0s\nclocks:\n  drift: uniform( -020ppm,1ppm )\nseeds: {precision: 05%, of: operations}\n",
	} {
		s, err := experiments.Catalog().Read("a.yaml", []byte(text))
		require.NoError(t, err)
		require.Equal(t, text, s.Source())
	}
}

// Overrides accept loose spellings too. Levels keep the names that they were given, and are positioned by value.
func TestTypedOverrides(t *testing.T) {
	const text = "protocol: raft\nnodes: 3\nduration: 9s\n"
	s, err := experiments.Catalog().Read("a.yaml", []byte(text), "nodes=010", "nodes=010", "duration=2 min", "network.loss=5%", `faults=[{kind: crash, node: "1", at: 10 sec}]`)
	require.NoError(t, err)
	require.Equal(t, []string{"nodes=10", "nodes=10", "duration=2m", "network.loss=0.05", `faults=[{kind: crash, node: 1, at: 10s}]`}, s.Set())
	require.Equal(t, 10, s.NodeCount())

	s, err = experiments.Catalog().Read("a.yaml", []byte(text+"vary: {network.loss: [0, 5%, 10%], duration: [30 s, 1min], nodes: {from: 03, to: 07, step: 2}}\n"))
	require.NoError(t, err)
	w, err := sweep.Of(s, nil)
	require.NoError(t, err)
	var got []string
	for _, f := range w.Factors {
		require.True(t, f.Numeric, f.Name)
		for _, l := range f.Levels {
			got = append(got, l.Label)
		}
	}
	require.Equal(t, []string{"0", "5%", "10%", "30 s", "1min", "3", "5", "7"}, got)
	require.Equal(t, []float64{0.05, 60}, []float64{w.Factors[0].Levels[1].Value, w.Factors[1].Levels[1].Value})
	at, err := w.At(w.Point(17))
	require.NoError(t, err)
	require.Equal(t, []any{document.Probability(0.1), document.Duration(60e9), 7}, []any{*at.Network.Loss, at.Duration, at.NodeCount()})
}

// An ambiguous value is rejected, and the message says how to write it.
func TestTypedInTwoWays(t *testing.T) {
	for set, want := range map[string]string{
		"duration=1,5s":        `got "1,5s", want a duration, with a decimal point: 1.5`,
		"nodes=1,000":          `got "1,000", want a number: the comma is ambiguous, write 1.000 or 1000`,
		"network.loss=0,1":     `got "0,1", want a probability from 0 to 1, with a decimal point: 0.1`,
		"duration=10":          `got 10, a number without a unit, want a duration with a unit`,
		`duration="10"`:        `got "10", want a duration with a unit`,
		"duration=10 parsecs":  `got "10 parsecs", want a duration with a unit (ns, us, ms, s, min, h or d)`,
		"network.loss=105%":    `got "105%", want a probability from 0 to 1`,
		"nodes=5%":             `got "5%", want an integer`,
		`nodes="three"`:        `got "three", want an integer`,
		"limits.events=1.5e0":  `got 1.5e0, want an integer`,
		"network.bandwidth=9M": `got "9M", want a rate with a unit`,
	} {
		_, err := experiments.Catalog().Read("a.yaml", []byte("protocol: raft\nnodes: 3\nduration: 9s\n"), set)
		require.ErrorContains(t, err, want, set)
	}
}

// A file saved by an earlier version keeps its meaning: 010 was eight.
func TestSavedOctals(t *testing.T) {
	const text = "protocol: raft\nnodes: 010\nduration: 9s\n"
	s, err := experiments.Catalog().ReadSaved("a", text, nil, []string{"params.window=011"})
	require.NoError(t, err)
	require.Equal(t, 8, s.NodeCount())
	require.Equal(t, text, s.Source())
	require.Equal(t, []string{"params.window=011"}, s.Set())
}

// Every study file is already in canonical form, so no sweep key has changed.
func TestStudiesAreClean(t *testing.T) {
	for _, study := range experiments.Catalog().Studies() {
		s, _, err := experiments.Catalog().Open(study.Name())
		require.NoError(t, err)
		require.Equal(t, string(study.Scenario()), s.Source())
	}
}
