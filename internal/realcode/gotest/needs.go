package gotest

import (
	"context"
	"slices"
	"time"

	"lightcone/internal/host/guest"
)

// This file finds the choices of a seed, besides the schedule, that a failure depends on.

// passesWith reports whether the failure goes away if the job changes, and the best schedule stays.
func (k *shrinker) passesWith(ctx context.Context, change func(*guest.Job)) bool {
	job := k.job
	change(&job)
	return k.tryJob(ctx, job, k.Best) == nil && ctx.Err() == nil
}

const shortRead = "a read from a TCP connection that returns only part of what was sent"

func withoutShortReads(j *guest.Job) { j.Strategy.ShortReads = false }

// needs returns the choices without which the test can pass.
func (k *shrinker) needs(ctx context.Context) (names []string) {
	const tries = 4                                                // other values of a choice
	const clockStep = int64(time.Minute+time.Second)/(tries+1) + 1 // spreads the tries over both a minute and a second
	check := func(name string, vary func(j *guest.Job, n uint64)) {
		for n := uint64(1); n <= tries; n++ {
			if k.passesWith(ctx, func(j *guest.Job) { vary(j, n) }) {
				names = append(names, name)
				return
			}
		}
	}
	check("which ready case a select statement takes", func(j *guest.Job, n uint64) { j.Streams.Select = n })
	if loop, ok := k.neededLoop(ctx); ok {
		names = append(names, "the order of a loop over a map at "+place(loop))
	} else {
		check("the order of a loop over a map", func(j *guest.Job, n uint64) { j.Streams.Maps = n })
	}
	check("the program's random numbers", func(j *guest.Job, n uint64) { j.Streams.Program = n })
	if k.job.Strategy.ShortReads && k.passesWith(ctx, withoutShortReads) {
		names = append(names, shortRead)
	}
	check("how long computation takes", func(j *guest.Job, n uint64) {
		j.WakeTime /= time.Duration(2 * n)
		j.BusyTime /= time.Duration(2 * n)
	})
	check("the exact time on the clock", func(j *guest.Job, n uint64) { j.Calendar.Start -= int64(n) * clockStep })
	return names
}

// neededLoop returns a loop over a map that makes the test pass if it alone starts at another entry.
func (k *shrinker) neededLoop(ctx context.Context) (loop guest.Frame, ok bool) {
	const smallMapOrders = 8
	job := k.job
	job.Rotation = &guest.Rotation{}
	o := k.tryJob(ctx, job, k.Best)
	if o == nil || len(o.in.Loops) == 0 {
		return loop, false
	}
	for by := uint64(1); by < smallMapOrders; by++ {
		passes := func(address uintptr) bool {
			return k.passesWith(ctx, func(j *guest.Job) { j.Rotation = &guest.Rotation{Loop: address, By: by} })
		}
		if !passes(0) {
			continue
		}
		for _, l := range slices.Backward(o.in.Loops) { // the first ones mostly initialize packages
			if passes(l.Address) {
				return l.Frame, true
			}
		}
		break
	}
	return loop, false
}
