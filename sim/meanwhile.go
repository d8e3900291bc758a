package sim

import "fmt"

// pauseEvery is the number of events between calls to Config.Meanwhile, about 50 ms of real time.
const pauseEvery = 1 << 16

// schedulePause sets the event count at which the event loop next stops to call checkLimits.
func (w *World) schedulePause() {
	w.pause = w.cfg.Limits.Events
	if w.cfg.Meanwhile != nil {
		w.pause = min(w.pause, w.handlers+pauseEvery)
	}
}

// checkLimits ends the run if it has reached its event limit or if Config.Meanwhile returns an error.
func (w *World) checkLimits() {
	if w.handlers >= w.cfg.Limits.Events {
		panic(limitHit{text: fmt.Sprintf("%d events", w.cfg.Limits.Events)})
	}
	if err := w.cfg.Meanwhile(w.now, w.handlers); err != nil {
		panic(limitHit{err.Error(), err})
	}
	w.schedulePause()
}
