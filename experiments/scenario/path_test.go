package scenario

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const listed = `protocol: raft
nodes: 3
duration: 10s
regions: [tokyo, paris, oregon]
faults:
- {kind: crash, node: 0, at: 1s}
- {kind: partition, name: left, nodes: [1], at: 2s}
- {kind: pause, node: 2, at: 3s}
`

func TestSetReachesIntoLists(t *testing.T) {
	for set, want := range map[string]string{
		"faults[0].at=5s":                         "2s cut left {n1} | {n0 n2}\n3s pause n2\n5s crash n0\n",
		"faults[-1].at=5s":                        "1s crash n0\n2s cut left {n1} | {n0 n2}\n5s pause n2\n",
		"faults[left].at=5s":                      "1s crash n0\n3s pause n2\n5s cut left {n1} | {n0 n2}\n",
		"faults[left].nodes[-1]=2":                "1s crash n0\n2s cut left {n2} | {n0 n1}\n3s pause n2\n",
		"faults[left].nodes+=2":                   "1s crash n0\n2s cut left {n1 n2} | {n0}\n3s pause n2\n",
		"faults[crash].node=leader":               "1s crash leader\n2s cut left {n1} | {n0 n2}\n3s pause n2\n",
		"faults[]={kind: crash, node: 1, at: 4s}": "1s crash n0\n2s cut left {n1} | {n0 n2}\n3s pause n2\n4s crash n1\n",
		"faults+=[{kind: crash, node: 1, at: 4s}, {kind: recover, node: 1, at: 5s}]": "1s crash n0\n2s cut left {n1} | {n0 n2}\n3s pause n2\n4s crash n1\n5s recover n1\n",
		"faults+={kind: crash, node: 1, at: 4s}":                                     "1s crash n0\n2s cut left {n1} | {n0 n2}\n3s pause n2\n4s crash n1\n",
		"faults[1]=null":                                                             "1s crash n0\n3s pause n2\n",
		"faults[3]={kind: heal, at: 4s}":                                             "1s crash n0\n2s cut left {n1} | {n0 n2}\n3s pause n2\n4s heal\n",
	} {
		require.Equal(t, want, planned(t, listed, set).Faults.String(), set)
	}
	s, err := known.Read("a.yaml", []byte(listed), "regions[paris]=london", "regions[-1]=milan", "checks+=progress", "checks[]=record")
	require.NoError(t, err)
	require.Equal(t, []string{"tokyo", "london", "milan"}, s.Regions)
	require.Equal(t, []string{"progress", "record"}, s.Checks)
}

func TestSetIntoListsErrors(t *testing.T) {
	for set, want := range map[string]string{
		"faults[4].at=1s":     "$.faults: got index 4, want at most 3, one after the last item: there are 3",
		"faults[-4].at=1s":    "$.faults: got index -4, want at least -3: there are 3",
		"faults[lfet].at=1s":  `$.faults: got "[lfet]", want an index, such as [1], or the name of an item: one of crash, left, pause; nearest is left`,
		"faults.0.at=1s":      "$.faults: got a list there, want a mapping (select a list item with brackets: [0])",
		"faults[a b].at=1s":   `got "[a b]", want an index`,
		"faults[1.at=1s":      `want an index`,
		"regions[]=[1, 2]":    "$.regions[3]",
		"network.latency[]=1": "",
	} {
		_, err := known.Read("a.yaml", []byte(listed), set)
		require.ErrorContains(t, err, want, set)
	}
	_, err := known.Read("a.yaml", []byte(listed), "faults[]={kind: pause, node: 1, at: 4s}", "faults[pause].at=1s")
	require.ErrorContains(t, err, `got "[pause]", which matches 2 items, want the index of one of them, such as [`)
}

// A factor can refer to a list item by any form of path, even unquoted in a flow mapping.
func TestVaryReachesIntoLists(t *testing.T) {
	for vary, want := range map[string][]string{
		"{faults[0].at: [4s, 5s]}":                                              {"4s", "5s"},
		"{'faults[0].at': [4s, 5s]}":                                            {"4s", "5s"},
		"{faults[crash].at: {from: 4s, to: 5s, count: 2}}":                      {"4s", "5s"},
		"{faults[0].node: [0, leader]}":                                         {"0", "leader"},
		"{faults[left].nodes[0]: [0, leader]}":                                  {"0", "leader"},
		"{faults[]: [null, {kind: heal, at: 4s}]}":                              {"null", `{kind: "heal", at: "4s"}`},
		"\n  faults[-1].at: [4s, 5s]":                                           {"4s", "5s"},
		"{who: {cases: {a: {faults[0].node: 1}, b: {faults[0].node: leader}}}}": {"a", "b"},
	} {
		s, err := known.Read("a.yaml", []byte(listed+"vary: "+vary+"\n"))
		require.NoError(t, err, vary)
		var labels, plans []string
		for i := range s.Vary.Size() {
			labels = append(labels, s.Vary[0].Levels[i].Label)
			at, err := s.At(s.Vary.Point(i))
			require.NoError(t, err, vary)
			p, err := at.Plan(1)
			require.NoError(t, err, vary)
			plans = append(plans, p.Faults.String())

			again, err := known.Read("a.yaml", []byte(listed), s.Vary.Point(i).Set...)
			require.NoError(t, err, "%s: the overrides of a point make the same", vary)
			p, err = again.Plan(1)
			require.NoError(t, err)
			require.Equal(t, plans[i], p.Faults.String(), vary)
		}
		require.Equal(t, want, labels, vary)
		require.NotEqual(t, plans[0], plans[1], vary)
	}
}

func TestVaryIntoListsErrors(t *testing.T) {
	_, err := known.Read("a.yaml", []byte(listed+"vary: {faults[lfet].at: [4s, 5s]}\n"))
	require.ErrorContains(t, err, `a.yaml:9:8: $.vary["faults[lfet].at"]: got "[lfet]", want an index, such as [1], or the name of an item: one of crash, left, pause; nearest is left`)
	s, err := known.Read("a.yaml", []byte(listed+"vary: {faults[0].at: [4s, 5s], faults[crash].at: [1s, 2s]}\n"))
	require.NoError(t, err)
	_, err = s.At(s.Vary.Point(0))
	require.ErrorContains(t, err, "faults[crash].at, which faults[0].at sets too")
}

// Brackets in a flow mapping are left alone if they are not part of a path.
func TestBracketsInBraces(t *testing.T) {
	s, err := known.Read("a.yaml", []byte("protocol: raft\nnodes: 3\nabout: 'x, faults[0].at: y'\nfaults: [{kind: crash, nodes: [0, 1], at: 1s}]\nvary: {faults[0].at: [1s, 2s]}\n"))
	require.NoError(t, err)
	require.Equal(t, "x, faults[0].at: y", s.About)
	require.Equal(t, time.Second, time.Duration(*s.Faults[0].At))
	_, err = known.Read("a.yaml", []byte("protocol: raft\nnodes: 3\nvary: {faults[0].at: [1s, 2s}\n"))
	require.ErrorContains(t, err, "want valid YAML")
}
