package pool

import "runtime"

// Abort is the value of a panic that [InOrder] passes from a job to its caller. Any other panic ends the process on the
// worker, with the stack that explains it.
type Abort struct{}

// result is how a job has ended.
type result[R any] struct {
	value    R
	returned bool
	aborted  bool
}

// deliver runs a job, and sends its result even if work does not return.
func deliver[J, R any](done chan<- result[R], work func(J) R, job J) {
	var r result[R]
	defer func() {
		p := recover()
		r.aborted = p == Abort{}
		if p != nil && !r.aborted {
			panic(p)
		}
		done <- r
	}()
	r.value = work(job)
	r.returned = true
}

// get returns the job's value, or ends the caller as the job has ended.
func (r result[R]) get() R {
	if r.aborted {
		panic(Abort{})
	}
	if !r.returned {
		runtime.Goexit()
	}
	return r.value
}
