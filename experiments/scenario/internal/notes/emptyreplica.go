package notes

import (
	"slices"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/sim"
	"lightcone/sim/check"
)

// EmptyReplica returns a note if a replica that lost its disk still has no data, although it has had the time to get some.
func EmptyReplica(r Run, replicas []check.Replica, enough time.Duration) []caveats.Note {
	hasData := func(replica check.Replica) bool { return len(replica.State) > 0 }
	if !slices.ContainsFunc(replicas, hasData) {
		return nil
	}
	for id := range sim.NodeID(r.End.Nodes()) {
		if !r.End.LostData(id) {
			continue
		}
		own := slices.DeleteFunc(slices.Clone(replicas), func(replica check.Replica) bool { return replica.Name != id.String() })
		isRecent := func(change sim.At) bool {
			subject, _ := sim.Subject(change.Action)
			return subject == id && change.Time <= r.End.Now() && r.End.Now().Sub(change.Time) < enough
		}
		if len(own) > 0 && !slices.ContainsFunc(own, hasData) && !slices.ContainsFunc(r.Faults, isRecent) {
			return []caveats.Note{caveats.New(caveats.Damage, id.String()+" never caught up after it lost its disk").
				CountedAs("a server never caught up after it lost its disk").More(", and holds no data at the end")}
		}
	}
	return nil
}
