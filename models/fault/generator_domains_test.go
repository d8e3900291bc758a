package fault

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/models/dist"
	"lightcone/sim"
)

// share returns up and down distributions for a fault that is active for a fraction q of the time and lasts mean
// seconds on average.
func share(q, mean float64) (up, down dist.Dist) { return seconds(mean * (1 - q) / q), seconds(mean) }

// zoned returns generators under which zones and individual nodes are each down for the given fraction of the time.
func zoned(places []string, zone, node float64) []Law {
	t := Tree{Levels: []Level{{Name: "zone"}}, Places: places}
	t.Levels[0].Up, t.Levels[0].Down = share(zone, 1)
	up, down := share(node, 1)
	return []Law{t, Renewal{Up: up, Down: down}}
}

// exactZones returns the exact unavailability of a majority quorum whose nodes are placed in zones.
func exactZones(places []string, zone, node float64) float64 {
	n := len(places)
	var q []float64
	var down [][]int
	for _, d := range (Tree{Levels: []Level{{}}, Places: places}).Domains(0) {
		var ids []int
		for _, id := range d.Nodes {
			ids = append(ids, int(id))
		}
		q, down = append(q, zone), append(down, ids)
	}
	for i := range n {
		q, down = append(q, node), append(down, []int{i})
	}
	return exactly(q, down, n, atLeast(n/2+1))
}

var placements = map[string][]string{"3": Groups(3), "2-1": Groups(2, 1), "5": Groups(5), "3-2": Groups(3, 2), "1-1-1-1-1": Groups(1, 1, 1, 1, 1)}

// The enumeration reproduces case E4 of the data file.
func TestExactZonesAreThoseOfTheData(t *testing.T) {
	for name, want := range map[string]float64{"3": 0.001297702, "2-1": 0.001317284398, "5": 0.0010098407494, "3-2": 0.0010395022076506, "1-1-1-1-1": 1.305587742333859e-5} {
		require.InEpsilon(t, want, exactZones(placements[name], 1e-3, 1e-2), 1e-12, name)
	}
}

// The simulated unavailability of a majority in zones matches the exact value. A 3-2 split over two zones is no better
// than five nodes in one zone, whereas one node in each of five zones is far better.
func TestZonesMatchTheExactValue(t *testing.T) {
	measured := map[string]*systemRun{}
	for name, places := range placements {
		m := Model{Laws: zoned(places, .05, .1), Until: 2000 * sec}
		measured[name] = repeat(t, m, len(places), size(40), atLeast(len(places)/2+1))
		measured[name].unavailability.near(t, exactZones(places, .05, .1), .05, name)
	}
	u := func(name string) float64 { return measured[name].unavailability.mean() }
	require.Greater(t, u("3-2"), u("5")-3*measured["3-2"].unavailability.se())
	require.Less(t, 2*u("1-1-1-1-1"), u("3-2"))
}

// This test uses the parameters of the data file: zones are down for 0.001 of the time, and nodes for 0.01.
func TestZonesOfTheData(t *testing.T) {
	if long.Brief() {
		t.Skip("needs a large sample")
	}
	for _, name := range []string{"2-1", "3-2"} {
		places := placements[name]
		m := Model{Laws: zoned(places, .001, .01), Until: 50_000 * sec}
		repeat(t, m, len(places), size(25), atLeast(len(places)/2+1)).unavailability.near(t, exactZones(places, .001, .01), .08, name)
	}
}

// If a level's domains are partitioned instead of crashed, their nodes still count as faulty, provided that they are on
// the smaller side.
func TestDomainsCutOff(t *testing.T) {
	tree := Tree{Places: Groups(1, 2, 4), Levels: []Level{{Up: dist.Constant{Value: 1e9}, Down: dist.Constant{Value: 1e9}, Kind: Isolate}}}
	require.Equal(t, `1s cut domains.0.1 {n0} | {n1 n2 n3 n4 n5 n6}
1s cut domains.1.1 {n1 n2} | {n0 n3 n4 n5 n6}
1s cut domains.2.1 {n3 n4 n5 n6} | {n0 n1 n2}
2s heal domains.0.1
2s heal domains.1.1
2s heal domains.2.1
`, draw(t, Model{Laws: []Law{tree}, Until: 2*sec + 1}, 1, 7).String())
	tree.Places = Groups(7)
	require.Empty(t, draw(t, Model{Laws: []Law{tree}, Until: 3 * sec}, 1, 7), "nobody is left to be cut off from")
}

