package gotest

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/search"
	"lightcone/internal/text/prose"
)

// This file puts schedules and stacks into words.

func place(f guest.Frame) string { return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line) }

func programFrames(all []guest.Frame) []guest.Frame {
	return slices.DeleteFunc(slices.Clone(all), func(f guest.Frame) bool { return f.Standard })
}

// stack returns the innermost frames of the program, one on each line.
func stack(all []guest.Frame, module string, most int, margin string) string {
	frames := guest.OwnFrames(all, module)
	if len(frames) == 0 {
		frames = slices.DeleteFunc(slices.Clone(all), func(f guest.Frame) bool { return strings.HasPrefix(f.Function, "runtime.") })
	}
	var b strings.Builder
	for _, f := range frames[:min(len(frames), most)] {
		fmt.Fprintf(&b, "%s%s in %s\n", margin, place(f), guest.ShortName(f.Function))
	}
	return b.String()
}

// origin says which function a goroutine runs, and who started it.
func origin(g guest.Goroutine) string {
	name := guest.ShortName(g.Entry.Function)
	switch {
	case g.IsMain():
		return "the main goroutine"
	case g.Created.File != "":
		return cmp.Or(name, "a goroutine") + ", started at " + place(g.Created)
	case !g.Entry.Standard && g.Entry.File != "":
		return name + ", in " + path.Base(g.Entry.File)
	}
	return name
}

// cast gives the goroutines of an explanation letters, in the order in which they are mentioned.
type cast struct{ tasks []uint64 }

func (c *cast) letter(task uint64) string {
	if !slices.Contains(c.tasks, task) {
		c.tasks = append(c.tasks, task)
	}
	return string(rune('A' + slices.Index(c.tasks, task)))
}

// operation returns a site as "store.go:41 (Mutex.Lock)".
func operation(s guest.Site) string {
	if s.Operation == "" {
		return place(s.Frame)
	}
	return fmt.Sprintf("%s (%s)", place(s.Frame), s.Operation)
}

// where says at which point of its code a goroutine was held.
func (x *explanation) where(h hold) string {
	e := x.trace.Events[h.start]
	site := x.trace.Sites[e.Site]
	switch {
	case e.At.Point == 0 && e.At.Stops == 0:
		return "before it started"
	case e.Site == 0:
		return "in the standard library"
	case e.At.Stops > 0:
		return "on waking at " + operation(site)
	case site.Woke:
		return "just after a system call at " + operation(site)
	case site.After:
		return "after " + operation(site)
	}
	return "at " + operation(site)
}

// whereAlone is like where, for a sentence that does not introduce the goroutine.
func (x *explanation) whereAlone(h hold) string {
	e := x.trace.Events[h.start]
	g := x.trace.Goroutines[e.At.Task]
	switch {
	case e.At.Point == 0 && e.At.Stops == 0:
		return "before the start of " + origin(g)
	case e.Site == 0:
		return "in " + origin(g)
	}
	return x.where(h)
}

// step says what a goroutine ran in an event.
func (x *explanation) step(i int) string {
	e := x.trace.Events[i]
	site := x.trace.Sites[e.Site]
	if e.At.Point > 0 && e.At.Stops == 0 && !site.After {
		return operation(site)
	}
	// The operation is over, so what matters is the plain code up to the next one.
	next, ok := nextOf(x.trace, i)
	if to := x.trace.Sites[next.Site]; ok && next.Site != 0 && to.Frame != site.Frame {
		return fmt.Sprintf("from %s to %s", place(site.Frame), place(to.Frame))
	}
	return "on from " + operation(site)
}

// sentence describes a hold.
func (x *explanation) sentence(h hold, c *cast) string {
	text := fmt.Sprintf("goroutine %s was delayed %s", c.letter(h.At.Task), x.where(h))
	if h.Delay > 0 {
		text = fmt.Sprintf("goroutine %s was delayed by %v %s", c.letter(h.At.Task), briefly(h.Delay), x.where(h))
	}
	if h.crucial >= 0 {
		text += fmt.Sprintf(", and %s ran %s first", c.letter(x.trace.Events[h.crucial].At.Task), x.step(h.crucial))
	}
	if x.after > maxHolds {
		text += fmt.Sprintf("; this is only the last of the %d switches", x.after)
	}
	return text
}

