package command

import (
	"fmt"
	"os"

	"lightcone/internal/text/progress"
)

// startProgress starts a line of progress on standard error.
func (c *command) startProgress() (line *progress.Line, stop func()) {
	line = &progress.Line{Out: c.err, Terminal: terminal(c.err)}
	if _, isFile := c.err.(*os.File); !isFile { // another writer may not be safe for concurrent use
		return line, func() {}
	}
	return line, line.Start()
}

// line returns the line that shows which step the command is at, or nil.
func (c *command) line() *progress.Line {
	if c.interruption == nil {
		return nil
	}
	return c.interruption.stage
}

// stage names the step that the command is at, or clears the line if format is "".
func (c *command) stage(format string, args ...any) { c.line().Set(format, args...) }

// note prints a remark on standard error, in a line of its own.
func (c *command) note(format string, args ...any) {
	c.stage("")
	fmt.Fprintf(c.err, "note: %s\n", fmt.Sprintf(format, args...))
}
