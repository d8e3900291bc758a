// Package periodic chooses the phase of a protocol's periodic timers.
//
// All nodes of a run start at time 0, and people inject faults at round times. If every timer started with a whole period,
// such a fault would meet the same point of the period in every seed, and that accident would decide the mean outage.
package periodic

import (
	"reflect"
	"time"

	"lightcone/sim"
)

// Phase is the type of a protocol's parameter phase. The zero value means Aligned, so Go programs have that timing unless they
// ask for another. In a scenario, the default is Random.
type Phase string

// The phases.
const (
	Aligned Phase = "aligned" // a timer's first period is a whole one
	Random  Phase = "random"  // a timer starts at a uniformly random point of its period
)

// Elapsed returns the part of a timer's first period that counts as over when the timer starts. It is less than the period.
func (p Phase) Elapsed(period time.Duration, r *sim.Rand) time.Duration {
	if p != Random {
		return 0
	}
	return r.Duration(0, period-1)
}

// Of returns the phase among a protocol's parameters, or nil if they have none. params points to a struct.
func Of(params any) *Phase {
	for _, field := range reflect.ValueOf(params).Elem().Fields() {
		if field.Type() == reflect.TypeFor[Phase]() {
			return field.Addr().Interface().(*Phase)
		}
	}
	return nil
}
