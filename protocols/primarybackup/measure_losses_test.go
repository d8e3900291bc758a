package primarybackup_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// answered watches the network for appends that get an OK response.
type answered struct {
	asked map[[2]uint64]kv.Op
	ops   []kv.Op
}

func (*answered) Wants(k sim.Kind) bool { return k == sim.Send }

func (a *answered) Observe(e *sim.Event) {
	switch m := e.Value.(type) {
	case kv.Request:
		if id := [2]uint64{uint64(e.From), m.ID}; !m.Register {
			if _, again := a.asked[id]; !again {
				a.asked[id] = m.Op
			}
		}
	case kv.Reply:
		if id := [2]uint64{uint64(e.To), m.ID}; m.Status == kv.OK && a.asked[id].Kind == kv.Append {
			a.ops, a.asked[id] = append(a.ops, a.asked[id]), kv.Op{}
		}
	}
}

// Clients append unique values, so the last primary's store shows which writes were lost.
func TestLostWritesAreThoseThatTheStoreLacks(t *testing.T) {
	const from, to = sim.Time(500 * time.Millisecond), sim.Time(1200 * time.Millisecond)
	for _, tt := range []struct {
		name  string
		cfg   pb.Config
		loses bool
	}{
		{"naive", pb.Config{Servers: 2, Failover: pb.Naive, Unfenced: true}, true},
		{"naive, with snapshots", pb.Config{Servers: 2, Failover: pb.Naive, Unfenced: true, Compact: 100}, true},
		{"naive, fenced", pb.Config{Servers: 3, Failover: pb.Naive}, true},
		{"unfenced", pb.Config{Servers: 3, Unfenced: true}, true},
		{"asynchronous", pb.Config{Servers: 4, Replication: pb.Async, Compact: 20}, true},
		{"safe", pb.Config{Servers: 4, Compact: 20}, false},
	} {
		first, sum := sim.NodeID(1), 0
		if tt.cfg.Failover == pb.Naive {
			first = 0
		}
		var others []sim.NodeID
		for id := range sim.NodeID(tt.cfg.Servers) {
			if id != first {
				others = append(others, id)
			}
		}
		for _, faults := range []sim.Schedule{
			{{Time: from, Action: sim.Pause{Node: first}}, {Time: to, Action: sim.Resume{Node: first}}},
			{{Time: from, Action: sim.Crash{Node: first}}, {Time: to, Action: sim.Recover{Node: first}}},
			{{Time: from, Action: sim.Cut{Name: "apart", From: []sim.NodeID{first}, To: others}}, {Time: to, Action: sim.Heal{Name: "apart"}}},
		} {
			for seed := range uint64(long.Size(2, 30)) {
				watch, wire := pb.NewWatch(), &answered{asked: map[[2]uint64]kv.Op{}}
				cfg := world(tt.cfg, load{clients: 4, tokens: seed%2 == 0, work: kv.Plain{Keys: 3, Think: 10 * time.Millisecond, Appends: 1}})
				cfg.Seed, cfg.Until, cfg.Faults, cfg.Observers = seed, 2*to, []sim.Fault{faults}, []sim.Observer{watch, wire}
				w, err := sim.New(cfg)
				require.NoError(t, err)
				got, lacks := watch.Report(w.Run().Now), 0
				for id := range sim.NodeID(tt.cfg.Servers) {
					if p, ok := w.View().Process(id).(*pb.Replica); ok && p.Role() == pb.Primary {
						for _, op := range wire.ops {
							if !strings.Contains(p.Store().Get(op.Key).Value+"c", op.Value+"c") { // each value begins with c
								lacks++
							}
						}
					}
				}
				assert.Equal(t, [2]int{len(wire.ops), lacks}, [2]int{got.Acknowledged, got.Lost}, "%s, %v, seed %d", tt.name, faults, seed)
				sum += lacks
			}
		}
		assert.Equal(t, tt.loses, sum > 0, tt.name)
	}
}
