package gotest

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/host/guest"
)

// This file draws the two accesses of a data race. They are not switch points, so a trace does not have them.

// access is one side of a data race.
type access struct {
	kind      string // such as "write" or "atomic read"
	goroutine string // as the race detector names it
	frame     guest.Frame
}

var (
	raceAccess = regexp.MustCompile(`(?m)^(?:Previous )?([\w ]+) at 0x\w+ by ([\w ]+):\n((?: .*\n?)*)`)
	raceFrame  = regexp.MustCompile(`(?m)^ +(\S+)\(\)\n +(.+):(\d+)`)
)

// accessesOf returns the two accesses in a report of the race detector, the earlier one first. It returns nil if the
// report lacks the program's line for either. goroot is that of the toolchain that built the test.
func accessesOf(report, module, goroot string) []access {
	var all []access
	for _, m := range raceAccess.FindAllStringSubmatch(report, -1) {
		own := guest.OwnFrames(raceFrames(m[3], goroot), module)
		if len(own) > 0 {
			all = append(all, access{kind: strings.ToLower(m[1]), goroutine: m[2], frame: own[0]})
		}
	}
	if len(all) != 2 {
		return nil
	}
	slices.Reverse(all)
	return all
}

func raceFrames(stack, goroot string) (all []guest.Frame) {
	for _, m := range raceFrame.FindAllStringSubmatch(stack, -1) {
		line, _ := strconv.Atoi(m[3]) // it has only digits
		standard := strings.HasPrefix(m[2], goroot+"/src/")
		all = append(all, guest.Frame{Function: m[1], File: m[2], Line: line, Standard: standard})
	}
	return all
}

// drawRace draws the accesses from top on, each in a lane of its own, and returns where they end.
func (d *diagram) drawRace(top int) (bottom int) {
	const caption = "No lock, channel or other synchronization orders these two accesses to one variable:"
	d.text(margin, top+lineHeight, "", caption, len(caption))
	heading := top + 3*lineHeight
	first := heading + lineHeight + 8
	bottom = first + len(d.race)*rowHeight + lineHeight
	for lane, a := range d.race {
		x := laneX(lane)
		d.text(x-4, heading, "title", a.goroutine, laneChars)
		d.text(x-4, heading+lineHeight-3, "quiet", "in "+guest.ShortName(a.frame.Function), laneChars)
		d.line(x, first, x, bottom, "lane")
		step := row{
			lane:   lane,
			title:  fmt.Sprintf("%s at %s", a.kind, place(a.frame)),
			source: d.source(a.frame),
			class:  "racing",
		}
		d.drawRow(step, first+lineHeight/2+lane*rowHeight)
	}
	return bottom
}
