package validation

import (
	"bytes"
	"flag"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/hunttest"
	"lightcone/experiments/scenario"
	_ "lightcone/internal/draw/figure"
	"lightcone/internal/hunt"
	"lightcone/internal/studies/classics"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/svgtest"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/trace"
)

var update = flag.Bool("update", false, "write the pictures and the page anew")

const folders = "../../../../protocols/classics/"

func each(t *testing.T, test func(*testing.T, *scenario.Catalog, classics.Classic)) {
	catalog, err := classics.Catalog(nil, nil)
	require.NoError(t, err)
	for _, c := range classics.All() {
		t.Run(c.Folder, func(t *testing.T) { test(t, catalog, c) })
	}
}

func TestExam(t *testing.T) {
	long.Only(t, "thousands of runs")
	each(t, func(t *testing.T, catalog *scenario.Catalog, c classics.Classic) {
		r, err := Of(catalog, c, tier.Size(300, 300, 1000))
		require.NoError(t, err)
		t.Logf("%d unjudged; %v", r.Unjudged, r.Mistakes)
		require.True(t, r.Passed(), "%+v", r)
		limit := r.Runs / 100
		if c.Name == "chord" { // its swarm goes beyond the assumptions on purpose, and such a run is undecided
			limit = r.Runs / 10
		}
		require.Less(t, r.Unjudged, limit)
	})
}

// These are the two tests that lightcone new --from writes.
func TestAsACopy(t *testing.T) {
	long.Only(t, "a thousand runs")
	each(t, func(t *testing.T, _ *scenario.Catalog, c classics.Classic) {
		hunttest.Run(t, folders+c.Folder, c.Protocol)
		hunttest.Bugs(t, folders+c.Folder, c.Protocol)
	})
}

func TestStrictly(t *testing.T) {
	each(t, func(t *testing.T, catalog *scenario.Catalog, c classics.Classic) {
		s, _, err := catalog.Open(c.Name + "-hunt")
		require.NoError(t, err)
		found, err := (&hunt.Hunt{Scenario: s, First: 1, Last: 3, Strict: true}).Run()
		require.NoError(t, err)
		require.Empty(t, found.Failures)
		require.GreaterOrEqual(t, len(c.Bugs), 2)
		_, err = s.With("params.bug=none-such")
		require.Error(t, err)
	})
}

// A scenario that is expected to fail says so in its first line: "# falls: agreement".
func TestPictures(t *testing.T) {
	long.Only(t, "draws every classic")
	each(t, func(t *testing.T, catalog *scenario.Catalog, c classics.Classic) {
		for _, f := range c.Files() {
			s, _, err := catalog.Open(f.Name())
			require.NoError(t, err)
			teaches := len(s.Vary) == 0 && f.Name() != c.Name+"-hunt"
			p, err := s.Plan(1)
			require.NoError(t, err)
			o, err := p.Execute(scenario.Execution{Record: true, Strict: teaches})
			require.NoError(t, err)
			var svg bytes.Buffer
			require.NoError(t, trace.Write(&svg, o.Trace, "svg", o.Picture))
			require.NoError(t, svgtest.Calm(svg.Bytes()), f.Name())
			if !teaches {
				continue
			}
			first, _, _ := strings.Cut(s.Source(), "\n")
			_, want, _ := strings.Cut(first, "# violates: ")
			require.Equal(t, want, runs.CheckLabel(o.Repro().Property), "%s: %v", f.Name(), o.Verdicts)
			committed(t, strings.TrimSuffix(f.Path, "yaml")+"svg", svg.Bytes())
		}
	})
}

func TestSweeps(t *testing.T) {
	long.Only(t, "thousands of runs")
	each(t, func(t *testing.T, catalog *scenario.Catalog, c classics.Classic) {
		for _, f := range c.Files() {
			s, _, err := catalog.Open(f.Name())
			if require.NoError(t, err); len(s.Plot) == 0 {
				continue
			}
			w, err := swept(catalog, f.Name())
			require.NoError(t, err)
			require.True(t, w.AsExpected(), "%s: %+v", f.Name(), w.Expectations)
			files, err := w.ResultFiles()
			require.NoError(t, err)
			for _, figure := range files {
				if path.Ext(figure.Name) == ".svg" {
					committed(t, c.Folder+"/"+figure.Name, figure.Data)
				}
			}
		}
	})
}

func committed(t *testing.T, name string, data []byte) {
	t.Helper()
	if *update {
		require.NoError(t, os.WriteFile(folders+name, data, 0o644))
	}
	have, err := os.ReadFile(folders + name)
	require.NoError(t, err)
	require.True(t, bytes.Equal(have, data), "%s is not what the code makes: run make figures and look at the difference", name)
}
