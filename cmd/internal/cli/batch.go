package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
)

// BatchJob describes a sweep or shard to execute.
type BatchJob struct {
	Name        string       // the name shown to the user
	Dir         string       // the directory of its journal
	HowToResume string       // instructions for resuming after an interrupt
	Sweep       *sweep.Sweep // nil for a stress test or a hunt
	Unit        string       // what one job of the batch is: a run, or a block of seeds
	Watch       *RunMonitor  // may be nil

	// OlderPlan is set for a hunt that an earlier version planned. Its records do not name the version that made them.
	OlderPlan bool
}

// working is a batch in progress. It shows a progress bar and handles interrupts: after the first interrupt it waits
// for the runs in flight, and a second interrupt ends the process.
type working struct {
	BatchJob
	last batch.Progress // the latest progress report
	bar  *bar           // nil if the output is not a terminal
	out  io.Writer      // prints messages above the bar

	began     time.Time
	hasWarned bool // about the length of the batch
}

// Work calls do to execute a batch, with a context that an interrupt cancels, and reports whether the batch completed.
// An interrupt is not an error: Work prints it and sets the exit code.
func (c *Env) Work(u BatchJob, workers int, failed func([]byte) bool, do func(context.Context, batch.Options) error) (ok bool, err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	w := &working{BatchJob: u, out: c.Err, began: time.Now()}
	if c.ShowsProgress() {
		w.bar = newBar(c.Err, u.Name)
		w.out = w.bar.all
	}
	if u.Watch != nil {
		u.Watch.beginBatch(w.out)
	}
	defer context.AfterFunc(ctx, stop)() // restore the default handling for the next interrupt
	options := batch.Options{Workers: workers, Failed: failed, Progress: w.progress, Interrupted: w.interrupted}
	err = do(ctx, options)
	var changed *batch.ChangedError
	if errors.As(err, &changed) && (u.OlderPlan || sweep.Remeasured(changed.Recorded, changed.Got)) {
		if err = os.Remove(changed.Name); err == nil {
			fmt.Fprintf(w.out, "%s: another version started this and got different results, so its runs are repeated\n", u.Name)
			err = do(ctx, options)
		}
	}
	w.bar.end()
	var disk syscall.Errno
	switch {
	case errors.As(err, &changed):
		fmt.Fprintf(c.Err, "%v\n%s: this program cannot use %s; remove it\n", err, c.Name, u.Dir)
		c.Code = ExitNondeterminism
		return false, nil
	case errors.Is(err, context.Canceled):
		fmt.Fprintf(c.Err, "%s: %s\n", u.Name, w.kept())
		c.Code = ExitUndecided
		return false, nil
	case errors.As(err, &disk) && w.last.Known > 0:
		return false, fmt.Errorf("%w\nlightcone: %s", err, w.kept())
	}
	return err == nil, err
}

// interrupted prints the state of the sweep at once, since a run in flight may never end.
func (w *working) interrupted(finished, running []batch.Job) {
	fmt.Fprintf(w.out, "%s: interrupted; waiting for the runs in flight (interrupt again to stop at once)\n", w.Name)
	if w.Sweep != nil {
		printInterrupted(w.out, w.Sweep, finished, running)
	}
}

// kept says how much of an unfinished batch is saved, and how to resume it.
func (w *working) kept() string {
	return fmt.Sprintf("%d of %d %ss are done and saved in %s: %s", w.last.Done, w.last.Known, w.Unit, w.Dir, w.HowToResume)
}

// progress is called after each run.
func (w *working) progress(p batch.Progress) {
	if w.last.Known == 0 && p.Unreadable > 0 {
		fmt.Fprintf(w.out, "%s: %d lines of the journal cannot be read (after a disk failure or power loss), so their runs are repeated\n", w.Name, p.Unreadable)
	}
	w.last = p
	w.bar.show(p)
	if w.bar == nil && w.Watch == nil { // each of those gives its own estimate
		w.warnIfLong(p, time.Since(w.began))
	}
}

// warnIfLong says once that the batch needs many minutes.
func (w *working) warnIfLong(p batch.Progress, spent time.Duration) {
	made := p.Done - p.Resumed
	if w.hasWarned || made <= 0 || spent < longAfter {
		return
	}
	remaining := p.Known - p.Done
	left := SaturatedDuration(spent.Seconds() * float64(remaining) / float64(made))
	if left < longLeft {
		return
	}
	w.hasWarned = true
	fmt.Fprintf(w.out, "%s: at this pace the remaining %ss need about %s\n", w.Name, w.Unit, RoughDuration(left))
}

