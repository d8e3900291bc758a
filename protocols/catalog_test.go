package protocols_test

import (
	"reflect"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols"
	"lightcone/protocols/declare"
	"lightcone/protocols/mutex"
	"lightcone/protocols/pingpong"
	"lightcone/protocols/traffic"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

func find(t *testing.T, name string) declare.Protocol {
	t.Helper()
	for _, e := range protocols.Catalog() {
		if e.Name == name {
			return e
		}
	}
	t.Fatalf("no protocol %q", name)
	return declare.Protocol{}
}

func TestEntriesAreComplete(t *testing.T) {
	seen := map[string]bool{}
	for _, e := range protocols.Catalog() {
		t.Run(e.Name, func(t *testing.T) {
			require.Regexp(t, regexp.MustCompile(`^[a-z]+(-[a-z]+)*$`), e.Name)
			require.False(t, seen[e.Name], "the name is taken")
			seen[e.Name] = true
			require.NotEmpty(t, e.About)

			p := reflect.TypeOf(e.Params())
			require.Equal(t, reflect.Pointer, p.Kind())
			if p.Elem().NumField() > 0 { // an empty struct has nothing to share
				require.NotSame(t, e.Params(), e.Params())
			}
			for i := range p.Elem().NumField() {
				f := p.Elem().Field(i)
				require.NotEmpty(t, f.Tag.Get("yaml"), f.Name)
				require.Regexp(t, `[",]description=[^"]| jsonschema_description:"[^"]`, string(f.Tag), f.Name)
			}
		})
	}
}

// Every protocol passes its own properties on five nodes with its default parameters.
func TestDefaultsRun(t *testing.T) {
	for _, e := range protocols.Catalog() {
		if e.Name == "idle" { // it has no handler to test
			continue
		}
		t.Run(e.Name, func(t *testing.T) {
			in, err := e.Build(e.Params(), 5)
			require.NoError(t, err)
			require.NotEmpty(t, in.Properties)
			cfg := sim.Config{Nodes: 5, New: in.New, Properties: in.Properties, Until: sim.Time(2 * time.Second)}
			if e.Serves {
				declaretest.Serve(&cfg)
			}
			simtest.Run(t, cfg, simtest.Options{Runs: 3, Check: func(v sim.View, _ *sim.Result) error {
				for _, m := range in.Measures(v) {
					require.NotEmpty(t, m.Name)
					require.NotEmpty(t, m.Unit)
					require.Positive(t, m.N, m.Name)
					if !e.Serves { // a service may count events that only faults cause
						require.Positive(t, m.Value, m.Name)
					}
				}
				return nil
			}})
		})
	}
}

func TestBuildReportsEverything(t *testing.T) {
	cases := map[string]struct {
		params any
		nodes  int
		want   []string
	}{
		"pingpong":      {&pingpong.Params{}, 1, []string{"rounds is 0", "retry is 0s", "has 1 nodes, want at least 2"}},
		"lamport-mutex": {&mutex.Params{Entries: -1, Hold: -1}, 0, []string{"Entries is -1", "Hold is -1ns", "has 0 nodes"}},
		"clocks":        {&traffic.ScenarioParams{LocalShare: 2}, 0, []string{"Interval is 0s", "LocalShare is 2", "has 0 nodes"}},
		"vector":        {&pingpong.Params{}, 3, []string{"params are a *pingpong.Params, want a *traffic.ScenarioParams"}},
		"hlc":           {nil, 3, []string{"want a *traffic.ScenarioParams"}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			_, err := find(t, name).Build(c.params, c.nodes)
			for _, w := range c.want {
				require.ErrorContains(t, err, w)
			}
		})
	}
}
