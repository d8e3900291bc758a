// Package stack parses and abridges the goroutine stacks that Go's runtime prints.
package stack

import (
	"fmt"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
)

// Goroutine is one entry of a stack dump.
type Goroutine struct {
	ID     uint64
	State  string
	Bubble int        // the incarnation that it belongs to, or 0
	Node   sim.NodeID // for the caller to set
	Frames []Frame
}

// Frame is a function and a position in its file.
type Frame struct {
	Function, Position string
	Standard           bool // the function is in the standard library
}

var (
	goroutineHeader = regexp.MustCompile(`^goroutine (\d+) .*?\[([^,\]]*).*?(?:synctest bubble (\d+).*)?\]:$`)
	frameArguments  = regexp.MustCompile(`\([^()]*\)$| in goroutine \d+$`)
	frameAddresses  = regexp.MustCompile(` (\+0x|fp=).*`)
)

// Parse parses the output of runtime.Stack or of a fatal error. standard is the source folder of the standard library.
func Parse(dump, standard string) []Goroutine {
	var all []Goroutine
	for block := range strings.SplitSeq(dump, "\n\n") {
		lines := strings.Split(block, "\n")
		header := goroutineHeader.FindStringSubmatch(lines[0])
		if header == nil {
			continue
		}
		g := Goroutine{State: strings.TrimSuffix(header[2], " (durable)")}
		g.ID, _ = strconv.ParseUint(header[1], 10, 64)
		g.Bubble, _ = strconv.Atoi(header[3])
		for i := 2; i < len(lines); i++ {
			if position, ok := strings.CutPrefix(lines[i], "\t"); ok {
				g.Frames = append(g.Frames, Frame{
					Function: frameArguments.ReplaceAllString(lines[i-1], ""),
					Position: frameAddresses.ReplaceAllString(position, ""),
					Standard: strings.HasPrefix(position, standard),
				})
			}
		}
		all = append(all, g)
	}
	return all
}

// modulePath is the path of this module, which a fork may have changed.
var modulePath = path.Dir(reflect.TypeFor[sim.World]().PkgPath())

// InProgram reports whether a frame is neither the standard library's nor the simulator's, which explain little. It goes by
// the function's name, since the path of a file depends on how the binary was built.
func (f Frame) InProgram() bool {
	function := strings.TrimPrefix(f.Function, "created by ")
	inClustertest := strings.HasPrefix(function, modulePath+"/sim/clustertest.")
	inHost := strings.HasPrefix(function, modulePath+"/internal/host/")
	return !f.Standard && !inClustertest && !inHost
}

// CulpritFrames is the number of frames that a report shows of the goroutine at fault.
const CulpritFrames = 10

// Brief returns up to limit stack frames: the standard library function that the program called, then the program's
// own frames.
func (g Goroutine) Brief(limit int) []Frame {
	first := slices.IndexFunc(g.Frames, Frame.InProgram)
	if first < 0 {
		return g.Frames[:min(len(g.Frames), limit)]
	}
	var frames []Frame
	if first > 0 && g.Frames[first-1].Standard {
		frames = append(frames, g.Frames[first-1])
	}
	for _, f := range g.Frames[first:] {
		if f.InProgram() && len(frames) < limit {
			frames = append(frames, f)
		}
	}
	return frames
}

// Format returns two indented lines for each frame. Each line starts with a newline.
func Format(frames []Frame) string {
	var b strings.Builder
	for _, f := range frames {
		fmt.Fprintf(&b, "\n    %s\n        %s", f.Function, f.Position)
	}
	return b.String()
}

// Calls reports whether the name of a function on the goroutine's stack ends with one of the suffixes.
func (g Goroutine) Calls(suffixes ...string) bool {
	return slices.ContainsFunc(g.Frames, func(f Frame) bool {
		return slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(f.Function, suffix) })
	})
}

// WaitsForLock reports whether the goroutine waits for a sync.Mutex or a sync.RWMutex.
func (g Goroutine) WaitsForLock() bool { return strings.Contains(g.State, "Mutex.") }