// The number of frames that a stack shows.
const (
	culpritFrames = 6
	otherFrames   = 3
)

// schedule describes the shrunk schedule.
func (x *explanation) schedule(c *cast) string {
	var b strings.Builder
	switch x.before {
	case 0:
		b.WriteString("Minimized: no switches\n")
	case 1:
		fmt.Fprintf(&b, "Minimized: 1 switch → %d, in %s\n", x.after, prose.Count(x.runs, "run"))
	default:
		fmt.Fprintf(&b, "Minimized: %d switches → %d, in %s\n", x.before, x.after, prose.Count(x.runs, "run"))
	}
	if x.varied {
		b.WriteString("  this run has other random choices than the seed, whose own schedule did not shrink\n")
	}
	if x.after == 0 {
		b.WriteString("  it fails if each goroutine runs until it blocks, in the order in which they become ready\n")
	}
	for _, h := range x.holds {
		at := x.trace.Events[h.start].Time
		fmt.Fprintf(&b, "  %v %s\n", search.Briefly(at), x.sentence(h, c))
	}
	for _, task := range c.tasks {
		fmt.Fprintf(&b, "  %s is %s\n", c.letter(task), origin(x.trace.Goroutines[task]))
		b.WriteString(x.stackOf(task))
	}
	if len(x.needs) > 0 {
		fmt.Fprintf(&b, "  the failure also depends on %s\n", prose.And(x.needs))
	}
	return b.String()
}

// stackOf returns the stack of a goroutine where the holds first mention it, unless that has only the line that they name.
func (x *explanation) stackOf(task uint64) string {
	for _, h := range x.holds {
		for _, i := range []int{h.start, h.crucial} {
			if i < 0 || x.trace.Events[i].At.Task != task {
				continue
			}
			site := x.trace.Sites[x.trace.Events[i].Site]
			frames := append([]guest.Frame{site.Frame}, site.Callers[:]...)
			if frames = slices.DeleteFunc(frames, func(f guest.Frame) bool { return f.File == "" }); len(frames) < 2 {
				return ""
			}
			return stack(frames, x.in.job.Module, len(frames), "      ")
		}
	}
	return ""
}

// maxStacks is the number of different stacks that a report shows.
const maxStacks = 6

// stacks describes the goroutines that explain how a process ended. Those with the same stack are counted.
func stacks(o *outcome, c *cast) string {
	if !o.ended {
		return ""
	}
	type group struct {
		first guest.Goroutine
		text  string
		count int
	}
	var groups []group
	for i, g := range o.in.Goroutines {
		if o.in.Ending.Kind == host.Leaked && g.Test != o.test || o.in.Ending.Kind == host.Panic && i > 0 {
			continue
		}
		most := otherFrames
		if i == 0 {
			most = culpritFrames
		}
		text := stack(g.Frames, o.in.job.Module, most, "    ")
		if at := slices.IndexFunc(groups, func(other group) bool { return other.text == text }); at >= 0 {
			groups[at].count++
		} else {
			groups = append(groups, group{g, text, 1})
		}
	}
	var b strings.Builder
	for _, g := range groups[:min(len(groups), maxStacks)] {
		name := "a goroutine"
		if slices.Contains(c.tasks, g.first.Task) {
			name = "goroutine " + c.letter(g.first.Task)
		}
		if g.count > 1 {
			name += " and " + prose.Count(g.count-1, "other")
		}
		state := "blocked in " + cmp.Or(g.first.State, "the kernel")
		switch o.in.Ending.Kind {
		case host.Panic:
			state = "panicked"
		case host.Exit:
			state = "exited"
		case host.TimedOut:
			state = "was running or waiting"
		}
		fmt.Fprintf(&b, "%s (%s) %s:\n%s", name, origin(g.first), state, g.text)
	}
	if len(groups) > maxStacks {
		fmt.Fprintf(&b, "and %s\n", prose.Count(len(groups)-maxStacks, "other stack"))
	}
	return b.String()
}
