package protocols

import (
	"lightcone/protocols/abd"
	"lightcone/protocols/checkpoint"
	"lightcone/protocols/clocks"
	"lightcone/protocols/contention"
	"lightcone/protocols/declare"
	"lightcone/protocols/detector"
	"lightcone/protocols/generals"
	"lightcone/protocols/gossip"
	"lightcone/protocols/hlc"
	"lightcone/protocols/idle"
	"lightcone/protocols/kv"
	"lightcone/protocols/lamport"
	"lightcone/protocols/mutex"
	"lightcone/protocols/overload"
	"lightcone/protocols/pingpong"
	"lightcone/protocols/primarybackup"
	"lightcone/protocols/quorum"
	"lightcone/protocols/raft"
	"lightcone/protocols/vector"
)

// Catalog returns all protocols, in the order in which a newcomer should read them.
func Catalog() []declare.Protocol {
	return []declare.Protocol{
		pingpong.Protocol(),
		idle.Protocol(),
		checkpoint.Protocol(),
		contention.Protocol(),
		gossip.Protocol(),
		lamport.Protocol(),
		mutex.Protocol(),
		vector.Protocol(),
		hlc.Protocol(),
		clocks.Protocol(),
		detector.Protocol(),
		kv.Protocol(),
		overload.Protocol(),
		quorum.Protocol(),
		abd.Protocol(),
		primarybackup.Protocol(),
		raft.Protocol(),
		etcd(),
		generals.Protocol(),
	}
}
