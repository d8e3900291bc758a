package sim

import "fmt"

// limitState tracks the run against Config.Limits.
type limitState struct {
	nextCheck   uint64 // the number of handlers at which the loop next calls checkLimits
	sameInstant uint64 // events executed since the time last advanced
}

// meanwhileEvery is the number of events between calls to Config.Meanwhile, about 50 ms of real time.
const meanwhileEvery = 1 << 16

// scheduleLimitCheck sets the event count at which the event loop next stops to call checkLimits.
func (w *World) scheduleLimitCheck() {
	w.limits.nextCheck = w.cfg.Limits.Events
	if w.cfg.Meanwhile != nil {
		w.limits.nextCheck = min(w.limits.nextCheck, w.totals.handlers+meanwhileEvery)
	}
}

// checkLimits ends the run if it has reached its event limit or if Config.Meanwhile returns an error. Below the event
// limit, scheduleLimitCheck arranges this call only if Meanwhile is set.
func (w *World) checkLimits() {
	if w.totals.handlers >= w.cfg.Limits.Events {
		panic(limitHit{text: fmt.Sprintf("%d events", w.cfg.Limits.Events)})
	}
	w.step.runtimeHooks.suspend() // Meanwhile needs the real clock
	err := w.cfg.Meanwhile(w.now, w.totals.handlers)
	w.step.runtimeHooks.resume()
	if err != nil {
		panic(limitHit{err.Error(), err})
	}
	w.scheduleLimitCheck()
}