// A node's availability is the product over its domains. The joint availability of two nodes is the product over the
// domains of both, counting shared domains once.
func TestLevelsMultiply(t *testing.T) {
	tree := Tree{Places: []string{"eu/a/1", "eu/a/2", "eu/b/1", "us/a/1"}, Levels: make([]Level, 3)}
	q := []float64{.05, .1, .2}
	for i := range tree.Levels {
		tree.Levels[i].Up, tree.Levels[i].Down = share(q[i], 1)
	}
	all := func(ids ...int) func([]bool) bool {
		return func(up []bool) bool {
			for _, i := range ids {
				if !up[i] {
					return false
				}
			}
			return true
		}
	}
	m := Model{Laws: []Law{tree}, Until: 1000 * sec}
	for name, c := range map[string]struct {
		works func([]bool) bool
		up    float64
	}{
		"one":             {all(0), .95 * .9 * .8},
		"of one zone":     {all(0, 1), .95 * .9 * .8 * .8},
		"of one region":   {all(0, 2), .95 * .9 * .8 * .9 * .8},
		"of two regions":  {all(0, 3), .95 * .9 * .8 * .95 * .9 * .8},
		"of the same one": {all(0, 0), .95 * .9 * .8},
	} {
		repeat(t, m, 4, size(40), c.works).unavailability.near(t, 1-c.up, .02, name)
	}
}

// A partial shock hits each node independently with the given probability.
func TestPartialShocks(t *testing.T) {
	tree := Tree{Places: Groups(4), Levels: []Level{{Up: dist.Constant{Value: 1e9}, Down: dist.Constant{Value: 1e9}, Hit: .3}}}
	var hits, both tally
	const shocks = 2000
	plan := draw(t, Model{Laws: []Law{tree}, Until: 2 * shocks * sec}, 5, 4)
	hit := map[sim.Time]map[sim.NodeID]bool{}
	for _, v := range plan.Intervals(4, sim.Never) {
		if hit[v.From] == nil {
			hit[v.From] = map[sim.NodeID]bool{}
		}
		hit[v.From][v.Node] = true
	}
	for k := range sim.Time(shocks) {
		h := hit[(2*k+1)*sec]
		hits.add(float64(len(h)) / 4)
		both.add(indicator(h[0] && h[1]))
	}
	hits.near(t, .3, .05, "hits")
	both.near(t, .09, .1, "both of two")
}

func indicator(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// A level that never fails does not change the nodes' own faults, and adding a domain does not change the shocks of the
// others.
func TestDomainsAreIndependent(t *testing.T) {
	up, down := share(.1, 1)
	own := Renewal{Up: up, Down: down}
	quiet := Tree{Levels: []Level{{Name: "zone"}}, Places: Groups(2, 1)}
	require.Equal(t, draw(t, Model{Laws: []Law{own}, Until: 100 * sec}, 1, 3), draw(t, Model{Laws: []Law{quiet, own}, Until: 100 * sec}, 1, 3))

	two := Tree{Levels: []Level{{Up: up, Down: down}, {Up: up, Down: down}}, Places: []string{"a/1", "a/2", "b/1"}}
	three := two
	three.Places = []string{"a/1", "a/2", "b/1", "c/1"}
	m := func(tree Tree, nodes int) Intervals {
		return draw(t, Model{Laws: []Law{tree}, Until: 100 * sec}, 1, nodes).Intervals(nodes, 100*sec)
	}
	for node := range sim.NodeID(3) {
		require.NotEmpty(t, m(two, 3).Of(node))
		require.Equal(t, m(two, 3).Of(node), m(three, 4).Of(node))
	}
	require.NotEqual(t, m(two, 3).Of(0), m(two, 3).Of(2))
}

func TestPlaces(t *testing.T) {
	require.Equal(t, []string{"0/0", "1/0", "2/0", "0/1", "1/1"}, Spread(5, 3, 2))
	require.Equal(t, []string{"0/0", "0/0", "0/1", "0/1", "1/0", "1/0", "1/1", "1/1", "0/0"}, Pack(9, 2, 2, 2))
	require.Equal(t, []string{"0", "0", "0", "1", "1"}, Groups(3, 2))
	tree := Tree{Levels: make([]Level, 2), Places: Spread(5, 3, 2)}
	require.Equal(t, []Domain{{"0", []sim.NodeID{0, 3}}, {"1", []sim.NodeID{1, 4}}, {"2", []sim.NodeID{2}}}, tree.Domains(0))
	require.Len(t, tree.Domains(1), 5)
}

func TestTreeValidateReportsAllProblems(t *testing.T) {
	err := Tree{Name: "a b", Levels: []Level{{Up: seconds(1)}, {Up: seconds(0), Down: dist.Exponential{}, Kind: Stop, Hit: 1.5}}, Places: []string{"a", "a/", "a/b~", "a/b"}}.Validate(3)
	for _, want := range []string{
		`fault: Tree.Name is "a b"`, "fault: Tree.Levels[0].Up is exponential(mean=1e+09) and Down <nil>, want both or neither",
		"fault: Tree.Levels[1].Up: dist: Exponential.Mean is 0", "fault: Tree.Levels[1].Down: dist", "fault: Tree.Levels[1].Kind is stop, want a kind that ends",
		"fault: Tree.Levels[1].Hit is 1.5, want 0 to 1", "fault: Tree.Places has 4 places, want one for each node, 3",
		`fault: Tree.Places[0] is "a", want 2 names separated by /`, `fault: Tree.Places[1] is "a/"`, `fault: Tree.Places[2] is "a/b~"`,
	} {
		require.ErrorContains(t, err, want)
	}
	require.ErrorContains(t, Tree{}.Validate(1), "fault: Tree.Levels is empty, want at least 1")
}
