package sweep

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/mutants"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/internal/testkit/schematest"
)

var catalog = func() *scenario.Catalog {
	text, err := os.ReadFile("../../experiments/studies/protocols/pingpong-loss/scenario.yaml")
	if err != nil {
		panic(err)
	}
	return scenariotest.Catalog(study{text})
}()

// study is pingpong-loss. This test cannot declare it with package studies, which is in a higher layer.
type study struct{ text []byte }

func (study) Name() string                                       { return "pingpong-loss" }
func (study) About() string                                      { return "" }
func (s study) Scenario() []byte                                 { return s.text }
func (study) Analyse(*scenario.Plan) (*scenario.Analysis, error) { return &scenario.Analysis{}, nil }

// A plan reproduces the sweep, with its options and data files, wherever it is read.
func TestSweepPlan(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
		return filepath.Join(dir, name)
	}
	write("outages.csv", "node,from,to\n0,100ms,200ms\n")
	mine := write("mine.yaml", "protocol: pingpong\nnodes: 3\nduration: 1s\nfaults: [{kind: crash, trace: outages.csv}]\nvary: {network.loss: [0, 0.1]}\nfull: {seeds: 9}\n")
	for _, c := range []struct {
		name, arg string
		o         Options
	}{
		{"a file", mine, Options{}},
		{"options", mine, Options{Set: []string{"nodes=4"}, Vary: []string{"params.rounds=3,5"}, Seeds: "7..9", Measure: []string{"rounds"}, Full: true}},
		{"a study", "pingpong-loss", Options{Seeds: "3"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			want, err := New(catalog, c.arg, c.o)
			require.NoError(t, err)
			data := want.Plan().JSON()
			got, err := ReadPlan(catalog, "plan.json", data)
			require.NoError(t, err)
			require.Equal(t, want.Key(), got.Key())
			require.Equal(t, want.Task().About, got.Task().About)
			require.Equal(t, want.Study, got.Study)
			require.Equal(t, want.Extent(), got.Extent())
			require.Equal(t, want.Scenario.Files(), got.Scenario.Files())
			require.Equal(t, string(data), string(got.Plan().JSON()))
			a, err := want.runSeed(0, 1)
			require.NoError(t, err)
			b, err := got.runSeed(0, 1)
			require.NoError(t, err)
			require.Equal(t, string(a), string(b))
		})
	}
}

// A scenario's data files are part of the sweep's identity. Changing one gives a different sweep, and the error says
// so.
func TestSweepOfAnotherFile(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		name = filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		return name
	}
	scenario := write("mine.yaml", "protocol: pingpong\nnodes: 3\nduration: 1s\nfaults: [{kind: crash, trace: outages.csv}]\n")
	var sweeps []*Sweep
	for _, end := range []string{"200ms", "200ms", "300ms"} {
		write("outages.csv", "node,from,to\n0,100ms,"+end+"\n")
		s, err := New(catalog, scenario, Options{})
		require.NoError(t, err)
		sweeps = append(sweeps, s)
	}
	require.Equal(t, sweeps[0].Key(), sweeps[1].Key())
	require.NotEqual(t, sweeps[0].Key(), sweeps[2].Key())
	differ := batch.Differences(sweeps[0].Task().About, sweeps[2].Task().About)
	require.Len(t, differ, 1)
	require.Regexp(t, `^files outages\.csv [0-9a-f]{16}$`, differ[0].There)
}

func TestSweepPlanRefuses(t *testing.T) {
	s, err := New(catalog, "pingpong-loss", Options{Seeds: "3"})
	require.NoError(t, err)
	good := s.Plan()
	for _, c := range []struct {
		name   string
		change func(p *Plan)
		says   string
	}{
		{"another format", func(p *Plan) { p.Format = "lightcone repro 1" }, "plan.json is not a sweep's plan, want a file written by lightcone plan"},
		{"another version", func(p *Plan) { p.Version = "0.0.1" }, `plan.json is from version "0.0.1", want ` + scenario.Version},
		{"another text", func(p *Plan) { p.Source += "\n# more\n" }, "plan.json has key " + good.Key + ", want "},
		{"other settings", func(p *Plan) { p.Set = []string{"seeds=4"} }, "plan.json has key " + good.Key + ", want "},
		{"another key", func(p *Plan) { p.Key = "00" }, "plan.json has key 00, want " + good.Key},
		{"no key", func(p *Plan) { p.Key = "" }, "$.key"},
		{"a study that is none", func(p *Plan) { p.Study = "pingpong-los" }, `study is "pingpong-los", want pingpong-loss`},
		{"a wrong scenario", func(p *Plan) { p.Source = "protocol: pingpong\nnodes: 0\n" }, "$.nodes: got 0, want at least 1"},
		{"a wrong setting", func(p *Plan) { p.Set = []string{"seeds=none"} }, "seeds=none"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := *good
			c.change(&p)
			_, err := ReadPlan(catalog, "plan.json", p.JSON())
			require.ErrorContains(t, err, c.says)
		})
	}
	unknown := strings.Replace(string(good.JSON()), `"about"`, `"abuot"`, 1)
	_, err = ReadPlan(catalog, "plan.json", []byte(unknown))
	require.ErrorContains(t, err, "abuot")
	require.ErrorContains(t, err, "$.about: got nothing")
	_, err = ReadPlan(catalog, "plan.json", []byte("[1"))
	require.ErrorContains(t, err, "plan.json:1")
}

// FuzzSweepPlan checks that any input is either rejected, or parsed into a sweep that produces the same plan.
func FuzzSweepPlan(f *testing.F) {
	s, err := New(catalog, "pingpong-loss", Options{Seeds: "3", Vary: []string{"nodes=2,3"}})
	if err != nil {
		f.Fatal(err)
	}
	mutants.Add(f, s.Plan().JSON())
	mutants.Add(f, []byte(`{"format": "lightcone plan 1", "version": "`+scenario.Version+`"}`))
	mutants.Add(f, []byte("format: lightcone plan 1"))
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := ReadPlan(catalog, "plan.json", data)
		if err != nil {
			return
		}
		var p Plan
		if err := json.Unmarshal(s.Plan().JSON(), &p); err != nil || p.Key != s.Key() {
			t.Fatalf("planned as %+v, %v", p, err)
		}
	})
}

// The schema for plans is a valid JSON Schema.
func TestSchema(t *testing.T) { require.NoError(t, schematest.Prove(planSchema())) }
