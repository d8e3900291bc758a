package sim

import "slices"

// Trigger watches the events of a run and decides when to inject a fault. An [Action] arms one with [Control.Arm].
type Trigger interface {
	Chooser

	// Fire is called for each event that the trigger wants, until it returns an action. The action is applied at the
	// same virtual time, after the current step and after the other events that are already due then.
	Fire(v View, e *Event) Action

	// CloneTrigger returns an independent copy, for Fork.
	CloneTrigger() Trigger
}

// armedTrigger is a Trigger with the kinds of events that it wants.
type armedTrigger struct {
	Trigger
	wants kinds
	fired Action
}

// Arm passes all subsequent events to a trigger until it fires.
func (c *Control) Arm(t Trigger) {
	w := c.w
	// The nodes' statuses are tracked only while some subscriber wants their changes, so they may be out of date.
	if t.Wants(BadgeSet) && !w.hasSubscriber(BadgeSet) {
		w.rereadStatuses()
	}
	w.faults.triggers = append(w.faults.triggers, armedTrigger{Trigger: t, wants: kindsOf(t)})
	w.updateSlowPaths()
}

// notifyTriggers passes an event to the triggers that have not fired.
func (w *World) notifyTriggers(e *Event) {
	for i := range w.faults.triggers {
		if t := &w.faults.triggers[i]; t.fired == nil && t.wants.has(e.Kind) {
			t.fired = t.Fire(View{w}, e)
			w.faults.triggerFired = w.faults.triggerFired || t.fired != nil
		}
	}
}

// queueTriggered queues the actions of the triggers that have fired. It is called at the end of a step, since queueing may move
// the slots that a step refers to.
func (w *World) queueTriggered() {
	w.faults.triggerFired = false
	for _, t := range w.faults.triggers {
		if t.fired != nil {
			w.scheduleAction(w.now, t.fired)
		}
	}
	w.faults.triggers = slices.DeleteFunc(w.faults.triggers, func(t armedTrigger) bool { return t.fired != nil })
	w.updateSlowPaths()
}
