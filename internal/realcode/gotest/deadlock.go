package gotest

import (
	"fmt"
	"slices"

	"lightcone/internal/host/guest"
	"lightcone/internal/text/prose"
)

// This file shows who holds and who awaits each lock in a deadlock.

// The layout of a cycle, in pixels and in characters. Two lanes fit on a phone.
const (
	cycleLaneWidth = 178
	cycleLaneChars = 21
	cycleRowHeight = 58
)

// lockColors tell locks apart. Their numbers are always written too.
var lockColors = [...]string{"#cfe5ff", "#ffe2a8", "#c9efd6", "#f8d3e8"}

// cycleMember is a goroutine that waits for a lock, and holds the one that the member before it waits for.
type cycleMember struct {
	guest.LockWait
	held   uintptr
	holder guest.LockHolder
}

// lockCycle returns goroutines that wait for each other's locks, or nil. It leaves out those that only queue behind them.
func lockCycle(waits []guest.LockWait) []cycleMember {
	byTask := map[uint64]guest.LockWait{}
	for _, w := range waits {
		byTask[w.Task] = w
	}
	visited := map[uint64]bool{}
	var follow func(path []cycleMember) []cycleMember
	follow = func(path []cycleMember) []cycleMember {
		last := path[len(path)-1]
		if visited[last.Task] {
			return nil
		}
		visited[last.Task] = true
		for _, h := range last.Holders {
			wait, blocked := byTask[h.Task]
			if !blocked {
				continue
			}
			next := cycleMember{LockWait: wait, held: last.Lock, holder: h}
			if i := slices.IndexFunc(path, func(m cycleMember) bool { return m.Task == h.Task }); i >= 0 {
				path[i] = next // the path may have entered the cycle through another of this member's locks
				return path[i:]
			}
			if cycle := follow(append(path, next)); cycle != nil {
				return cycle
			}
		}
		return nil
	}
	for _, w := range waits {
		if cycle := follow([]cycleMember{{LockWait: w}}); cycle != nil {
			return cycle
		}
	}
	return nil
}

// lockName numbers the locks, because one lock can be from.mu in one goroutine and to.mu in another.
func (d *diagram) lockName(lock uintptr) string {
	if !slices.Contains(d.locks, lock) {
		d.locks = append(d.locks, lock)
	}
	return fmt.Sprint("lock ", slices.Index(d.locks, lock)+1)
}

// holding says how a goroutine keeps others from a lock.
func (d *diagram) holding(h guest.LockHolder, lock uintptr) string {
	switch {
	case h.Queued:
		return "is next for " + d.lockName(lock)
	case h.Reads:
		return "holds " + d.lockName(lock) + " to read"
	}
	return "holds " + d.lockName(lock)
}

// takenAt returns the line at which a holder took its lock. The frame is empty if the trace does not have that step.
func (d *diagram) takenAt(h guest.LockHolder) guest.Frame {
	for _, e := range d.trace.Events {
		if h.Point > 0 && e.At.Task == h.Task && e.At.Point == h.Point {
			return d.trace.Sites[e.Site].Frame
		}
	}
	return guest.Frame{}
}

// waitSentence describes a wait that is in no cycle, as when the holder has forgotten to unlock.
func (d *diagram) waitSentence(w guest.LockWait) string {
	const maxHolders = 3
	var holders []string
	for _, h := range w.Holders {
		name := "another goroutine (" + origin(d.trace.Goroutines[h.Task]) + ")"
		if slices.Contains(d.lanes, h.Task) {
			name = d.cast.letter(h.Task)
		}
		text := name + " " + d.holding(h, w.Lock)
		if at := d.takenAt(h); at.File != "" {
			text += " since " + place(at)
		}
		holders = append(holders, text)
	}
	return fmt.Sprintf("%s waits for %s; %s", d.cast.letter(w.Task), d.lockName(w.Lock), prose.First(holders, maxHolders))
}

