package program

import (
	"path"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/stack"
	"lightcone/sim"
)

// HandlerPanic follows "http" or "http2" in the line that net/http logs after it has recovered from a panic.
const HandlerPanic = ": panic serving "

// HandlerPanicked returns the failure for the text that follows [HandlerPanic].
func HandlerPanicked(node sim.NodeID, text []byte) *host.Failure {
	f := host.Panic.Failure("an HTTP handler panicked", "while serving "+string(text)).On(node, 0)
	_, f.Cause, _ = strings.Cut(string(text), ": ") // after the client's address
	return f
}

// MainGoroutine is the ID of the goroutine that runs a program's main function.
const MainGoroutine = 1

// firstGoroutine is the lowest ID that the patched runtime gives a goroutine that a node starts.
const firstGoroutine = 1_000_000

// Goroutines returns the goroutines of a node's child process, if it has one.
func Goroutines(m *kernel.Machine, node sim.NodeID) (own []stack.Goroutine) {
	for _, g := range stack.Parse(m.Stacks(node)) {
		if isMain := g.ID == MainGoroutine && !g.Calls("testing.(*M).Run"); isMain || g.ID >= firstGoroutine {
			g.Node = node
			own = append(own, g)
		}
	}
	return own
}

// Describe completes a failure that the kernel or the launcher has detected. goroutines are those of the process in which it
// happened.
func Describe(detected *host.Failure, goroutines []stack.Goroutine) *host.Failure {
	f := *detected
	var culprit stack.Goroutine
	for _, g := range goroutines {
		if g.ID == f.Goroutine || f.Goroutine == 0 && g.State == "running" { // a dying process cannot name the goroutine
			culprit = g
			f.Goroutine = g.ID
		}
	}
	f.Stack = stack.Format(culprit.Brief(stack.CulpritFrames))
	frame, found := decidingFrame(culprit)
	if found && (f.Kind == host.Exit || f.Kind == host.Panic) {
		f.Site = "in " + functionName(frame)
		f.Logged = culprit.Calls("Fatal", "Fatalf", "Fatalln", "Fatalw")
	}
	switch f.Kind {
	case host.Unsupported:
		f.Detail = calledBy(culprit)
	case host.Exit:
		if found { // a program exits with 1 for many reasons
			f.Symptom += " at " + path.Base(frame.Position)
		}
	case host.Panic:
		first, _, _ := strings.Cut(f.Symptom, "\n")
		masked := host.MaskNumbers(first)
		if masked != f.Symptom {
			f.Detail = f.Symptom
		}
		f.Symptom = "panic: " + masked
	}
	return &f
}

// calledBy names the package for which a goroutine has made a call, or returns "". The wrappers of system calls in
// golang.org/x/sys do not count.
func calledBy(g stack.Goroutine) string {
	for _, f := range g.Frames {
		if f.InProgram() && !strings.HasPrefix(f.Function, "golang.org/x/sys/") {
			return "called by package " + packageOf(f)
		}
	}
	return ""
}

func packageOf(f stack.Frame) string {
	function, _, _ := strings.Cut(f.Function, "[") // type arguments may have slashes
	dir, name := path.Split(function)
	name, _, _ = strings.Cut(name, ".")
	return dir + strings.ReplaceAll(name, "%2e", ".")
}
