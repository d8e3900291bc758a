package swarm

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/search/adversary/declared"
	"lightcone/protocols/declare"
)

// fewestNodes is the smallest cluster in which a majority survives one failure.
const fewestNodes = 3

// nodes returns the cluster sizes to sample from. The size is fixed if the scenario has failure domains or Byzantine nodes, or if
// the protocol bounds its faulty nodes.
func (s written) nodes() choice {
	const usualWeight = 2
	if s.Domains != nil || s.hasFault("lie") || s.assumed.CrashesAreFaulty {
		return oneOf(mild(usualWeight).inContests(1))
	}
	c := oneOf()
	for _, n := range s.smallerSizes() {
		c.options = append(c.options, harsh(2+n%2, fmt.Sprint("nodes=", n)))
	}
	larger := s.largerSizes()
	c.options = append(c.options, mild(usualWeight+len(larger)))
	for _, n := range larger {
		c.options = append(c.options, harsh(1, fmt.Sprint("nodes=", n)))
	}
	c.options[0] = c.options[0].inContests(1)
	return c
}

// smallerSizes returns the sizes below the scenario's, sorted.
func (s written) smallerSizes() (sizes []int) {
	if s.Budget != nil { // a smaller cluster may tolerate fewer faults
		return nil
	}
	listed := s.Declaration().Sizes
	for n := fewestNodes; n < min(s.NodeCount(), 6); n++ {
		if len(listed) == 0 || slices.Contains(listed, n) {
			sizes = append(sizes, n)
		}
	}
	return sizes
}

// largerSizes returns the sizes of a store above the scenario's, sorted.
func (s written) largerSizes() []int {
	p := s.Declaration()
	if !p.Serves || s.System() != nil || s.hasWholeParameter() || slices.ContainsFunc(p.Features, choosesNodes) {
		return nil
	}
	sizes := slices.Sorted(slices.Values(declared.Sizes(p)))
	if len(p.Sizes) == 0 && len(sizes) == 1 { // that size is only a default, and the store may be a single server
		return nil
	}
	return slices.DeleteFunc(sizes, func(n int) bool { return n <= s.NodeCount() })
}

// hasWholeParameter reports whether the scenario sets a parameter to a whole number. That may be the size of a quorum, which would
// be too small for a larger cluster.
func (s written) hasWholeParameter() bool {
	params := s.Document().Given("params")
	if params == nil {
		return false
	}
	for _, k := range params.Keys {
		if _, err := strconv.Atoi(k.Value.Raw); err == nil {
			return true
		}
	}
	return false
}

// choosesNodes reports whether a feature varies the number of nodes, together with the parameters that depend on it.
func choosesNodes(f declare.Feature) bool {
	setsNodes := func(set string) bool { return strings.HasPrefix(set, "nodes=") }
	return slices.ContainsFunc(f.Cases, func(c declare.Case) bool { return slices.ContainsFunc(c.Set, setsNodes) })
}
