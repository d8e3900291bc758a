// Package launch starts the real processes that run the code under test, and says why one has died.
//
// [Spawn] creates every such process. [Start] prepares one for the simulated kernel, and package group for the real one.
// The simulated kernel talks to a node's process event by event, and [Run] waits for a process that simulates a whole run.
// The package is compiled into patched binaries, so it does not import os/exec.
package launch

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"lightcone/internal/host"
)

// Command describes a real process.
type Command struct {
	Argv []string // see [Argv]
	Env  []string // the last value of a variable wins
	Dir  string   // empty means the current directory
}

// Argv returns the words that start a binary. LIGHTCONE_EXEC names an emulator, like the -exec flag of go test.
func Argv(binary string, args ...string) []string {
	emulator := strings.Fields(os.Getenv("LIGHTCONE_EXEC"))
	if len(emulator) > 0 {
		emulator[0] = lookPath(emulator[0])
	}
	return slices.Concat(emulator, []string{binary}, args)
}

// lookPath finds a program on the PATH. If it is not there, starting it reports the error.
func lookPath(name string) string {
	if filepath.Base(name) != name {
		return name
	}
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		path := filepath.Join(dir, name)
		if info, err := os.Stat(path); err == nil && !info.IsDir() && filepath.IsAbs(path) {
			return path
		}
	}
	return name
}

// defaults has the settings of the runtime. One goroutine runs at a time, so more processors would not help.
var defaults = []string{"GOMAXPROCS=1", "GOGC=400"}

// environment returns each variable once, since Go would use the first of several values.
func (c Command) environment() []string {
	var unique []string
	seen := map[string]bool{}
	for _, variable := range slices.Backward(c.Env) {
		name, _, _ := strings.Cut(variable, "=")
		if !seen[name] {
			seen[name] = true
			unique = append(unique, variable)
		}
	}
	slices.Reverse(unique)
	return unique
}

// Spawn creates a process that has files as its descriptors from 0 on.
func Spawn(c Command, files []*os.File, attributes *syscall.SysProcAttr) (*os.Process, error) {
	return os.StartProcess(c.Argv[0], c.Argv, &os.ProcAttr{Dir: c.Dir, Env: c.environment(), Files: files, Sys: attributes})
}

// Process is a real process. It needs no goroutine, so the host of a simulation can own it.
type Process struct {
	*os.Process
	output *os.File // its standard output and error
}

// Start starts a process that reads input from its standard input, and has files as its descriptors from 3 on. It closes
// those files here. The process is killed when the calling thread ends. The caller must call Wait.
func Start(c Command, input []byte, files ...*os.File) (*Process, error) {
	for _, f := range files {
		defer f.Close()
	}
	stdin, err := MemoryFile("input")
	if err != nil {
		return nil, err
	}
	defer stdin.Close()
	if _, err := stdin.WriteAt(input, 0); err != nil {
		return nil, err
	}
	output, err := MemoryFile("output")
	if err != nil {
		return nil, err
	}
	c.Env = slices.Concat(defaults, c.Env)
	standard := []*os.File{stdin, output, output}
	process, err := Spawn(c, append(standard, files...), Attributes())
	if err != nil {
		output.Close()
		return nil, err
	}
	return &Process{Process: process, output: output}, nil
}

// Exit describes a process that has ended.
type Exit struct {
	State  *os.ProcessState // nil if the process could not be waited for
	Output string           // its real standard output and error
}

// maxOutput is the number of bytes of a process's real output that are read.
const maxOutput = 256 << 20

// Wait waits until the process has ended.
func (p *Process) Wait() Exit {
	defer p.output.Close()
	state, _ := p.Process.Wait()
	output, _ := io.ReadAll(io.NewSectionReader(p.output, 0, maxOutput))
	return Exit{State: state, Output: string(output)}
}

var (
	raceReport = host.LazyRegexp(`(?s)WARNING: DATA RACE\n(.*?)\n(\nGoroutine \d+ \(|==================)`)
	fatalError = host.LazyRegexp(`(?m)^(?:panic: (.*)|(?:fatal error:|unexpected fault address) .*)`)
)

// RaceMessage is the error that package testing adds, once, to a test with a data race.
const RaceMessage = "race detected during execution of test"

// Race returns the first report of the race detector in a process's output, or "".
func Race(output string) string {
	if m := raceReport().FindStringSubmatch(output); m != nil {
		return m[1]
	}
	return ""
}

// Failure says why a process has ended without reporting a result.
func (e Exit) Failure() *host.Failure {
	if Race(e.Output) != "" {
		return host.DataRace.Failure(string(host.DataRace), "")
	}
	if m := fatalError().FindStringSubmatch(e.Output); m != nil {
		text := cmp.Or(m[1], m[0])
		if strings.HasSuffix(text, "runtime: out of memory") || text == "fatal error: newosproc" {
			return host.Lost.Failure("the machine is out of memory or threads", text)
		}
		return host.Panic.Failure(text, "")
	}
	const symptom = "the process ended without a result"
	if e.signaled() {
		return host.Lost.Failure(symptom, fmt.Sprintf("%v; the machine may be out of memory", e.State))
	}
	const shown = 2000
	return host.Invalid.Failure(symptom, fmt.Sprintf("%v\n%s", e.State, e.Output[max(len(e.Output)-shown, 0):]))
}

func (e Exit) signaled() bool { return e.State.ExitCode() < 0 }
