package services

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
)

// box tracks the messages of one queue instance. They are stored on disk in consecutively numbered slots.
type box struct {
	places  int
	spare   []int
	receipt uint64 // the last receipt issued; later incarnations issue higher ones
}

// letter is a message stored in a message queue, awaiting delivery to one consumer.
type letter struct {
	errand
	letterRef
	link int
}

type letterRef struct {
	place   int
	receipt uint64 // shared by all messages from one request
}

func (l letter) String() string { return fmt.Sprintf("message for k%d", l.key) }

// vacant is the value stored in an empty slot.
const vacant = "vacant"

func placeName(place int) string { return "m" + strconv.Itoa(place) }

func (b *box) len() int {
	if b == nil {
		return 0
	}
	return b.places - len(b.spare)
}

// openBox loads a message queue's stored messages from disk at startup and delivers them, oldest first.
func (p *instance) openBox() {
	p.box = &box{receipt: uint64(p.env.Incarnation()) << 40}
	var found []letter
	for b := p.box; ; b.places++ {
		v, there := p.env.Recall(placeName(b.places))
		if !there {
			break
		}
		if l, ok := v.(letter); ok {
			found = append(found, l)
		} else {
			b.spare = append(b.spare, b.places)
		}
	}
	slices.SortStableFunc(found, func(a, b letter) int { return cmp.Compare(a.receipt, b.receipt) })
	p.recorder.found(found)
	for _, l := range found {
		p.deliver(l)
	}
}

// accept stores a request's messages and responds once they are durable.
func (p *instance) accept(t *task) {
	b := p.box
	if limit := p.Messages.Limit; limit > 0 && b.len() >= limit {
		p.fail(t, Full)
		return
	}
	b.receipt++
	t.is.version = b.receipt
	early := p.model.system.Bug == AckBeforeDisk
	if early {
		p.answer(t, OK)
	}
	for _, s := range t.is.endpoint.steps {
		s.chosen(t, func(e *edge, token uint64) {
			l := letter{errand{token: token, key: t.is.key, flags: t.is.flags | isWrite}, letterRef{b.take(), b.receipt}, e.link}
			p.env.Persist(placeName(l.place), l)
			p.recorder.posted(t, l)
			p.deliver(l)
		})
	}
	if !early {
		p.answer(t, OK)
	}
}

func (b *box) take() (place int) {
	if n := len(b.spare); n > 0 {
		place, b.spare = b.spare[n-1], b.spare[:n-1]
		return place
	}
	b.places++
	return b.places - 1
}

func (p *instance) deliver(l letter) {
	c := p.newCall(p.edges[l.link], l.errand, nil)
	c.is.letter = l.letterRef
	p.recorder.dispatched(c)
	p.start(c)
}

// delivered handles the end of a message's last delivery.
func (p *instance) delivered(c *callState, r result) {
	p.recorder.delivered(c, r.outcome)
	if !p.Messages.AtMostOnce {
		p.discard(c.letter)
	}
}

func (p *instance) discard(l letterRef) {
	p.env.Persist(placeName(l.place), vacant)
	p.box.spare = append(p.box.spare, l.place)
	p.recorder.discarded(l.receipt)
}
