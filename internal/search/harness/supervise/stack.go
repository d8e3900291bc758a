package supervise

import (
	"reflect"
	"runtime"
	"strings"

	"lightcone/sim"
)

// goroutineName returns how the caller's stack trace starts, such as "goroutine 7 ".
func goroutineName() string {
	start := make([]byte, 64)
	name, _, _ := strings.Cut(string(start[:runtime.Stack(start, false)]), "[")
	return name
}

// stackOf returns the stack trace of a goroutine, or "" if that has ended.
func stackOf(goroutine string) string {
	all := make([]byte, 8<<20)
	all = all[:runtime.Stack(all, true)]
	for stack := range strings.SplitSeq(string(all), "\n\n") {
		if strings.HasPrefix(stack, goroutine) {
			return stack
		}
	}
	return ""
}

// worldMethod starts the names of the engine's functions that call the test's code.
var worldMethod = reflect.TypeFor[sim.World]().PkgPath() + ".(*World)."

func isInWorld(stack string) bool { return strings.Contains(stack, "\n"+worldMethod) }

const maxFrames = 8

// ownFrames returns the innermost frames of a stack trace that are the test's own code, each on one line.
func ownFrames(stack string) []string {
	var frames []string
	lines := strings.Split(stack, "\n")
	for i := 1; i+1 < len(lines) && len(frames) < maxFrames; i++ {
		place, isFrame := strings.CutPrefix(lines[i+1], "\t")
		arguments := strings.LastIndex(lines[i], "(")
		if !isFrame || arguments < 0 {
			continue
		}
		function := lines[i][:arguments]
		if strings.HasPrefix(function, worldMethod) && frames != nil {
			break
		}
		if !isMachinery(function) {
			place, _, _ = strings.Cut(place, " +0x")
			frames = append(frames, function+" at "+place)
		}
	}
	return frames
}

func isMachinery(function string) bool {
	engine := reflect.TypeFor[sim.World]().PkgPath()
	own := reflect.TypeFor[task]().PkgPath()
	for _, prefix := range []string{"runtime.", "runtime/", "testing.", "github.com/stretchr/testify/", engine + ".", engine + "/simtest.", own + "."} {
		if strings.HasPrefix(function, prefix) {
			return true
		}
	}
	return function == "panic"
}
