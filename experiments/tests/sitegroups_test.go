package tests

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
)

const alternatingSites = `protocol: quorum
nodes: 4
regions: [east, west]
network:
  matrix: |
    from,to,ms
    east,east,1
    west,west,2
    north,north,1
    east,west,60
    east,north,20
    west,north,45
duration: 200ms
clients: {count: 3, timeout: 1s, regions: [west, north], workload: {}}
`

func TestSetupLinesDescribeTheSites(t *testing.T) {
	lines := func(sets ...string) []string {
		return scenario.SetupLines(notedPlan(t, alternatingSites, sets...).Scenario.Setup())[1:]
	}
	require.Equal(t, []string{
		"east: n0, n2; west: n1, n3, clients n4, n6; north: client n5",
		"round trips: east to west 60ms, east to north 20ms, west to north 45ms, 1ms..2ms within a site",
	}, lines())
	require.Equal(t, []string{
		"east: n0..n3; west: clients n4..n12",
		"round trips: 60ms between sites, 1ms..2ms within a site",
	}, lines("regions=[east]", "clients.regions=[west]", "clients.count=9"))
}

func TestSetupLinesStayShortForManySitesAndFaults(t *testing.T) {
	s, _, err := experiments.Catalog().Open("raft-wan")
	require.NoError(t, err)
	lines := scenario.SetupLines(s.Setup())
	require.Regexp(t, `^eu-central-1: n0; .*: n4; 2 clients at each$`, lines[1])
	require.Regexp(t, `^faults: [^;]*; and 5 more$`, lines[3])

	s, _, err = experiments.Catalog().Open("raft", `regions=[""]`)
	require.NoError(t, err)
	require.Len(t, scenario.SetupLines(s.Setup()), 1, "a region without a name is no site")
}

func TestPicturesGroupTheNodesBySite(t *testing.T) {
	o, err := notedPlan(t, alternatingSites, "availability={}", "faults=[{crash: 1}]").Execute(scenario.Execution{Record: true})
	require.NoError(t, err)
	require.Equal(t, []string{"east", "west", "east", "west", "west", "north", "west"}, o.Picture.Sites)
	require.NotEmpty(t, o.Served.Nodes[1].Down, "the report keeps the order of the nodes")

	var lanes []string
	for _, f := range o.Files {
		if f.Name == "lanes.svg" {
			lanes = regexp.MustCompile(`n\d (east|west)`).FindAllString(string(f.Data), -1)
		}
	}
	require.Equal(t, []string{"n0 east", "n2 east", "n1 west", "n3 west"}, lanes[:min(4, len(lanes))])
}
