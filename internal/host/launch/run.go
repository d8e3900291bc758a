package launch

import (
	"context"
	"io"
	"os"
	"runtime"
	"time"

	"lightcone/internal/host"
)

// attempts is how often a run is started if the machine keeps ending its process, as it does when memory is short.
const attempts = 3

// Run runs a process that simulates one run, and writes its result to descriptor 3. read reads that, and reports whether it
// was complete. If the process is lost, Run starts another and calls read again. Canceling the context kills the process.
func Run(ctx context.Context, c Command, input []byte, read func(io.Reader) bool) (Exit, error) {
	// Otherwise another goroutine could lock the thread and exit, which would end the thread and so kill the process.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	for attempt := 1; ; attempt++ {
		exit, complete, err := runOnce(ctx, c, input, read)
		if err != nil || complete || attempt == attempts || exit.Failure().Kind != host.Lost {
			return exit, err
		}
	}
}

func runOnce(ctx context.Context, c Command, input []byte, read func(io.Reader) bool) (exit Exit, complete bool, err error) {
	if err := ctx.Err(); err != nil {
		return exit, false, err
	}
	results, childEnd, err := os.Pipe()
	if err != nil {
		return exit, false, err
	}
	defer results.Close()
	p, err := Start(c, input, childEnd)
	if err != nil {
		return exit, false, err
	}
	kill := func() { p.Kill() }
	defer context.AfterFunc(ctx, kill)()
	complete = read(results)
	// A test's cleanup functions run after its result, and may wait forever for a node.
	defer time.AfterFunc(host.ExitLimit, kill).Stop()
	return p.Wait(), complete, ctx.Err()
}

// CPU returns the CPU time of the process and of the children that it has waited for.
func (e Exit) CPU() time.Duration {
	if e.State == nil {
		return 0
	}
	return e.State.UserTime() + e.State.SystemTime()
}
