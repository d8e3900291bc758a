package kernel

import (
	"bytes"
	"fmt"
	"os"
	"runtime"

	"lightcone/sim"
)

// This file lets a child process run again without its parent, from a recording of its requests. A debugger can then start
// and restart it like any other program, and no watchdog minds a long stop.

// RecordingVariable, in the real environment of a child process, names the file of a [Recording] to play back.
const RecordingVariable = "LIGHTCONE_RECORDING"

// Recording holds the requests to one child process. Each event is followed by the summary of its reply.
type Recording struct {
	Command *Command
	Data    bytes.Buffer
	wire    *wire
}

// Record records the child processes of a node. The breakpoint of StopAt then goes into the recording instead of ending
// the run.
func (m *Machine) Record(id sim.NodeID) { m.recorded = m.nodes[id] }

// BreakRecording returns the recording of the recorded node's current process, or nil if it has none. The recording grows
// until the process ends. Its playback enters the debugger at the breakpoint of StopAt or, without one, at this moment.
func (m *Machine) BreakRecording() *Recording {
	c := m.recorded.runningChild()
	if c == nil || c.recording == nil {
		return nil
	}
	if m.breakpoint == (Breakpoint{}) {
		c.recording.wire.sendRequest(&request{event: event{Task: enterDebugger}})
	}
	return c.recording
}

// record adds an event to the child's recording, if its node is being recorded. Writes to a buffer cannot fail.
func (c *child) record(r *reply) {
	if c.p.m.recorded != c.p.node {
		return
	}
	if c.recording == nil {
		c.recording = &Recording{Command: c.command}
		c.recording.wire = newWire(&c.recording.Data)
	}
	q := c.next
	q.CPU = anyCPU
	c.setBreakpoint(&q)
	w := c.recording.wire
	w.sendRequest(&q)
	putValue(w, &r.summary)
	w.flush()
}

// anyCPU leaves a child on the processors that it starts with.
const anyCPU = -1

// playback is the state of a child that plays a recording back.
type playback struct {
	terminal *os.File // the real standard error; a goroutine of the node may hold the lock of os.Stderr
	shown    int      // bytes of the current event's output
}

// PlayBack is like [ServeParent], but takes the requests from the file of a [Recording]. It needs a debugger.
func PlayBack(file string, cfg Child) {
	terminal := os.NewFile(2, "stderr")
	exit := func(status int, message any) {
		fmt.Fprintln(terminal, "lightcone:", message)
		os.Exit(status)
	}
	data, err := os.ReadFile(file)
	if err != nil {
		exit(2, err)
	}
	Patched.BecomeChild()
	link := newWire(bytes.NewBuffer(data))
	up := &parent{streams: streamTable{}, cpu: anyCPU, playback: &playback{terminal: terminal}}
	for {
		up.request = request{}
		up.reply = reply{}
		up.playback.shown = 0
		if link.receiveRequest(&up.request) != nil {
			exit(0, "the process has reached its end in the recorded run")
		}
		if up.request.Task == enterDebugger {
			up.enterDebugger()
			continue
		}
		if up.request.Start != nil {
			up.start(cfg)
		}
		up.step(nil)
		up.showLog()
		var recorded summary
		getValue(link, &recorded)
		if up.reply.summary != recorded {
			exit(3, fmt.Sprintf("at %v, the process behaves differently than in the recorded run", up.request.Now))
		}
	}
}

func (up *parent) showLog() {
	up.playback.terminal.Write(up.reply.Log[up.playback.shown:])
	up.playback.shown = len(up.reply.Log)
}

func (up *parent) enterDebugger() {
	up.showLog()
	runtime.Breakpoint()
}
