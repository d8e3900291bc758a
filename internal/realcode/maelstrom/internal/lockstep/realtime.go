package lockstep

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lightcone/internal/host"
)

// Pace holds a simulation back to real time. Its zero value starts at the first call of Wait.
type Pace struct{ start time.Time }

// longestLag is how far a simulation may fall behind real time and still catch up. Catching up after a longer stall of
// the machine would let requests time out before the nodes have had any real time for them.
const longestLag = 100 * time.Millisecond

// Wait returns once the given time has passed since the start, not counting stalls.
func (p *Pace) Wait(elapsed time.Duration) {
	if p.start.IsZero() || time.Since(p.start)-elapsed > longestLag {
		p.start = time.Now().Add(-elapsed)
	}
	time.Sleep(elapsed - time.Since(p.start))
}

// AwaitOutput waits until a step of one of the nodes would return output or a failure, or until limit has passed.
// It returns how long it waited, which the simulation does not make up for. Only nodes in real time count.
func (p *Pace) AwaitOutput(nodes []Node, limit time.Duration) time.Duration {
	began := time.Now()
	for !slices.ContainsFunc(nodes, hasOutput) && time.Since(began) < limit {
		time.Sleep(poll)
	}
	waited := time.Since(began)
	p.start = p.start.Add(waited)
	return waited
}

func hasOutput(node Node) bool {
	n, ok := node.(*running)
	return ok && (len(n.lines) > 0 || n.ended.Load())
}

// Suspender is a Node that runs by itself, and must be told when the simulation pauses it.
type Suspender interface{ Suspend(paused bool) }

// poll is how often a node in real time is asked for its output.
const poll = time.Millisecond

// realTime is a Program whose processes know nothing of the simulation. Its caller keeps a [Pace].
type realTime struct{ argv []string }

func (realTime) Runtime() Runtime { return RealTime }

func (r realTime) Start(o Options) (Node, error) {
	child, err := startChild(r.argv, nil, o.Dir)
	if err != nil {
		return nil, err
	}
	pipes := watch(child, cmp.Or(o.Timeout, StepTimeout))
	n := &running{child: child, pipes: pipes, lines: make(chan []byte, MaxLines+1), done: make(chan struct{})}
	go n.read()
	return n, nil
}

type running struct {
	*child
	pipes   *watchedPipes // only for input, since the node may be silent for any time
	lines   chan []byte   // closed at the end of the output
	ended   atomic.Bool   // lines is closed
	failure *host.Failure // valid once lines is closed; nil if the process closed its output
	done    chan struct{} // closed by Close
	last    lastLine
}

// lastLine is a writer that keeps the start of the line that has not ended yet.
type lastLine struct {
	mu    sync.Mutex
	start []byte
}

func (l *lastLine) Write(p []byte) (int, error) {
	const limit = 1024
	l.mu.Lock()
	defer l.mu.Unlock()
	rest := p
	if i := bytes.LastIndexByte(p, '\n'); i >= 0 {
		l.start = nil
		rest = p[i+1:]
	}
	l.start = append(l.start, rest[:min(len(rest), limit-len(l.start))]...)
	return len(p), nil
}

func (n *running) Unfinished() []byte {
	n.last.mu.Lock()
	defer n.last.mu.Unlock()
	return bytes.Clone(n.last.start)
}

func (n *running) read() {
	defer n.ended.Store(true)
	defer close(n.lines)
	for reader := bufio.NewReaderSize(io.TeeReader(n.out, &n.last), 64<<10); ; {
		line, err := readLine(reader, nil)
		if errors.Is(err, errTooLong) {
			n.failure = lineTooLong(line)
		}
		if err != nil {
			return
		}
		select {
		case n.lines <- line:
		case <-n.done:
			return
		}
	}
}

func (n *running) Step(in Input) (out Output, err error) {
	for _, line := range in.Lines {
		n.pipes.beginStep()
		_, _ = n.pipes.Write(append(slices.Clip(line), '\n')) // if the node has exited, its output ends
		if n.pipes.overuse != nil {
			return out, n.pipes.failure(notReading)
		}
	}
	for out.Next = poll; ; {
		select {
		case line, ok := <-n.lines:
			if !ok && n.failure != nil {
				return out, n.failure
			} else if !ok {
				return out, n.exited()
			}
			if out.Lines = append(out.Lines, line); len(out.Lines) > MaxLines {
				return Output{}, tooManyLines(line)
			}
		default:
			return out, nil
		}
	}
}

func (n *running) Suspend(paused bool) { n.group.Suspend(paused) }

func (n *running) Close() []byte {
	if !n.closed {
		close(n.done)
	}
	return n.child.Close()
}
