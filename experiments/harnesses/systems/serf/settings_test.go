package serf

import (
	"log"
	"os"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/hashicorp/serf/serf"

	"lightcone/sim/clustertest"
)

// settings is what a seed samples. All nodes use the same settings.
type settings struct {
	serf       serf.Config
	memberlist memberlist.Config
	thinkTime  time.Duration // the longest wait between two calls of a node
	life       time.Duration // the longest time until a node stops of its own accord
	operations []func(*member)
}

func randomSettings() settings {
	m := *memberlist.DefaultLANConfig()
	m.GossipInterval = pick(200*time.Millisecond, 500*time.Millisecond)
	m.GossipNodes = pick(2, 3)
	m.RetransmitMult = pick(2, 4)
	m.SuspicionMult = pick(2, 4)
	m.PushPullInterval = pick(5*time.Second, 15*time.Second)
	m.GossipToTheDeadTime = pick(3*time.Second, 30*time.Second)
	m.TCPTimeout = pick(2*time.Second, 10*time.Second)
	m.SecretKey = pick(nil, []byte("sixteen byte key"))
	m.EnableCompression = false // it would take most of the CPU time, and memberlist's own harness covers it

	s := *serf.DefaultConfig()
	s.ProtocolVersion = pick[uint8](4, 5)
	s.ReapInterval = pick(time.Second, 15*time.Second)
	s.ReconnectInterval = pick(3*time.Second, 30*time.Second)
	s.ReconnectTimeout = pick(10*time.Second, 24*time.Hour)
	s.TombstoneTimeout = pick(10*time.Second, 24*time.Hour)
	s.SnapshotPath = pick("", "snapshot")
	s.RejoinAfterLeave = pick(false, true)
	s.DisableCoordinates = pick(false, true)
	s.CoalescePeriod = pick(0, time.Second)
	s.QuiescentPeriod = s.CoalescePeriod / 2

	// A run leaves out some operations, so that no operation can hide the effect of another in every run.
	operations := []func(*member){(*member).joinOne}
	for _, op := range []func(*member){(*member).setTags, (*member).sendEvent, (*member).query, (*member).forceLeave} {
		if pick(true, true, false) {
			operations = append(operations, op)
		}
	}
	return settings{
		serf:       s,
		memberlist: m,
		thinkTime:  pick(time.Second, 5*time.Second),
		life:       pick(faultsEnd/6, faultsEnd, 4*faultsEnd),
		operations: operations,
	}
}

// config returns the configuration for a new Serf on a host.
func (s *settings) config(h *host) *serf.Config {
	c := new(s.serf)
	c.NodeName = h.name
	c.Tags = h.tags()
	c.LogOutput = nil
	c.Logger = log.New(os.Stderr, "", 0)
	c.MemberlistConfig = new(s.memberlist)
	c.MemberlistConfig.BindAddr = clustertest.Addr(h.name).String()
	c.MemberlistConfig.Logger = c.Logger
	return c
}
