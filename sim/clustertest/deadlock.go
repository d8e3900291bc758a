package clustertest

import (
	"fmt"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/sim"
)

// This file finds a deadlock of some goroutines while a timer keeps the run going.

// shortestLockWait leaves alone the runs that end while goroutines pass a lock to each other.
const shortestLockWait = time.Second

// The limits of a run's overtime.
const (
	maxOvertime       = time.Hour
	maxOvertimeEvents = 20_000
)

// checkPartialDeadlock fails the run if a goroutine is stuck, in the sense of kernel.Machine.FindDeadlock.
//
// Go lets a goroutine release a lock that another has taken, and only running the program can tell whether one will. So a
// deadlock that involves a lock counts only if it outlasts some overtime.
func (s *simulation) checkPartialDeadlock() {
	w := s.machine.World
	end := w.Now()
	lastEvent := w.View().Events() + maxOvertimeEvents
	find := func() *kernel.Deadlock {
		return s.machine.FindDeadlock(s.mains, s.returned, end.Add(-shortestLockWait))
	}
	found := find()
	// Each search runs the garbage collector, so the steps between them grow.
	for extra := time.Second; found != nil && !found.Certain; extra *= 8 {
		goesOn := s.runOvertime(end.Add(min(extra, maxOvertime)), lastEvent)
		if s.machine.Failure != nil || w.Err() != nil {
			found = nil // the run fails anyway, and cannot show whether the lock would have been released
			if s.machine.Failure == nil {
				s.checkWorld()
			}
			break
		}
		found = find()
		if !goesOn || extra >= maxOvertime {
			break
		}
	}
	s.checkPrograms()
	if found == nil {
		return
	}
	detail := "the main function waits for a channel, a WaitGroup or a Cond that only blocked goroutines can reach"
	if found.OnLock {
		detail = "a goroutine waits for a lock whose holder is blocked or has exited"
	}
	if w.Now() > end {
		detail += fmt.Sprintf("; it was still waiting %v after the end of the run", w.Now().Sub(end).Round(time.Millisecond))
	}
	s.failOnNode(host.Deadlock.Failure("deadlock", detail).On(found.Node, found.Goroutine))
}

// runOvertime handles further events, without new faults. It reports whether it has reached the time.
func (s *simulation) runOvertime(until sim.Time, lastEvent uint64) bool {
	s.overtime = true
	s.checking.Store(false)
	w := s.machine.World
	for w.NextTime() <= until && w.View().Events() < lastEvent && s.machine.Step() {
	}
	if w.Err() == nil {
		s.machine.FinishCriticalSections()
	}
	s.checking.Store(true)
	s.machine.Synchronize()
	return w.NextTime() > until
}
