package program

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/host/stack"
	"lightcone/internal/search"
)

// This file finds out where and why a program has given up, to tell apart failures with one message or exit status.

var (
	// helperPackage matches the packages that exit or panic on behalf of their callers.
	helperPackage = regexp.MustCompile(`(^|/)([a-z]{0,4}log(ger|ging|rus)?|zap|zapcore|zap/.*|assert|verify)(/v\d+)?$`)
	// helperFunction matches the functions that do so.
	helperFunction = regexp.MustCompile(`(?i)(^|\.)(fatal|panic|gopanic|die|must|assert)(f|ln|w)?$`)
	closure        = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+)+$`)
)

// decidingFrame returns the frame that has decided to exit or panic. If a deferred function has panicked again, that is the
// frame of the first panic.
func decidingFrame(g stack.Goroutine) (stack.Frame, bool) {
	frames := g.Frames
	for i, f := range g.Frames {
		if helperFunction.MatchString(f.Function) {
			frames = g.Frames[i+1:]
		}
	}
	i := slices.IndexFunc(frames, func(f stack.Frame) bool { return f.InProgram() && !helperPackage.MatchString(packageOf(f)) })
	if i < 0 {
		return stack.Frame{}, false
	}
	return frames[i], true
}

// functionName returns the name of a frame's function without its import path. Closures are numbered, so an edit would
// rename them.
func functionName(f stack.Frame) string {
	return closure.ReplaceAllString(path.Base(strings.TrimPrefix(f.Function, "created by ")), "")
}

// lastWords returns the start of the message that a process has logged as it exited. What follows a colon or a quote
// usually names a file or a peer.
func lastWords(line string) string {
	message := search.Mask(search.LogMessage([]byte(line)))
	const shortest = len("fatal error:") // such a prefix says nothing
	if len(message) <= shortest {
		return message
	}
	for _, end := range []string{": ", ` "`, " '", " /"} {
		if i := strings.Index(message[shortest:], end); i >= 0 {
			message = message[:shortest+i]
		}
	}
	return message
}
