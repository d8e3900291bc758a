package failurepage

import (
	"bytes"
	"fmt"
	"html"
	"slices"
	"strings"

	"lightcone/internal/search/timeline"
	"lightcone/internal/text/prose"
)

// section returns the summary as HTML. events are the IDs of those on which the diagram opens.
//
// The lines of a link become a button. All other lines stay text, so this function need not know the parts of a summary.
func section(summary string, links []timeline.Link, events []uint64) []byte {
	var b bytes.Buffer
	ids := strings.Trim(fmt.Sprint(events), "[]")
	fmt.Fprintf(&b, "<section id=\"summary\" aria-label=\"Failure summary\" tabindex=\"0\" data-events=\"%s\">\n", ids)
	lines := strings.Split(strings.TrimRight(summary, "\n"), "\n")
	steps := 0
	for _, l := range links {
		if !l.IsFault {
			steps++
		}
		start := indexOf(lines, l.Lines)
		if start < 0 {
			continue
		}
		writeText(&b, lines[:start])
		writeLink(&b, l, steps)
		lines = lines[start+len(l.Lines):]
	}
	writeText(&b, lines)
	b.WriteString("</section>")
	return b.Bytes()
}

// indexOf returns where some consecutive lines first occur, or -1. A caller may have indented them.
func indexOf(lines, wanted []string) int {
	isSame := func(a, b string) bool { return strings.TrimSpace(a) == strings.TrimSpace(b) }
	for i := range len(lines) - len(wanted) + 1 {
		if slices.EqualFunc(lines[i:i+len(wanted)], wanted, isSame) {
			return i
		}
	}
	return -1
}

// writeLink writes a button that selects the event of a fault, or of the step with the given number.
func writeLink(b *bytes.Buffer, l timeline.Link, step int) {
	isMarked, when, text := l.Columns()
	class := "step"
	if isMarked {
		class += " marked"
	}
	number := ""
	if !l.IsFault {
		number = fmt.Sprint(step)
	}
	fmt.Fprintf(b, `<button type="button" class="%s" data-event="%d">`, class, l.Event)
	fmt.Fprintf(b, `<span class="number">%s</span> `, number)
	fmt.Fprintf(b, `<span class="when">%s</span> `, html.EscapeString(when))
	fmt.Fprintf(b, "<span>%s</span></button>\n", html.EscapeString(text))
}

// writeText writes lines without a link. A table keeps its columns, and other text wraps at the width of the page.
func writeText(b *bytes.Buffer, lines []string) {
	for len(lines) > 0 {
		var n int
		if hasColumns(lines[0]) {
			n = tableLength(lines)
			table := strings.Join(lines[:n], "\n")
			fmt.Fprintf(b, "<pre tabindex=\"0\">%s</pre>\n", html.EscapeString(table))
		} else {
			n = paragraphLength(lines)
			fmt.Fprintf(b, "<p>%s</p>\n", html.EscapeString(unwrapped(lines[:n])))
		}
		lines = lines[n:]
	}
}

func hasColumns(line string) bool { return strings.Contains(strings.TrimSpace(line), "  ") }

// tableLength returns the number of lines in the table that starts at the first. An indented line continues a row.
func tableLength(lines []string) int {
	n := 1
	for n < len(lines) && (hasColumns(lines[n]) || indent(lines[n]) > indent(lines[0])) {
		n++
	}
	return n
}

// paragraphLength returns the number of lines into which the first has been wrapped for the terminal.
func paragraphLength(lines []string) int {
	n := 1
	for n < len(lines) && indent(lines[n]) > indent(lines[0]) {
		word, _, _ := strings.Cut(strings.TrimSpace(lines[n]), " ")
		if prose.AtMost(timeline.Width)(lines[n-1] + " " + word) { // the break was not for lack of room
			break
		}
		n++
	}
	return n
}

func unwrapped(lines []string) string {
	var parts []string
	for _, line := range lines {
		parts = append(parts, strings.TrimSpace(line))
	}
	return strings.Join(parts, " ")
}

func indent(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
