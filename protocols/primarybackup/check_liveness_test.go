package primarybackup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// deaf is a network that imitates a bug in the servers by losing every message of some kind.
type deaf struct {
	sim.Network
	ignores func(sim.Message) bool
}

func (d deaf) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if d.ignores != nil && d.ignores(p.Message) {
		return dst
	}
	return d.Network.Route(dst, p, r)
}

func TestProgressRequiresAFailover(t *testing.T) {
	at := func(seconds int, a sim.Action) sim.Schedule {
		return sim.Schedule{{Time: sim.Time(time.Duration(seconds) * time.Second), Action: a}}
	}
	stop := func(seconds int, id sim.NodeID) sim.Schedule { return at(seconds, sim.Crash{Node: id}) }
	restart := func(seconds int, id sim.NodeID) sim.Schedule { return at(seconds, sim.Recover{Node: id}) }
	cut := func(seconds int, from sim.NodeID, to ...sim.NodeID) sim.Schedule {
		return at(seconds, sim.Cut{Name: "apart", From: []sim.NodeID{from}, To: to})
	}
	neverReady := func(m sim.Message) bool {
		_, ok := m.(pb.Ready)
		return ok
	}
	neverAdds := func(m sim.Message) bool {
		p, ok := m.(pb.Propose)
		return ok && len(p.Backups) > 0
	}
	strict := func(p *pb.Params) { p.Strict = true }
	semiSync := func(p *pb.Params) { p.Replication = "semi-sync" }
	naive := func(p *pb.Params) { p.Failover = "naive" }
	longLease := func(p *pb.Params) { p.Lease = 10 * time.Second }
	for _, tt := range []struct {
		name    string
		servers int
		params  func(*pb.Params)
		faults  []sim.Fault
		bug     func(sim.Message) bool
		want    sim.Verdict
	}{
		{"a backup takes over", 4, nil, []sim.Fault{stop(1, 1)}, nil, sim.Pass},
		{"the view change never ends", 4, nil, []sim.Fault{stop(1, 1)}, neverReady, sim.Liveness},
		{"nobody replaces an isolated primary", 4, nil, []sim.Fault{cut(1, 1, 0, 2, 3)}, neverReady, sim.Liveness},
		{"a restarted server takes over", 3, nil, []sim.Fault{stop(1, 2), restart(2, 2), stop(13, 1)}, nil, sim.Pass},
		{"a spare never rejoins", 3, nil, []sim.Fault{stop(1, 2), restart(2, 2), stop(13, 1)}, neverAdds, sim.Liveness},
		{"naive failover needs one server", 3, naive, []sim.Fault{stop(1, 0), stop(1, 1)}, nil, sim.Pass},
		{"a failover waits for the lease", 3, longLease, []sim.Fault{stop(1, 1)}, nil, sim.Pass},

		// In these runs the service is down for good, and nothing requires it to work.
		{"the view service is down", 3, nil, []sim.Fault{stop(1, 0), stop(1, 1)}, nil, sim.Unseen},
		{"only a stale server is left", 3, nil, []sim.Fault{stop(1, 2), stop(2, 1), restart(3, 2)}, nil, sim.Unseen},
		{"strict mode lacks a backup", 3, strict, []sim.Fault{stop(1, 1)}, nil, sim.Unseen},
		{"the only copy may be on the lost backup", 4, semiSync, []sim.Fault{stop(1, 1), stop(1, 2)}, nil, sim.Unseen},
		{"the backups cannot reach each other", 4, nil, []sim.Fault{cut(1, 2, 3), stop(1, 1)}, nil, sim.Unseen},
	} {
		t.Run(tt.name, func(t *testing.T) {
			in := declaretest.Build(t, pb.Protocol(), tt.servers, tt.params)
			client := load{work: kv.Plain{Keys: 1, Think: 200 * time.Millisecond, Puts: 1}}.client(tt.servers)
			cfg := sim.Config{
				Nodes: tt.servers + 1,
				New: func(id sim.NodeID) sim.Process {
					if int(id) < tt.servers {
						return in.New(id)
					}
					return kv.NewClient(client)
				},
				Network: deaf{sim.ConstantDelay(time.Millisecond), tt.bug},
				Faults:  tt.faults,
				Until:   sim.Time(25 * time.Second),
			}
			progress := meter.NewProgress(in, tt.servers)
			progress.GoesOn = true
			progress.Attach(&cfg)
			got, detail := progress.Verdict(run(t, cfg).Now(), nil)
			require.Equal(t, tt.want, got, detail)
		})
	}
}
