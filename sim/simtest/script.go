package simtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lightcone/sim"
)

// Setup builds a script's configuration from its "nodes N ARG..." line. It should leave faults and observers to the
// script.
type Setup func(nodes int, args []string) (sim.Config, error)

// Scripts runs each .txt file in dir as a subtest. A script is a sequence of blocks. Each block has commands, a "----"
// line, and the expected output, which ends at a blank line. With -update, the files are rewritten with the actual
// output; review the diff.
//
//	# The first ping is lost and retried.
//	nodes 2 rounds=1 retry=10ms
//	drop n0->n1#1
//	run until 5ms
//	----
//	0s        n0 starts
//	0s        n0 sends n0->n1#1: Ping{Round:0}
//	...
//
// The commands are:
//
//	seed S                    sets the seed (default 1); must come before nodes
//	nodes N ARG...            creates the world by calling Setup
//	step [N]                  executes the next N events
//	run [until T | for D]     runs to a time, for a duration, or to the end
//	deliver [n0->n1#3]        runs until the next message, or this one, is received
//	drop n0->n1#3             makes the network lose this message
//	crash n0 [after K]        crashes now, or after K effects of the next handler that has any
//	recover n0, pause n0, resume n0
//	cut NAME n0 n1 | n2       starts a partition
//	heal [NAME]               ends the named partition, or all of them
//	stepwall n0 D             steps the node's wall clock
//	hide KIND...              stops printing these kinds of events, such as timer-set
//	show [n0...]              prints the state of nodes
//	verdict                   prints each property's verdict so far
//
// A command that fails prints "error: ..." and the script continues. If the block does not expect that error, the test's
// failure names the command's line.
//
// # Schedules
//
// Further commands follow a schedule line by line, such as a counterexample from a paper. All other messages and timers
// wait meanwhile, and the properties are checked after every event.
//
//	deliver TYPE n0->n1...    delivers the oldest waiting message of this type on each link, in turn
//	drop TYPE n0->n1...       makes the network lose that message
//	fire n0 [TAG]             fires the node's earliest timer with this tag, or without a tag
//	restart n0 [with writes | without writes]
//	                          crashes and recovers the node, which keeps or loses its unfinished writes
//
// TYPE is the name of a message's Go type, without its package. TAG is a timer's tag as the transcript prints it. If nothing
// matches, the error lists the messages or timers that are waiting.
//
// Nothing happens before it is due, so these commands move the time forward. The commands step and run, and deliver without a
// type, end the wait: the overdue events then happen first. A node's messages to itself never wait, and a message cannot
// overtake another on a FIFO link.
//
// With a Config.Disk, a write stays unfinished until the script delivers or drops a message that waits for it.
//
// To give a server a request, let Setup add a client that sends its requests in Init. Each request then waits until the
// script delivers it, as in "deliver Request n3->n0".
func Scripts(t *testing.T, dir string, setup Setup) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.txt"))
	if err != nil {
		t.Fatal(err)
	}
	if len(files) == 0 {
		t.Fatalf("simtest: Scripts found no *.txt in %s, want at least one", dir)
	}
	for _, f := range files {
		t.Run(strings.TrimSuffix(filepath.Base(f), ".txt"), func(t *testing.T) {
			runFile(t, f, setup, updating())
		})
	}
}

func runFile(t testing.TB, file string, setup Setup, update bool) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	blocks, err := parseBlocks(string(text))
	if err != nil {
		t.Fatal(fmt.Errorf("%s:%w", file, err))
	}
	s := &script{setup: setup, seed: 1}
	defer s.close()
	for i := range blocks {
		b := &blocks[i]
		got := s.run(b.commands)
		if got != b.want && !update {
			b.reportErrors(t, file, s.failed)
			t.Errorf("%s:%d: got\n%s\nwant\n%s\n(-update rewrites it)", file, b.line, got, b.want)
		}
		b.want = got
	}
	if update {
		if err := os.WriteFile(file, []byte(printBlocks(blocks)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// block is a group of commands and their expected output.
type block struct {
	line     int      // the block's first line in the file, counting from 1
	commands []string // verbatim, including comments and blank lines
	want     string   // newline-terminated lines
}

// reportErrors names the line of each command whose error the block does not expect.
func (b *block) reportErrors(t testing.TB, file string, failed []failedCommand) {
	t.Helper()
	for _, f := range failed {
		if !strings.Contains(b.want, f.err.Error()) {
			t.Errorf("%s:%d: %s: %v", file, b.line+f.index, strings.TrimSpace(b.commands[f.index]), f.err)
		}
	}
}

const separator = "----"

// parseBlocks parses a script. Errors start with the line number.
func parseBlocks(text string) ([]block, error) {
	var blocks []block
	var now block
	answer := false // after the separator
	for i, line := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		switch {
		case answer && line == "":
			blocks, now, answer = append(blocks, now), block{}, false
		case answer:
			now.want += line + "\n"
		case line == separator:
			answer = true
			if now.line == 0 {
				return nil, fmt.Errorf("%d: a %s without commands before it", i+1, separator)
			}
		default:
			if now.line == 0 {
				now.line = i + 1
			}
			now.commands = append(now.commands, line)
		}
	}
	if !answer {
		return nil, fmt.Errorf("%d: commands without a %s after them", now.line, separator)
	}
	return append(blocks, now), nil
}

func printBlocks(blocks []block) string {
	var b strings.Builder
	for i, x := range blocks {
		if i > 0 {
			b.WriteString("\n")
		}
		b.WriteString(strings.Join(x.commands, "\n") + "\n" + separator + "\n" + x.want)
	}
	return b.String()
}
