package main

import (
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// leadership is the workload of an operator who asks leaders to step down. A refusal is harmless.
type leadership struct {
	js        jetstream.JetStream
	operator  jetstream.JetStream
	consumers []*consumer
}

func (l leadership) operations() []operation {
	const pause = 5 * time.Second
	stream := func() { call(l.js, "STREAM.LEADER.STEPDOWN."+eventStream, nil, nil) }
	consumer := func() { call(l.js, "CONSUMER.LEADER.STEPDOWN."+eventStream+"."+pick(l.consumers...).name, nil, nil) }
	meta := func() { call(l.operator, "META.LEADER.STEPDOWN", nil, nil) }
	return []operation{
		{name: "step down the stream's leader", send: stream, pause: pause},
		{name: "step down a consumer's leader", send: consumer, pause: pause},
		{name: "step down the meta leader", send: meta, pause: pause},
	}
}

func (l leadership) verify() {
	eventually("the cluster accepts new streams again", func() error {
		_, err := l.js.CreateStream(background, jetstream.StreamConfig{Name: "LAST"})
		return err
	})
}
