// Package pool runs jobs on all cores. It is the one worker pool of hunts, tests and sweeps.
package pool

import (
	"iter"
	"runtime"
	"sync"
)

// Size returns the number of workers to use. Zero or less means one for each core.
func Size(workers int) int {
	if workers <= 0 {
		return runtime.GOMAXPROCS(0)
	}
	return workers
}

// Start starts workers that call work for each job that is sent on the channel. The function stop closes the channel, and
// waits for the jobs in flight.
func Start[J any](workers int, work func(J)) (jobs chan<- J, stop func()) {
	queue := make(chan J)
	var busy sync.WaitGroup
	var worker func()
	worker = func() {
		drained := false
		defer func() {
			if !drained { // a job has ended this goroutine, and the sender must not block
				busy.Go(worker)
			}
		}()
		for job := range queue {
			work(job)
		}
		drained = true
	}
	for range Size(workers) {
		busy.Go(worker)
	}
	return queue, func() {
		close(queue)
		busy.Wait()
	}
}

// ahead is the number of results per worker that may wait for an earlier one.
const ahead = 8

// InOrder runs work on the jobs concurrently, and yields the results in the order of the jobs. A caller that stops early
// sees the same results for any number of workers. With one worker, the jobs run on the caller's goroutine, and no job
// starts before the previous result has been used.
//
// If a job calls runtime.Goexit, as t.Fatal does, or panics with [Abort], the caller does the same in place of using the
// job's result.
func InOrder[J, R any](workers int, jobs iter.Seq[J], work func(J) R) iter.Seq[R] {
	workers = Size(workers)
	return func(yield func(R) bool) {
		if workers == 1 {
			for job := range jobs {
				if !yield(work(job)) {
					return
				}
			}
			return
		}
		tasks, stop := Start(workers, func(task func()) { task() })
		defer stop()
		var due []chan result[R] // the results that have not been yielded, oldest first
		for job := range jobs {
			done := make(chan result[R], 1)
			due = append(due, done)
			for task := func() { deliver(done, work, job) }; task != nil; {
				// A result that is ready goes first, since it may end the loop and make the task needless.
				open := tasks
				if len(due) > ahead*workers || len(due[0]) > 0 {
					open = nil
				}
				select {
				case open <- task:
					task = nil
				case r := <-due[0]:
					due = due[1:]
					if !yield(r.get()) {
						return
					}
				}
			}
		}
		for _, done := range due {
			if !yield((<-done).get()) {
				return
			}
		}
	}
}

// UpTo yields 0 to n-1.
func UpTo(n int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := 0; i < n && yield(i); i++ {
		}
	}
}
