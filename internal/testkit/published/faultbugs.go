package published

import (
	"lightcone/internal/testkit/published/prevote"
	"lightcone/internal/testkit/published/riak"
	"lightcone/internal/testkit/published/snowflake"
	"lightcone/internal/testkit/published/wal"
	"lightcone/sim"
)

// The bugs in this file each need a fault beyond message faults, partitions that heal, crashes and clock jumps. Each function
// returns the protocol with its bug or with its fix. The comment of its package says what the protocol assumes.

// Snowflake needs a wall clock that steps back.
func Snowflake(fixed bool) sim.Config {
	return sim.Config{
		Nodes:      snowflake.Nodes,
		Servers:    snowflake.Servers,
		New:        snowflake.Params{Fix: fixed}.New,
		Properties: snowflake.Properties(),
	}
}

// WAL needs a crash that tears or reorders writes.
func WAL(fixed bool) sim.Config {
	return sim.Config{
		Nodes:      wal.Nodes,
		Servers:    wal.Servers,
		New:        wal.Params{Fix: fixed}.New,
		Properties: wal.Properties(),
	}
}

// Riak needs a lost or corrupted disk.
func Riak(fixed bool) sim.Config {
	return sim.Config{
		Nodes:      riak.Nodes,
		Servers:    riak.Servers,
		New:        riak.Params{Fix: fixed}.New,
		Properties: riak.Properties(),
	}
}

// PreVote needs a partial partition that never heals.
func PreVote(fixed bool) sim.Config {
	return sim.Config{
		Nodes:      prevote.Nodes,
		New:        prevote.Params{CheckQuorum: fixed}.New,
		Properties: prevote.Properties(),
	}
}
