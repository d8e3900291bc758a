package guest

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/schedule"
	"lightcone/sim"
)

// theNode is the only node of the machine.
const theNode sim.NodeID = 0

// hostName is the node's name.
const hostName = "lightcone"

// disk is about as fast as a solid-state drive.
var disk = sim.LatentDisk{Min: 50 * time.Microsecond, Max: 500 * time.Microsecond}

// maxOutput is the number of bytes after which the node's output is dropped, except for frames.
const maxOutput = 64 << 20

// nameFrame only says which test the next lines belong to.
const nameFrame = "=== NAME"

// driver is the state of the host, which runs the node, and observes it.
type driver struct {
	job     Job
	manual  bool
	machine *kernel.Machine

	// These are parts of the patched runtime.
	signal          func(sender uintptr, signal uint32) bool
	awaitsCollector func() (feature string)
	probe           Probe

	out     *bufio.Writer
	written int

	tests   []string          // by label; the first is ""
	runners map[uint64]string // by task: the test whose function it runs
	started bool              // testing.M.Run was called
	limit   sim.Time          // when the job's timeout expires
	outside []Contact
	tracer  *tracer // nil unless the job asks for a trace

	files map[string]File // see collectFiles

	finishing sync.Mutex // held for good by the host or the watchdog, whichever reports the result
}

// Prepare creates the host of this process from functions of the patched runtime, and returns the function that runs it.
func Prepare(signal func(sender uintptr, signal uint32) bool, awaitsCollector func() string, probe Probe) (serve func()) {
	if os.Getenv(kernel.ChildVariable) != "" {
		return func() {
			kernel.Patched.Start(0)
			if recording := os.Getenv(kernel.RecordingVariable); recording != "" {
				kernel.PlayBack(recording, kernel.Child{Signal: signal})
			} else {
				kernel.ServeParent(kernel.Child{Signal: signal})
			}
		}
	}
	current = newDriver()
	current.signal = signal
	current.awaitsCollector = awaitsCollector
	current.probe = probe
	current.startProbe()
	return current.serve
}

// newDriver reads the job. It runs before the simulation starts.
func newDriver() *driver {
	// The node's goroutines share os.Stdout, and may be preempted with its lock.
	d := &driver{out: bufio.NewWriterSize(os.NewFile(1, "stdout"), 32<<10), tests: []string{""}, runners: map[uint64]string{}}
	d.files = map[string]File{}
	name := os.Getenv(JobVariable)
	d.manual = name != "-"
	var text []byte
	var err error
	if d.manual {
		text, err = os.ReadFile(name)
	} else {
		text, err = io.ReadAll(os.NewFile(0, "stdin"))
	}
	if err == nil {
		err = json.Unmarshal(text, &d.job)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "this test was built by lightcone test, and cannot read the job that %s names: %v\n", JobVariable, err)
		syscall.Exit(2)
	}
	return d
}

// serve runs the simulation, and ends the process.
func (d *driver) serve() {
	kernel.Patched.Start(d.job.Seed)
	var err error
	if d.machine, err = kernel.New(d.config()); err != nil {
		panic(err) // the configuration does not depend on any input
	}
	if !d.manual {
		go d.watch()
	}
	r := d.run()
	s := d.scheduler()
	r.Started = d.started
	r.Outside = d.outside
	r.Collector = d.awaitsCollector()
	r.Digest = d.machine.Digest(&r.Ending)
	r.Work = s.Work()
	r.LongestDelay = s.LongestDelay()
	r.ShortReads = d.machine.ShortReads
	r.Slowed = d.machine.Slowed
	r.BusyLoop = d.machine.BusyLoop(theNode)
	r.Varied = d.probe.Varied()
	r.Concurrent = d.probe.Started() > len(d.tests)-1 // the first entry stands for no test
	r.Loops = d.loops()
	r.Decisions = s.Decisions()
	if d.tracer != nil {
		if r.Ending.Kind == host.Deadlock || r.Ending.Kind == host.PartialDeadlock {
			d.tracer.LockWaits = d.lockWaits()
		}
		r.Trace = d.tracer.trace()
	}
	d.collectFiles()
	r.Files = d.files
	d.out.Flush()
	d.finish(r)
}

func (d *driver) scheduler() *schedule.Scheduler { return d.machine.Scheduler(theNode) }

