package recovery

import (
	"time"

	"lightcone/protocols/etcdraft"
	"lightcone/sim"
)

// etcdTraffic is an observer that collects the evidence for the exceptions of etcd's library.
type etcdTraffic struct {
	period
	largest float64         // the bytes of the largest message in the whole run
	resent  float64         // the bytes of the period's messages that begin with an entry which their link has had
	highest map[link]uint64 // the last index that was sent

	resentIn map[linkSecond]float64 // like resent, for the whole run
}

type linkSecond struct {
	link
	second time.Duration
}

func newEtcdTraffic(measured period) *etcdTraffic {
	return &etcdTraffic{period: measured, highest: map[link]uint64{}, resentIn: map[linkSecond]float64{}}
}

// maxResent returns the most bytes that were sent again on one link in one second.
func (c *etcdTraffic) maxResent() (most float64) {
	for _, bytes := range c.resentIn {
		most = max(most, bytes)
	}
	return most
}

func (c *etcdTraffic) Wants(k sim.Kind) bool { return k == sim.Send }

func (c *etcdTraffic) Observe(e *sim.Event) {
	m, ok := e.Value.(etcdraft.Message)
	if !ok {
		return
	}
	size := float64(m.Size())
	c.largest = max(c.largest, size)
	if len(m.Entries) == 0 || m.Entries[0].Index == 0 { // a read has an entry without an index
		return
	}
	l := link{e.From, e.To}
	if m.Entries[0].Index <= c.highest[l] {
		c.resentIn[linkSecond{l, e.Time.Sub(0).Truncate(time.Second)}] += size
		if c.contains(e.Time) {
			c.resent += size
		}
	}
	c.highest[l] = max(c.highest[l], m.Entries[len(m.Entries)-1].Index)
}
