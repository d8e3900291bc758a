package primarybackup

import (
	"fmt"
	"slices"

	"lightcone/protocols/declare"
)

// assumptions returns the failure model. Only leases depend on clocks.
func (c Config) assumptions() declare.Assumptions {
	if c.Lease > 0 {
		return declare.Benign().WithMaxDrift(int(c.Drift))
	}
	return declare.Benign()
}

// warnings lists the parameters that are ignored or cannot be met.
func (c Config) warnings() []declare.Warning {
	return slices.Concat(
		c.resolved().acksWarning(),
		declare.IgnoredIf(c.Failover == Naive, "with failover: naive", "witnesses", "promote-stale"),
		declare.IgnoredIf(c.Lease == 0, "without a lease", "drift-bound"),
		declare.IgnoredIf(c.Compact == 0 && c.Durable(), "without snapshot-every", "snapshot-chunk"),
	)
}

func (c Config) acksWarning() []declare.Warning {
	backups := len(c.firstView().Backups)
	if c.tooFew(backups) {
		text := fmt.Sprintf("refuses every write: acks is %d, but the number of backups is %d", c.Acks, backups)
		if backups == c.Standbys && backups > 0 {
			text += ", as params.standbys says"
		}
		return []declare.Warning{{Param: "strict", Text: text}}
	}
	if c.Replication != SemiSync && !c.Strict {
		return declare.IgnoredIf(true, "with replication: "+string(c.Replication), "acks")
	}
	when := fmt.Sprintf("above the number of backups, which is %d", backups)
	if c.first() == 1 {
		when += " (node 0 is the view service)"
	}
	return declare.IgnoredIf(c.Acks > backups, when+"; params.strict refuses writes while backups are lacking", "acks")
}
