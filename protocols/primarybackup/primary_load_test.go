package primarybackup_test

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// poisson is an open loop of puts, spread over some keys.
type poisson struct{ rate, keys int }

func (p poisson) Next(n uint64, r *sim.Rand) (kv.Ask, bool) {
	wait := dist.Exponential{Mean: float64(time.Second) / float64(p.rate)}.Sample(r)
	key := "k" + strconv.Itoa(int(n)%p.keys)
	return kv.Ask{Wait: time.Duration(wait), Open: true, Kind: kv.Put, Key: key}, true
}

// loaded returns a run in which one client sends each request once, to node 1.
func loaded(c pb.Config, work kv.Workload, net sim.Network, until time.Duration) sim.Config {
	cfg := world(c, load{clients: 1})
	cfg.New = func(id sim.NodeID) sim.Process {
		if int(id) < c.Servers {
			return pb.New(c, id)
		}
		return kv.NewClient(kv.ClientConfig{
			Servers: c.Servers, Contacts: []sim.NodeID{1}, Workload: work, Timeout: 2 * time.Second, NoDuplicates: true,
		})
	}
	cfg.Network = net
	cfg.Until = sim.Time(until)
	return cfg
}

// link returns a network of 10 Mbit/s links whose delays vary by 10 %.
func link(roundTrip time.Duration, loss float64) sim.Network {
	delay := float64(roundTrip / 2)
	jitter := network.Latency{Law: dist.Uniform{Lo: 0.9 * delay, Hi: 1.1 * delay}}
	return &network.Bandwidth{Inner: network.Loss{Inner: jitter, P: loss}, Rate: 10_000_000}
}

// replication counts what nodes 1 and 2 send each other from a given time on.
type replication struct {
	from                      sim.Time
	messages, entries, chunks int // chunks counts bytes
}

func (*replication) Wants(k sim.Kind) bool { return k == sim.Send }

func (r *replication) Observe(e *sim.Event) {
	if between := e.From == 1 && e.To == 2 || e.From == 2 && e.To == 1; !between || e.Time < r.from {
		return
	}
	r.messages++
	switch m := e.Value.(type) {
	case pb.Append:
		r.entries += len(m.Entries)
	case pb.Chunk:
		r.chunks += m.Length
	}
}

func run(t *testing.T, cfg sim.Config) sim.View {
	t.Helper()
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	return w.View()
}

func replica(v sim.View, id sim.NodeID) *pb.Replica { return v.Process(id).(*pb.Replica) }

// Each entry travels to a backup once and is confirmed once, at any load, although messages overtake each other and
// some are lost. Each tick adds a heartbeat and its reply.
func TestCostOfAWriteDoesNotGrowWithTheLoad(t *testing.T) {
	const length, ping = 2 * time.Second, 50 * time.Millisecond
	const spare = 1.1 // for resent entries
	for _, roundTrip := range []time.Duration{500 * time.Microsecond, 20 * time.Millisecond, 150 * time.Millisecond} {
		for _, loss := range []float64{0, 0.005} {
			for _, rate := range []int{100, 1000} {
				t.Run(fmt.Sprint(roundTrip, loss, rate), func(t *testing.T) {
					cfg := loaded(pb.Config{Servers: 3, Ping: ping}, poisson{rate, 10}, link(roundTrip, loss), length)
					cfg.Disk = slowDisk(2 * time.Millisecond)
					sent := &replication{}
					cfg.Observers = []sim.Observer{sent}
					v := run(t, cfg)
					asked := float64(kv.CountsOf(v).Asked)
					t.Logf("%v requests, %+v", asked, *sent)
					// Until the backup first responds, each tick probes it with a batch.
					probes := float64(roundTrip/ping+1) * min(64, float64(rate)*roundTrip.Seconds())
					require.Less(t, float64(sent.entries), spare*asked+probes)
					require.Less(t, float64(sent.messages), spare*2*(asked+float64(length/ping)))

					pending := float64(rate) * (3*roundTrip + ping).Seconds()
					require.Greater(t, float64(replica(v, 1).Counts().Acknowledged), 0.98*asked-pending)
					require.Equal(t, pb.Number(1), replica(v, 1).View().Number, "the backup was never dropped")
				})
			}
		}
	}
}

// A backup rejects every message that was in flight when a gap opened. The primary goes back for the first only.
func TestOneGapStartsOneStream(t *testing.T) {
	const entries = 200
	view := pb.View{Number: 1, Primary: 1, Backups: []sim.NodeID{2}}
	primary := simtest.Record(t, pb.New(pb.Config{Servers: 3}, 1), 1, 4)
	primary.Init()
	primary.Receive(2, pb.Appended{Number: 1})
	for id := range uint64(entries) {
		primary.Receive(3, put(id, "a"))
	}
	backup := simtest.Record(t, pb.New(pb.Config{Servers: 3}, 2), 2, 4)
	backup.Init()
	batches := 0
	for range 3 {
		heartbeat := pb.Append{View: view, Prev: pb.Position{View: 1, Index: entries}}
		rejection := backup.Receive(1, heartbeat).Sends[0].Message
		batches += len(primary.Receive(2, rejection).Sends)
	}
	require.Equal(t, 1, batches)
}
