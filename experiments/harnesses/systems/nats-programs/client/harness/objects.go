package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// objects is the workload of an object store. No name is used twice, and after an error a name is forgotten.
type objects struct {
	store   jetstream.ObjectStore
	created int
	present []object
}

type object struct {
	name    string
	content string
}

func newObjects(js jetstream.JetStream, replicas int) *objects {
	o := &objects{}
	config := jetstream.ObjectStoreConfig{Bucket: "O", Replicas: replicas}
	eventually("an object store can be created", func() (err error) {
		o.store, err = js.CreateObjectStore(background, config)
		return err
	})
	return o
}

func (o *objects) operations() []operation {
	return []operation{{name: "put or delete an object", send: o.change, pause: 4 * time.Second, required: true}}
}

func (o *objects) change() {
	ctx, cancel := context.WithTimeout(background, *timeout)
	defer cancel()
	if len(o.present) > 0 && pick(true, false, false) {
		o.store.Delete(ctx, o.present[0].name)
		o.present = o.present[1:]
		return
	}
	o.created++
	name := fmt.Sprint("object", o.created)
	content := strings.Repeat(name, 1+rand.IntN(100))
	// Small chunks let a small object span several messages.
	meta := jetstream.ObjectMeta{Name: name, Opts: &jetstream.ObjectMetaOptions{ChunkSize: 256}}
	if _, err := o.store.Put(ctx, meta, strings.NewReader(content)); err == nil {
		o.present = append(o.present, object{name, content})
	}
}

func (o *objects) verify() {
	for _, want := range o.present {
		eventually("stored objects survive", func() error {
			ctx, cancel := context.WithTimeout(background, *timeout)
			defer cancel()
			content, err := o.store.GetString(ctx, want.name)
			if err != nil {
				return fmt.Errorf("%s: %w", want.name, err)
			}
			if content != want.content {
				violation("objects are unchanged", "%s has %d bytes, want %d", want.name, len(content), len(want.content))
			}
			return nil
		})
	}
}
