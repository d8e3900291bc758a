package classics

import (
	"lightcone/protocols/classics/benor"
	"lightcone/protocols/classics/floodset"
	"lightcone/protocols/classics/multipaxos"
	"lightcone/protocols/classics/paxos"
	"lightcone/protocols/classics/pbft"
	"lightcone/protocols/declare"
)

func agreement() []declare.Protocol {
	return []declare.Protocol{floodset.Protocol(), paxos.Protocol(), multipaxos.Protocol(), pbft.Protocol(), benor.Protocol()}
}
