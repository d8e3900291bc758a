package hunted

import (
	"slices"
	"strconv"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Variety records what the runs of a hunt have had, of the things that a user is likely to assume of a pass. The shards of a hunt
// store it.
type Variety struct {
	Sizes      []int        `json:",omitempty"` // the numbers of servers in the runs that had clients of a store, sorted
	Servers    int          `json:",omitempty"` // the largest of those
	Answering  []sim.NodeID `json:",omitempty"` // the servers that have answered a request, sorted
	Sent       bool         `json:",omitempty"` // some message was delivered
	Duplicated bool         `json:",omitempty"`
}

// VarietyOf describes a run that has ended.
func VarietyOf(end sim.View, servers int) Variety {
	stats := end.Stats()
	v := Variety{Sent: stats.Delivered > 0, Duplicated: stats.Duplicated > 0}
	clients := Clients(end, servers)
	if clients == nil {
		return v
	}
	v.Sizes = []int{servers}
	v.Servers = servers
	for id := range sim.NodeID(servers) {
		if slices.ContainsFunc(clients, func(c Client) bool { return c.WasAnswered(id) }) {
			v.Answering = append(v.Answering, id)
		}
	}
	return v
}

// Add adds other runs.
func (v *Variety) Add(other Variety) {
	v.Sizes = union(v.Sizes, other.Sizes)
	v.Servers = max(v.Servers, other.Servers)
	v.Answering = union(v.Answering, other.Answering)
	v.Sent = v.Sent || other.Sent
	v.Duplicated = v.Duplicated || other.Duplicated
}

// union adds items to a sorted set. It does not change the array of the set, which a copy of a Variety may share.
func union[T ~int | ~int32](set, items []T) []T {
	for _, item := range items {
		if i, found := slices.BinarySearch(set, item); !found {
			set = slices.Insert(slices.Clip(set), i, item)
		}
	}
	return set
}

// Omissions returns a clause for each thing that no run has had. duplicable names the only messages that the hunt may
// duplicate, or is "". Helpers are the servers that are not meant to answer clients.
func (v *Variety) Omissions(duplicable string, helpers []sim.NodeID) (clauses []string) {
	if v.Sizes != nil {
		sizes := prose.Strings(v.Sizes, strconv.Itoa)
		clauses = append(clauses, "any number of servers but "+prose.And(sizes))
	}
	switch {
	case v.Sent && !v.Duplicated:
		clauses = append(clauses, "no message was duplicated")
	case v.Duplicated && duplicable != "":
		clauses = append(clauses, "only "+duplicable+" were duplicated")
	}
	if silent := v.silentServers(helpers); silent != nil {
		clauses = append(clauses, prose.And(silent)+" answered no request")
	}
	return clauses
}

func (v *Variety) silentServers(helpers []sim.NodeID) (names []string) {
	for id := range sim.NodeID(v.Servers) {
		if !slices.Contains(v.Answering, id) && !slices.Contains(helpers, id) {
			names = append(names, id.String())
		}
	}
	return names
}
