package quorum

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// The formula behind Fresh agrees with trying all sets, for every pair of coordinators.
func TestFreshnessBySiteAgreesWithEnumeration(t *testing.T) {
	random := sim.NewRand(1, sim.ForStudy)
	outcomes := map[bool]int{}
	for range 600 {
		servers := 1 + random.IntN(7)
		replicas := 1 + random.IntN(servers)
		sites := make([]string, servers)
		for i := range sites {
			sites[i] = []string{"a", "b", "c"}[random.IntN(3)]
		}
		anyLevel := func() level {
			return level{[]string{"", localOne, localQuorum, eachQuorum}[random.IntN(4)], 1 + random.IntN(replicas)}
		}
		read := anyLevel()
		write := anyLevel()
		c := Config{Servers: servers, Quorums: Majority(replicas)}
		c.bySite = newBySite(c.ring(), sites, read, write)
		if c.bySite.validate(c.ring()) != nil {
			continue
		}

		want := true
		for span := range servers {
			for reader := range sim.NodeID(servers) {
				for writer := range sim.NodeID(servers) {
					pair := &siteSystem{size: replicas, read: c.bySite.at(span, reader).read, write: c.bySite.at(span, writer).write}
					meet, _ := intersects(pair)
					want = want && meet
				}
			}
		}
		require.Equal(t, want, c.Fresh(), "%d replicas in %v, R=%v, W=%v", replicas, sites, read, write)
		outcomes[want]++
	}
	require.Greater(t, min(outcomes[true], outcomes[false]), 50)
}

func TestQuorumFollowsTheSitesOfAKeysReplicas(t *testing.T) {
	c := Config{Servers: 6, Quorums: Majority(5)}
	c.bySite = newBySite(c.ring(), []string{"a", "b"}, level{name: localQuorum}, level{name: eachQuorum})
	const span = 3 // its replicas are n4 and n0 in site a, and n3, n5 and n1 in site b
	set := func(servers ...sim.NodeID) (s Set) {
		for _, id := range servers {
			s = s.With(c.ring().position(span, id))
		}
		return s
	}
	inA := c.system(span, 2) // no replica itself
	inB := c.system(span, 1)
	require.True(t, inA.Read(set(0, 4)))
	require.False(t, inA.Read(set(0, 1, 3, 5)))
	require.True(t, inB.Read(set(3, 5)))
	require.False(t, inB.Read(set(0, 4, 1)))
	require.True(t, inB.Write(set(0, 4, 1, 5)))
	require.False(t, inB.Write(set(0, 1, 3, 5)))
	require.Equal(t, set(0, 4), c.readFrom(span, 2))
}