// bar is the progress bar of a batch.
type bar struct {
	all   *mpb.Progress
	bar   *mpb.Bar
	began time.Time
	shown time.Time
	now   atomic.Pointer[batch.Progress]
}

// barEvery is the interval at which the bar is redrawn.
const barEvery = 150 * time.Millisecond

func newBar(w io.Writer, name string) *bar {
	b := &bar{began: time.Now()}
	b.now.Store(&batch.Progress{})
	b.all = mpb.New(mpb.WithOutput(w), mpb.WithAutoRefresh(), mpb.WithRefreshRate(barEvery))
	b.bar = b.all.New(0, mpb.BarStyle().Lbound("[").Filler("=").Tip(">").Padding(" ").Rbound("]"), mpb.BarRemoveOnComplete(),
		mpb.PrependDecorators(decor.Any(func(decor.Statistics) string { return name + "  " + counts(*b.now.Load()) + " " })),
		mpb.AppendDecorators(decor.Any(func(decor.Statistics) string { return " " + pace(*b.now.Load(), time.Since(b.began)) })))
	return b
}

// show updates the bar, at most once every barEvery.
func (b *bar) show(p batch.Progress) {
	if b == nil {
		return
	}
	b.now.Store(&p)
	if now := time.Now(); now.Sub(b.shown) >= barEvery {
		b.shown = now
		b.bar.SetTotal(int64(p.Known), false)
		b.bar.SetCurrent(int64(p.Done))
	}
}

// end erases the bar.
func (b *bar) end() {
	if b == nil {
		return
	}
	b.bar.Abort(true)
	b.all.Wait()
}

// counts formats the progress as done/total, once the total is known.
func counts(p batch.Progress) string {
	if p.Known == 0 {
		return "reading"
	}
	return fmt.Sprintf("%d/%d", p.Done, p.Known)
}

// ShowsProgress reports whether standard error is a terminal that can show progress.
func (c *Env) ShowsProgress() bool { return IsTerminal(c.Err) && os.Getenv("TERM") != "dumb" }

// Busy shows a status line on a terminal until done is called.
func (c *Env) Busy(text string) (done func()) {
	if !c.ShowsProgress() {
		return func() {}
	}
	fmt.Fprint(c.Err, text)
	return func() { fmt.Fprint(c.Err, "\r\x1b[K") }
}

// pace formats the rate of runs since the start, the estimated time left, and the number of failures.
func pace(p batch.Progress, since time.Duration) string {
	text := ""
	if made := p.Done - p.Resumed; made > 0 && since > 0 {
		rate := float64(made) / since.Seconds()
		text = perSecond(rate)
		if left := p.Known - p.Done; left > 0 {
			text += "  " + RoughDuration(SaturatedDuration(float64(left)/rate)) + " left"
		}
	}
	if p.Failed > 0 {
		text += fmt.Sprintf("  %d failed", p.Failed)
	}
	return text
}

// perSecond formats a rate with three significant digits.
func perSecond(rate float64) string {
	if rate >= 100 {
		return strconv.FormatFloat(rate, 'f', 0, 64) + "/s"
	}
	return strconv.FormatFloat(rate, 'g', 3, 64) + "/s"
}

// RunBatch runs a task with a journal next to dir, so that the same command resumes it after an interrupt. If the task
// completes, RunBatch saves and prints its result, as Finish does.
func (c *Env) RunBatch(name, dir string, workers int, t batch.Task, resultOf func(batch.Records) (Result, error)) error {
	journal := dir + ".partial-" + t.Key[:8]
	job := BatchJob{Name: name, Dir: journal, HowToResume: "run the same command to resume", Unit: "run"}
	var records batch.Records
	isComplete, err := c.Work(job, workers, nil, func(ctx context.Context, o batch.Options) (err error) {
		records, err = batch.Run(ctx, journal, t, o)
		return err
	})
	if !isComplete {
		return err
	}
	r, err := resultOf(records)
	if err != nil {
		return err
	}
	files, err := c.SaveResults(dir, r.Data)
	if err != nil {
		return err
	}
	// Printing ends the process if the reader of a pipe has gone away, so the journal goes first.
	if err := batch.Remove(journal); err != nil {
		return err
	}
	return c.present(dir, files, r)
}
