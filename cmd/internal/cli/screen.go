package cli

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/vbauerster/cupwriter"

	"lightcone/internal/text/prose"
)

// Widths of the screen, in columns.
const (
	pipeWidth = 100
	minScreen = 40 // nothing is readable in less
)

// Width returns the width of the screen: that of COLUMNS, or else that of the terminal.
func (c *Env) Width() int {
	if c.width > 0 {
		return c.width
	}
	c.width = pipeWidth
	if out := cupwriter.New(c.Out, false); out.IsTerminal() {
		if width, _, err := out.GetTermSize(); err == nil && width > 0 {
			c.width = width
		}
	}
	if width, err := strconv.Atoi(os.Getenv("COLUMNS")); err == nil && width > 0 {
		c.width = width
	}
	c.width = max(c.width, minScreen)
	return c.width
}

// Wrapped wraps text to the screen, and indents all lines but the first.
func (c *Env) Wrapped(text string) string { return c.wrapped(text, "  ") }

func (c *Env) wrapped(text, indent string) string {
	width := c.Width()
	if Width(text) <= width && !strings.Contains(text, "\n") { // it keeps its spaces
		return text
	}
	return strings.Join(wrap(text, indent, width), "\n")
}

// unbroken matches what must stay on one line: a short parenthesis, or a sign with the word before it.
var unbroken = regexp.MustCompile(`\([^()]{1,12}\)| %| \.\.\.`)

// glue stands for a space at which no line may end. It is a character for private use, and one column wide.
const glue = "\ue000"

func glued(text string) string {
	return unbroken.ReplaceAllStringFunc(text, func(phrase string) string { return strings.ReplaceAll(phrase, " ", glue) })
}

func wrap(text, indent string, width int) []string {
	lines := prose.Wrap(glued(text), indent, func(line string) bool { return Width(line) <= width })
	return prose.Strings(lines, func(line string) string { return strings.ReplaceAll(line, glue, " ") })
}

// Say formats a paragraph, and prints it wrapped.
func (c *Env) Say(format string, args ...any) {
	fmt.Fprintln(c.Out, c.Wrapped(fmt.Sprintf(format, args...)))
}

// PrintSetup prints what was simulated, with the choices that lightcone made for the user. Unless verbose, it cuts a long first
// line short.
func (c *Env) PrintSetup(lines, choices []string, verbose bool) {
	var facts []string
	if len(lines) > 0 {
		facts = strings.Split(lines[0], "; ")
		lines = lines[1:]
	}
	shown := facts
	longest := 3*pipeWidth - 20 // three lines, which break between words
	if len(lines) > 2 {         // sites, round trips and faults already push the results down
		longest = 2*pipeWidth - 10
	}
	for n := len(facts) - 1; !verbose && n > 0 && Width(strings.Join(shown, "; ")) > longest; n-- {
		shown = prose.Truncated(facts, n)
	}
	if first := strings.Join(append(shown, choices...), "; "); first != "" {
		c.Say("%s", first)
	}
	c.PrintParagraphs(lines)
}

// PrintAnswer prints the conclusion of a command, if it has one.
func (c *Env) PrintAnswer(sentence string) {
	if sentence != "" {
		fmt.Fprintln(c.Out, Painter(UsesColor(c.Out)).Paint(bold, c.wrapped(sentence, "")))
	}
}

// PrintOpen prints the path of a report, with a remark on the same line if that fits.
func (c *Env) PrintOpen(path, remark string) {
	line := "open: " + path
	switch both := line + "  (" + remark + ")"; {
	case remark == "":
	case Width(both) <= c.Width():
		line = both
	default:
		line += "\n  (" + remark + ")"
	}
	fmt.Fprintln(c.Out, line)
}
