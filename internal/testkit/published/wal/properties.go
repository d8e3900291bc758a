package wal

import (
	"errors"
	"fmt"

	"lightcone/sim"
)

// Properties returns the invariant that the log keeps every acknowledged record, and the liveness property that the client
// finishes.
func Properties() []sim.Property {
	return []sim.Property{
		{Name: "durable", Check: durable},
		{Name: "finished", Mode: sim.Eventually, Check: finished},
	}
}

func durable(v sim.View) error {
	s, serverUp := v.Process(serverID).(*server)
	c, clientUp := v.Process(clientID).(*client)
	if serverUp && clientUp && s.length < c.acked {
		return fmt.Errorf("the log has %d records, but %d were acknowledged", s.length, c.acked)
	}
	return nil
}

func finished(v sim.View) error {
	if c, up := v.Process(clientID).(*client); !up || c.acked < records {
		return errors.New("the client still has records to append")
	}
	return nil
}
