package engine

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/web/engine/internal/causes"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/protocols/primarybackup"
	"lightcone/protocols/quorum"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// A drawnRun writes x=A and then x=B, with a fault before or after that, and reads x. A stale read has missed B.
type drawnRun struct {
	source   string
	readFrom sim.NodeID
	overlaps bool // of a quorum store: R + W > N
}

func drawRun(r *rand.Rand) drawnRun {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	var d drawnRun
	var store, fault string
	firstReplica := 0
	switch r.IntN(3) {
	case 0:
		firstReplica = 1
		store = fmt.Sprintf("protocol: primary-backup\nnodes: 4\nparams: {replication: async, lag: %s, reads: %s}", pick("0s", "300ms", "900ms"), pick("local", "stale"))
		fault = fmt.Sprintf("{%s: %s, at: %s}", pick("crash", "partition"), pick("primary", "primary", "backup"), pick("2s", "3100ms"))
	case 1:
		store = fmt.Sprintf("protocol: raft\nnodes: 3\nparams: {reads: %s}", pick("local", "stale"))
		fault = fmt.Sprintf("{%s: %s, at: %s}", pick("crash", "partition", "partition"), pick("leader", "follower"), pick("2s", "3100ms"))
	default:
		read := 1 + r.IntN(2)
		write := 1 + r.IntN(2)
		d.overlaps = read+write > 3
		store = fmt.Sprintf("protocol: quorum\nnodes: 3\nparams: {read: %d, write: %d}\nclocks: {offset: [%s, 0s, 0s]}", read, write, pick("0s", "5s"))
		fault = fmt.Sprintf("{partition: %d, at: %s, for: %s}", r.IntN(3), pick("2s", "3100ms"), pick("500ms", "1900ms"))
	}
	replica := func() int { return firstReplica + r.IntN(3) }
	d.readFrom = sim.NodeID(replica())
	requests := fmt.Sprintf("[{at: 1s, to: %d, operation: put, key: x, value: A}, {at: 3s, to: %d, operation: put, key: x, value: B}, {at: %s, to: %d, operation: get, key: x}]",
		replica(), replica(), pick("3200ms", "3800ms", "4500ms"), d.readFrom)
	d.source = fmt.Sprintf("%s\nnetwork: 8ms..12ms\nduration: 6s\nfaults: [%s]\nclients: {count: 1, timeout: 1s, workload: {loop: none}, requests: %s}\n",
		store, fault, requests)
	return d
}

// serverStates is the state of the servers after a step.
type serverStates struct {
	at      sim.Time
	values  map[sim.NodeID]string // of x, on the running servers
	leaders []sim.NodeID          // those that claim the role, the latest to take it last
}

// recordSnapshots follows the servers' own state, which package causes does not read.
func recordSnapshots(p *scenario.Plan) *[]serverStates {
	all := &[]serverStates{{}}
	role := p.Scenario.Declaration().LeadingRole()
	record := func(v sim.View) error {
		s := serverStates{at: v.Now(), values: map[sim.NodeID]string{}}
		holders := v.Holders(role)
		s.leaders = slices.DeleteFunc(slices.Clone((*all)[len(*all)-1].leaders), func(id sim.NodeID) bool { return !slices.Contains(holders, id) })
		for id := range sim.NodeID(p.Scenario.NodeCount()) {
			if role != "" && slices.Contains(holders, id) && !slices.Contains(s.leaders, id) {
				s.leaders = append(s.leaders, id)
			}
			if v.Up(id) {
				s.values[id] = valueOn(p.Instance, v, id)
			}
		}
		*all = append(*all, s)
		return nil
	}
	p.Config.Properties = append(slices.Clip(p.Config.Properties), sim.Property{Name: "snapshots", Mode: sim.Always, Check: record})
	return all
}

func valueOn(in declare.Instance, v sim.View, id sim.NodeID) string {
	if stored, ok := v.Process(id).(kv.Stored); ok {
		return stored.Store().Get("x").Value
	}
	if inspector, ok := v.Process(id).(sim.Inspector); ok && in.Replication != nil {
		for _, field := range inspector.Inspect().Fields {
			if field.Name == "x" {
				return fmt.Sprint(field.Value)[:1]
			}
		}
	}
	return ""
}

// causeFromState names the cause of a stale read that ended at a time.
func (d drawnRun) causeFromState(all []serverStates, readEnd sim.Time, hasLeader bool) causes.Kind {
	then := all[slices.IndexFunc(all, func(s serverStates) bool { return s.at >= readEnd })]
	if !hasLeader {
		replaces := func(from, to string) bool {
			for i, s := range all[1:] {
				for id, value := range s.values {
					if all[i].values[id] == from && value == to {
						return true
					}
				}
			}
			return false
		}
		switch {
		case !replaces("A", "B") && all[len(all)-1].holds("A"):
			return causes.LaterTimestamp
		case !d.overlaps:
			return causes.DisjointQuorums
		}
		return causes.Unknown
	}
	if len(then.leaders) == 0 {
		return causes.LaggingReplica // only a replica can have answered
	}
	latest := then.leaders[len(then.leaders)-1]
	switch {
	case !slices.ContainsFunc(all, func(s serverStates) bool { return s.values[latest] == "B" }):
		return causes.LostInFailover
	case d.readFrom != latest && slices.Contains(then.leaders, d.readFrom):
		return causes.DeposedLeader
	}
	return causes.LaggingReplica
}

func (s serverStates) holds(value string) bool {
	for _, held := range s.values {
		if held == value {
			return true
		}
	}
	return false
}

func TestCausesOfStaleReadsAgreeWithTheServersState(t *testing.T) {
	catalog, err := scenario.NewCatalog([]declare.Protocol{primarybackup.Protocol(), quorum.Protocol(), raft.Protocol()}, nil)
	require.NoError(t, err)
	wanted := long.Size(5, 200)
	named := map[causes.Kind]int{}
	r := rand.New(rand.NewPCG(1, 151))
	for found, seed := 0, uint64(1); found < wanted; seed++ {
		d := drawRun(r)
		s, err := catalog.Read("drawn.yaml", []byte(d.source))
		require.NoError(t, err)
		p, err := s.Plan(seed)
		require.NoError(t, err)
		watch := causes.Attach(p)
		snapshots := recordSnapshots(p)
		o, err := p.Execute(scenario.Execution{Lean: true})
		require.NoError(t, err)

		const read, secondWrite = 2, 1
		if missed, isStale := staleReads(o.History)[read]; !isStale || missed != secondWrite {
			continue
		}
		found++
		cause := watch.OfStaleRead(o, read, secondWrite, operationName)
		named[cause.Kind]++
		if cause.Kind != causes.Unknown {
			want := d.causeFromState(*snapshots, o.History[read].Return, s.Declaration().LeadingRole() != "")
			if cause.Kind == causes.TwoLeaders { // the new leader lacks that write too
				require.Greater(t, o.History[secondWrite].Invoke, sim.Time(2e9), "the write follows the fault")
				cause.Kind = causes.LostInFailover
			}
			require.Equal(t, want, cause.Kind, "seed %d: %s\n%s", seed, cause.Clause, d.source)
		}
	}
	t.Logf("runs by cause, where 0 is unknown: %v", named)
	long.Only(t, "a few runs do not show every cause")
	for kind := causes.LostInFailover; kind <= causes.DisjointQuorums; kind++ {
		require.Positive(t, named[kind], "cause %d", kind)
	}
	require.Less(t, named[causes.Unknown], wanted/4)
}
