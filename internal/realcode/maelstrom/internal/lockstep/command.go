package lockstep

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"lightcone/internal/host/build"
)

// command is a Program whose processes speak the lockstep protocol, usually through a shim.
type command struct {
	runtime   Runtime
	argv, env []string
	code      build.Code // if runtime is Go
}

func (c command) Runtime() Runtime { return c.runtime }

func (c command) Start(o Options) (Node, error) {
	env := append(slices.Clip(c.env), "LIGHTCONE_LOCKSTEP=1", fmt.Sprint("LIGHTCONE_NODE_SEED=", o.Seed))
	if o.AsKernel2 {
		env = append(env, "LIGHTCONE_KERNEL=2")
	}
	child, err := startChild(c.argv, env, o.Dir)
	if err != nil {
		return nil, err
	}
	pipes := watch(child, cmp.Or(o.Timeout, StepTimeout))
	return &stepped{child: child, pipes: pipes, reader: bufio.NewReaderSize(pipes, 64<<10)}, nil
}

// idleMark starts the line that ends a step. JSON cannot contain its first byte, the ASCII record separator.
const idleMark = "\x1eidle "

// stepped is the host's end of the lockstep protocol.
type stepped struct {
	*child
	reader  *bufio.Reader
	pipes   *watchedPipes
	request []byte
	partial []byte // the start of a line that the node has not finished
}

func (s *stepped) Step(in Input) (out Output, err error) {
	s.pipes.beginStep()
	s.request = fmt.Appendf(s.request[:0], "step %d %d %d\n", in.Now, in.Wall, len(in.Lines))
	for _, line := range in.Lines {
		s.request = append(append(s.request, line...), '\n')
	}
	_, _ = s.pipes.Write(s.request) // if the node has exited or is stuck, reading its output tells which
	lookLater(s.out)
	for {
		line, err := readLine(s.reader, s.partial)
		switch {
		case s.pipes.overuse != nil:
			return out, s.pipes.failure(stuck)
		case errors.Is(err, errTooLong):
			return out, lineTooLong(line)
		case err != nil:
			return out, s.exited()
		}
		if partial, next, idle := bytes.Cut(line, []byte(idleMark)); idle {
			if ns, err := strconv.ParseInt(string(next), 10, 64); err == nil {
				s.partial, out.Next = partial, max(time.Duration(ns), NoTimer)
				return out, nil
			}
		}
		if s.partial, out.Lines = nil, append(out.Lines, line); len(out.Lines) > MaxLines {
			return Output{}, tooManyLines(line)
		}
	}
}

func (s *stepped) Unfinished() []byte { return s.partial }

var errTooLong = errors.New("line too long")

// readLine appends the next line to start, without its newline.
func readLine(r *bufio.Reader, start []byte) ([]byte, error) {
	for line := start; ; {
		part, err := r.ReadSlice('\n')
		switch line = append(line, part...); {
		case len(line) > MaxLineBytes:
			return line, errTooLong
		case err != bufio.ErrBufferFull:
			return bytes.TrimSuffix(line, []byte("\n")), err
		}
	}
}
