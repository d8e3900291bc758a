package classics

import (
	"lightcone/protocols/classics/commitwait"
	"lightcone/protocols/classics/threephase"
	"lightcone/protocols/classics/transactions"
	"lightcone/protocols/classics/twophase"
	"lightcone/protocols/declare"
)

func commitment() []declare.Protocol {
	return []declare.Protocol{twophase.Protocol(), threephase.Protocol(), transactions.Protocol(), commitwait.Protocol()}
}