func (d *driver) config() kernel.Config {
	j := &d.job
	speedup := time.Duration(max(j.Speedup, 1))
	direction := &kernel.Direction{
		Strategy: j.Strategy,
		Record:   j.Record,
		WakeTime: j.WakeTime / speedup,
		BusyTime: j.BusyTime / speedup,
		Streams:  j.Streams,
	}
	if j.Script != nil {
		direction.Script = *j.Script
	}
	if j.Trace != "" {
		d.tracer = newTracer(j.Module, direction.Script)
		direction.Observe = d.tracer.observe
		kernel.Patched.WatchLocks()
	}
	return kernel.Config{
		World:        sim.Config{Seed: j.Seed, Disk: sim.LatentDisk{Min: disk.Min / speedup, Max: disk.Max / speedup}},
		Programs:     []kernel.Program{{Name: hostName, Dir: j.Dir, Shared: j.Shared, Environment: environment()}},
		Direction:    direction,
		Log:          d.write,
		Outside:      d.reachesOutside,
		Signal:       d.signal,
		WallOffset:   time.Unix(0, j.Calendar.Start).Sub(epoch),
		Workstation:  true,
		Unprivileged: os.Geteuid() != 0, // as under go test
	}
}

// epoch is the simulator's wall clock without an offset.
var epoch = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// environment returns the variables of the process, without those that describe the real one.
func environment() []string {
	hidden := []string{JobVariable, "TMPDIR", "GOTMPDIR", "GOMAXPROCS", "GOGC", "GORACE"}
	return slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(hidden, name)
	})
}

// write passes on what the node has written to its standard output or error. A frame is flushed at once, so that a fatal
// error or a report of the race detector appears within the right test.
func (d *driver) write(_ sim.NodeID, _ sim.Time, text []byte) {
	frame, isFrame := bytes.CutPrefix(text, []byte(Marker))
	if isFrame && d.tracer != nil && string(frame) == FailFrame+d.job.Trace+"\n" {
		d.tracer.failed = true
	}
	if isFrame && bytes.HasPrefix(frame, []byte(FailFrame)) {
		d.machine.AddToDigest(string(frame))
		d.collectFiles() // before the test's cleanup removes them
	}
	before := d.written
	d.written += len(text)
	switch {
	case d.manual && isFrame && (bytes.HasPrefix(frame, []byte(FailFrame)) || bytes.HasPrefix(frame, []byte(nameFrame))):
	case d.manual:
		d.out.Write(frame)
	case isFrame || d.written <= maxOutput:
		d.out.Write(text)
	case before <= maxOutput:
		fmt.Fprintf(d.out, "\nlightcone: the output is cut off after %d MiB\n", maxOutput>>20)
	}
	if d.manual || isFrame && !bytes.HasPrefix(frame, []byte(nameFrame)) {
		d.out.Flush()
	}
}

func (d *driver) begin(name string, c kernel.Caller) {
	c.BeginTest(len(d.tests))
	d.tests = append(d.tests, name)
	d.runners[c.Task()] = name
	if d.job.Ordered && !strings.Contains(name, "/") { // each test has as much time as it has alone
		d.limit = max(d.limit, c.Now()+sim.Time(d.job.Timeout))
	}
}

// testOf returns the test that a goroutine belongs to, or "".
func (d *driver) testOf(g uintptr) string {
	_, _, label, _ := kernel.Patched.Task(g)
	return d.tests[label]
}

// maxContacts is the number of different contacts that a result lists.
const maxContacts = 1000

func (d *driver) reachesOutside(name string, g uintptr) {
	c := Contact{d.testOf(g), strings.TrimSuffix(name, ".")}
	if len(d.outside) < maxContacts && !slices.Contains(d.outside, c) {
		d.outside = append(d.outside, c)
	}
}

// finish reports the result, and exits.
func (d *driver) finish(r Result) {
	d.finishing.Lock()
	if !d.manual {
		json.NewEncoder(os.NewFile(3, "result")).Encode(r)
	} else if r.Ending.Kind != host.Exit {
		fmt.Fprintln(d.out, r.Ending.Kind, r.Ending.Error())
		d.out.Flush()
		r.Code = 1
	}
	syscall.Exit(r.Code)
}
