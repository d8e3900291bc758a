package services

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"lightcone/sim"
)

// little holds the two sides of Little's law, L = λW, each multiplied by the length of the run. They are equal on
// every sample path (Stidham, Operations Research 22(2), 1974) and are measured independently: one from the queue
// length, the other from timestamps on departures.
type little struct{ area, stays float64 }

// parcel tracks the messages that one request put into a message queue.
type parcel struct {
	came      sim.Time
	span      *Span // the producer's span
	letters   int
	confirmed bool // the sender has received its response
	lost      bool // some messages were missing from the disk after a crash
}

// messageID identifies a message within one instance of a queue, across restarts.
type messageID struct {
	receipt uint64
	link    int
}

func (d *recorder) violate(check, what string) {
	if b := d.stats; b.violations[check].Name == "" {
		b.violations[check] = Check{Name: check, Detail: fmt.Sprintf("%s at %v: %s", b.model.Name(d.id), b.now, what), At: b.now}
	}
}

// checks evaluates the checks at the end of the run.
func (b *Books) checks() (list []Check) {
	for i := range b.recorders {
		b.recorders[i].balance()
	}
	for _, name := range b.model.Checks() {
		list = append(list, cmp.Or(b.violations[name], Check{Name: name, Holds: true}))
	}
	return list
}

// balance checks Little's law, including everything that is still queued.
func (d *recorder) balance() {
	now := d.stats.now
	if p := d.process; p != nil {
		for w := range p.queue.all() {
			d.requests.stays += float64(now - p.tasks.items[w.slot].is.stamps.came)
		}
	}
	for _, receipt := range slices.Sorted(maps.Keys(d.parcels)) {
		d.left(receipt, d.parcels[receipt].letters)
	}
	for _, l := range []little{d.requests, d.letters} {
		if math.Abs(l.area-l.stays) > l.area/1e9 {
			d.violate(LittlesLaw, fmt.Sprintf("the mean queue length is %.9g, but arrival rate times mean wait is %.9g", l.area/float64(now), l.stays/float64(now)))
		}
	}
}

// left records that n of the messages enqueued by one request, identified by receipt, have left the queue. A negative n
// adds messages, whose wait starts now.
func (d *recorder) left(receipt uint64, n int) {
	p, known := d.parcels[receipt]
	if !known {
		p.came = d.stats.now
	}
	d.letters.stays += float64(float64(n) * float64(d.stats.now-p.came))
	p.letters -= n
	if p.letters == 0 && !p.lost {
		delete(d.parcels, receipt)
	} else {
		d.parcels[receipt] = p
	}
}

func (d *recorder) posted(t *task, l letter) {
	if d == nil {
		return
	}
	d.counts.Accepted++
	d.unsettled[messageID{l.receipt, l.link}] = true
	d.left(l.receipt, -1)
	if p := d.parcels[l.receipt]; t.is.stamps.span != nil {
		p.span = t.is.stamps.span
		d.parcels[l.receipt] = p
	}
}

func (d *recorder) discarded(receipt uint64) {
	if d != nil {
		d.left(receipt, 1)
	}
}

func (d *recorder) dispatched(c *call) {
	if d != nil {
		p := d.parcels[c.is.letter.receipt]
		c.is.stamps.began, c.is.stamps.span = p.came, p.span
	}
}

// delivered counts the fate of a message whose last delivery has ended. If a crash undoes the message's removal from the
// disk, the message is delivered again, but its first fate stands.
func (d *recorder) delivered(c *callState, how Outcome) {
	id := messageID{c.letter.receipt, c.edge.link}
	if d == nil || !d.unsettled[id] {
		return
	}
	delete(d.unsettled, id)
	switch {
	case how.Good():
		d.counts.Acknowledged++
		d.stats.record.Ages[d.place.Service].Add(d.stats.now.Sub(c.stamps.began))
	case d.of.Messages.AtMostOnce:
		d.counts.Dropped++
	default:
		d.counts.Dead++
	}
}

// settleMissing counts the fate of the messages that a crash took from a queue, given those that are still on its disk.
func (d *recorder) settleMissing(onDisk []letter) {
	missing := d.unsettled
	d.unsettled = map[messageID]bool{}
	for _, l := range onDisk {
		if id := (messageID{l.receipt, l.link}); missing[id] {
			d.unsettled[id] = true
			delete(missing, id)
		}
	}
	for id := range missing { //det:ok only counts
		if d.of.Messages.AtMostOnce || d.parcels[id.receipt].confirmed {
			d.counts.Dropped++
		} else { // the crash came before the write, and the sender got no response
			d.counts.Accepted--
		}
	}
}

// found records the messages that a queue finds on its disk when it starts.
func (d *recorder) found(letters []letter) {
	if d == nil {
		return
	}
	d.settleMissing(letters)
	had := maps.Clone(d.parcels)
	if had == nil {
		d.parcels = map[uint64]parcel{}
	}
	for _, l := range letters {
		d.left(l.receipt, -1)
	}
	for _, receipt := range slices.Sorted(maps.Keys(had)) {
		p, n := d.parcels[receipt], had[receipt].letters
		p.lost = p.lost || p.letters-n < n
		d.checkParcel(receipt, p)
		d.left(receipt, n)
	}
}

// receipt records that a sender has received a queue's response.
func (d *recorder) receipt(from sim.NodeID, r result) {
	if d == nil {
		return
	}
	queue := &d.stats.recorders[from]
	if p, ok := queue.parcels[r.version]; ok {
		p.confirmed = true
		queue.checkParcel(r.version, p)
	}
}

func (d *recorder) checkParcel(receipt uint64, p parcel) {
	d.parcels[receipt] = p
	if p.confirmed && p.lost && !d.of.Messages.AtMostOnce {
		d.violate(NoMessageLost, fmt.Sprintf("the message from %v was acknowledged to its sender, but was missing from the disk after a crash", p.came))
	}
}

// effect records that a write took effect. again is set if the disk shows an earlier effect of the same write.
func (d *recorder) effect(token uint64, again bool) {
	if d == nil {
		return
	}
	d.counts.Effects++
	if len(d.of.nodes) > 1 {
		last := d.stats.effects[token]
		again, d.stats.effects[token] = again || last != nil && last != d, d
	}
	if !again {
		return
	}
	d.counts.Repeated++
	if d.of.Effects == EffectsOnce {
		d.violate(OnceOnly, "a write took effect a second time")
	}
}
