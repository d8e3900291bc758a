package main

import (
	"encoding/json"
	"math/rand/v2"
	"strconv"

	"github.com/nats-io/nats.go"
)

// publishBatch publishes a few messages atomically, as NATS can from 2.12 on.
func (e *events) publishBatch() {
	batch := e.ledger.newBatch(2+rand.IntN(4), e.padding)
	for i, m := range batch {
		request := nats.NewMsg("events.a")
		request.Data = []byte(m.body)
		request.Header.Set("Nats-Batch-Id", batch[0].id)
		request.Header.Set("Nats-Batch-Sequence", strconv.Itoa(i+1))
		if i < len(batch)-1 {
			e.js.Conn().PublishMsg(request) // the server abandons a batch that has a gap
			continue
		}
		request.Header.Set("Nats-Batch-Commit", "1")
		reply, err := e.js.Conn().RequestMsg(request, *timeout)
		if err != nil {
			return
		}
		var ack struct {
			Seq   uint64
			Error any
		}
		if json.Unmarshal(reply.Data, &ack) == nil && ack.Error == nil {
			e.ledger.acknowledge(ack.Seq, m)
		}
	}
}
