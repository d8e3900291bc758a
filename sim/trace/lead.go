package trace

import (
	"slices"

	"lightcone/sim"
)

// lead stores an event in the ring buffer, which holds the last events before Keep.From or, with Keep.Last, the last
// events of the run.
func (r *Recorder) lead(e *sim.Event) {
	if r.asleep {
		if !r.nears(e) {
			r.pass(e)
			return
		}
		r.asleep, r.full = false, false
	}
	if r.full && r.Keep.Last == 0 && !r.nears(e) {
		r.dismiss()
		r.pass(e)
		return
	}
	r.rotate(r.copyOf(e))
}

// nears reports whether recording will start soon: at the event rate so far, at most a quarter of Keep.Events events remain
// until Keep.From.
func (r *Recorder) nears(e *sim.Event) bool {
	return float64(r.Keep.From-e.Time)*float64(e.ID) <= float64(e.Time)*float64(r.Keep.events()/4)
}

// dismiss empties the ring buffer, because Keep.From is so far away that its contents would all be overwritten.
func (r *Recorder) dismiss() {
	r.straighten()
	for i := range r.events {
		r.push(&r.events[i])
	}
	clear(r.events)
	r.events, r.size, r.asleep = r.events[:0], 0, true
}

// straighten puts the events of the ring buffer in order.
func (r *Recorder) straighten() {
	if r.oldest > 0 {
		r.events, r.oldest = slices.Concat(r.events[r.oldest:], r.events[:r.oldest]), 0
	}
}

// pass skips an event, but remembers it if it starts or ends a lasting state.
func (r *Recorder) pass(e *sim.Event) {
	r.pushed++
	if r.Keep.Landmarks > 0 && lasts(e.Kind, e.Impairment) {
		r.before.add(r.copyOf(e))
	}
}

// push counts an event that leaves the ring buffer, and remembers it if it starts or ends a lasting state.
func (r *Recorder) push(e *Event) {
	r.pushed++
	if r.Keep.Landmarks > 0 && lasts(e.Kind, e.Impairment) {
		r.before.add(*e)
	}
}

// rotate adds e to the ring buffer, replacing the oldest event if the buffer is at its event or byte limit. Before
// Keep.From, the buffer uses at most half of Keep.Bytes.
func (r *Recorder) rotate(e Event) {
	most, size := r.Keep.Last, r.Keep.bytes()
	if most == 0 {
		most, size = int(r.Keep.events()), size/2
	}
	r.size += sizeOf(&e)
	if !r.full && len(r.events) < most && (r.size <= size || len(r.events) == 0) {
		r.keep(&e, most)
		return
	}
	r.full = true
	out := &r.events[r.oldest]
	r.size -= sizeOf(out)
	r.push(out)
	*out = e
	r.oldest = (r.oldest + 1) % len(r.events)
}
