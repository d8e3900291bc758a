package cli

import (
	"fmt"
	"os"

	"lightcone/internal/text/progress"
)

// StartProgress starts a line of progress on standard error.
func (c *Env) StartProgress() (line *progress.Line, stop func()) {
	line = &progress.Line{Out: c.Err, Terminal: IsTerminal(c.Err)}
	if _, isFile := c.Err.(*os.File); !isFile { // another writer may not be safe for concurrent use
		return line, func() {}
	}
	return line, line.Start()
}

// ProgressLine returns the line that shows which step the command is at, or nil.
func (c *Env) ProgressLine() *progress.Line {
	if c.Interruption == nil {
		return nil
	}
	return c.Interruption.stage
}

// Stage names the step that the command is at, or clears the line if format is "".
func (c *Env) Stage(format string, args ...any) { c.ProgressLine().Set(format, args...) }

// Note prints a remark on standard error, in a line of its own.
func (c *Env) Note(format string, args ...any) {
	c.Stage("")
	fmt.Fprintf(c.Err, "note: %s\n", fmt.Sprintf(format, args...))
}