// drawCycle returns the SVG of a cycle. Only its members have lanes, because the delayed goroutine may be long gone.
func (d *diagram) drawCycle(test string, cycle []cycleMember) string {
	width := 2*margin + max(len(cycle), 2)*cycleLaneWidth
	chars := charsIn(width)
	y := d.paragraph(margin, "title", fmt.Sprintf("%s, seed %d", test, d.in.job.Seed), chars)
	for _, m := range cycle {
		d.lanes = append(d.lanes, m.Task)
		text := fmt.Sprintf("%s %s and waits for %s", d.cast.letter(m.Task), d.holding(m.holder, m.held), d.lockName(m.Lock))
		if m.holder.Queued {
			text = fmt.Sprintf("%s waits for %s, and is next in line for it", d.cast.letter(m.Task), d.lockName(m.Lock))
		}
		y = d.paragraph(y, "", text, chars)
	}
	heading := y + 2*lineHeight
	top := heading + lineHeight + 8
	y = top + 2*cycleRowHeight
	for lane, m := range cycle {
		x := margin + 4 + lane*cycleLaneWidth
		waitsAt := d.trace.Sites[m.Site].Frame
		d.text(x-4, heading, "title", "goroutine "+d.cast.letter(m.Task), cycleLaneChars)
		d.text(x-4, heading+lineHeight-3, "quiet", guest.ShortName(waitsAt.Function), cycleLaneChars)
		d.line(x, top, x, y, "lane")
		d.drawLockStep(x, top, m.held, d.holding(m.holder, m.held), d.takenAt(m.holder))
		d.drawLockStep(x, top+cycleRowHeight, m.Lock, "waits for "+d.lockName(m.Lock), waitsAt)
	}
	y += lineHeight / 2
	if others := d.outsideLocks(); len(others) > 0 {
		const maxOthers = 3
		y = d.paragraph(y, "quiet", "Waiting, but not for a lock: "+prose.First(others, maxOthers)+".", chars)
	}
	for _, h := range d.holds {
		text := "Earlier, " + d.sentence(h, d.cast) + "."
		if !slices.Contains(d.lanes, h.At.Task) {
			text += " " + d.cast.letter(h.At.Task) + " is not in the cycle."
		}
		y = d.paragraph(y, "quiet", text, chars)
	}
	return d.finish(test, y+lineHeight/2, width)
}

// outsideLocks describes the goroutines that wait for something other than a lock. One of them may be the cause of the
// hang: it may have been meant to unlock for another goroutine, or the test may not depend on the cycle at all.
func (d *diagram) outsideLocks() (others []string) {
	for _, g := range d.in.Goroutines {
		awaitsLock := slices.ContainsFunc(d.trace.LockWaits, func(w guest.LockWait) bool { return w.Task == g.Task })
		frames := programFrames(g.Frames)
		if !awaitsLock && !g.IsMain() && len(frames) > 0 {
			others = append(others, fmt.Sprintf("%s (%s)", place(frames[0]), g.State))
		}
	}
	return others
}

// drawLockStep draws a box in the color of a lock that has been named, next to the lane at x.
func (d *diagram) drawLockStep(x, y int, lock uintptr, title string, at guest.Frame) {
	color := lockColors[slices.Index(d.locks, lock)%len(lockColors)]
	const box = `<rect x="%d" y="%d" width="%d" height="%d" rx="4" fill="%s"/>`
	d.body.Put(box, x+8, y+3, cycleLaneWidth-16, cycleRowHeight-6, color)
	d.body.Put(`<circle cx="%d" cy="%d" r="4" class="dot"/>`, x, y+cycleRowHeight/2)
	d.text(x+13, y+18, "title", title, cycleLaneChars)
	if at.File == "" {
		return
	}
	where := []rune(place(at))
	if excess := len(where) - cycleLaneChars; excess > 0 { // the line number must stay
		where = where[excess:]
		where[0] = '…'
	}
	d.text(x+13, y+33, "", d.source(at), cycleLaneChars)
	d.text(x+13, y+48, "quiet", string(where), cycleLaneChars)
}
