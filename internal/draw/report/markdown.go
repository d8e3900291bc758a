package report

import (
	"net/url"
	"regexp"
	"strings"
	"unicode"
)

// Markdown returns the document as GitHub Flavored Markdown. Each figure is a link to the file NAME.svg.
func (d *Document) Markdown() []byte {
	var b strings.Builder
	block := func(s string) {
		if s != "" {
			b.WriteString(s + "\n\n")
		}
	}
	block("# " + span(d.Title))
	block(paragraph(d.Lead))
	for i := range d.Sections {
		s := &d.Sections[i]
		if s.Heading != "" {
			block("## " + span(s.Heading))
		}
		for _, p := range s.Text {
			block(paragraph(p))
		}
		if s.Table != nil {
			block(s.Table.markdown())
		}
		for _, g := range s.More {
			block(g.markdown())
		}
		for _, f := range s.Figures {
			block("![" + span(f.words("")) + "](" + url.PathEscape(f.Name+".svg") + ")")
			caption := paragraph(f.Caption)
			if f.Link != "" {
				caption += " [" + span(f.Link) + "](./" + url.PathEscape(f.Link) + ")"
			}
			block(caption)
		}
		block(fenced(s.Code))
	}
	return []byte(strings.TrimRight(b.String(), "\n") + "\n")
}

// special matches the characters that Markdown or inline HTML interprets anywhere in a line.
var special = regexp.MustCompile("[\\\\`*_\\[\\]<>&|~$]")

// starts matches the line prefixes that start a Markdown block.
var starts = regexp.MustCompile(`^(\d*)([.)] |[.)]$|[#+=:-])`)

// line escapes text that is on a line of its own.
func line(s string) string { return starts.ReplaceAllString(span(s), `$1\$2`) }

// span escapes text within a line of Markdown.
func span(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(s, string(unicode.ReplacementChar)))
	return special.ReplaceAllString(strings.Join(strings.Fields(s), " "), `\$0`)
}

// paragraph escapes a paragraph and keeps its line breaks.
func paragraph(s string) string {
	var lines []string
	for l := range strings.Lines(s) {
		l = line(l)
		if l != "" {
			lines = append(lines, l)
		}
	}
	return strings.Join(lines, "  \n")
}

var fences = regexp.MustCompile("`{3,}")

// fenced wraps code in a fence that is longer than any fence inside it.
func fenced(s string) string {
	if s == "" {
		return ""
	}
	fence := "```"
	for _, inside := range fences.FindAllString(s, -1) {
		if len(inside) >= len(fence) {
			fence = inside + "`"
		}
	}
	s = printable(s)
	return fence + "text\n" + strings.TrimRight(s, "\n") + "\n" + fence
}

func (g *Grid) markdown() string {
	var b strings.Builder
	if g.Caption != "" {
		b.WriteString(paragraph(g.Caption) + "\n\n")
	}
	rule := "|"
	b.WriteByte('|')
	for _, c := range g.Columns {
		b.WriteString(" " + span(c.Name) + " |")
		if c.Numeric {
			rule += " ---: |"
		} else {
			rule += " --- |"
		}
	}
	b.WriteString("\n" + rule)
	for _, row := range g.Rows {
		b.WriteString("\n|")
		for i := range g.Columns {
			var cell Cell
			if i < len(row) {
				cell = row[i]
			}
			b.WriteString(" " + strings.TrimSpace(cell.Mark.sign()+" "+span(cell.Text)) + " |")
		}
	}
	return b.String()
}
