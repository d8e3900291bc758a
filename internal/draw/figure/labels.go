package figure

import (
	"slices"
	"strings"
	"unicode/utf8"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
)

// xLabels chooses the ticks of the horizontal axis so that their labels do not overlap. It uses fewer ticks for
// numbers, and wraps or slants category labels.
func (c *cell) xLabels(p *pane) {
	small := typeface(smallSize)
	for n := max(2, int(c.wide/45)); ; n-- {
		c.xTicks = p.x.ticks(p.panel.X, n)
		if p.x.category || len(p.panel.X.Ticks) > 0 || n <= 2 || apart(small, p.x, c.xTicks) {
			break
		}
	}
	if len(p.panel.X.Ticks) > 0 {
		c.xTicks = spaced(small, p.x, c.xTicks)
	}
	c.xLines, c.rotated = nil, false
	room := c.wide
	if p.x.category {
		room = c.wide / vg.Length(len(p.panel.X.Categories)) * 0.96
	}
	for _, t := range c.xTicks {
		lines := wrap(small, t.Label, room)
		broken := slices.ContainsFunc(lines, func(s string) bool { return !slices.Contains(splitWords(t.Label), s) && len(splitWords(s)) == 1 })
		c.rotated = c.rotated || len(lines) > 3 || broken
		c.xLines = append(c.xLines, lines)
	}
	if !c.rotated {
		return
	}
	var labels []string
	for _, t := range c.xTicks {
		labels = append(labels, t.Label)
	}
	if stacks := stacked(small, labels, room); stacks != nil {
		c.xLines = stacks
		c.rotated = false
		return
	}
	for i, label := range abbreviated(labels) {
		c.xLines[i] = []string{label}
	}
}

// maxSlanted is the number of characters that fit in a slanted label.
const maxSlanted = 24

func tooLongToSlant(label string) bool { return utf8.RuneCountInString(label) > maxSlanted }

// stacked breaks labels that are too long to slant into lines, at spaces and punctuation. It returns nil if the labels
// can be slanted whole, or if a line is wider than room.
func stacked(s text.Style, labels []string, room vg.Length) [][]string {
	if !slices.ContainsFunc(labels, tooLongToSlant) {
		return nil
	}
	breaks := strings.NewReplacer("(", "\n(", "=", "=\n", " ", " \n")
	var stacks [][]string
	for _, label := range labels {
		var lines []string
		line := ""
		for piece := range strings.SplitSeq(breaks.Replace(label), "\n") {
			if s.Width(piece) > room {
				return nil
			}
			if s.Width(line+piece) > room {
				lines = append(lines, strings.TrimSpace(line))
				line = ""
			}
			line += piece
		}
		stacks = append(stacks, append(lines, line))
	}
	return stacks
}

// abbreviated cuts the middle out of long labels. It keeps as many characters as it takes to tell the labels apart.
func abbreviated(labels []string) []string {
	for keep := maxSlanted; ; keep++ {
		var short []string
		for _, label := range labels {
			short = append(short, withoutMiddle(label, keep))
		}
		if distinct(short) == distinct(labels) {
			return short
		}
	}
}

// withoutMiddle shortens a label to n characters. Most are from its end, where the values usually are.
func withoutMiddle(label string, n int) string {
	runes := []rune(label)
	if len(runes) <= n {
		return label
	}
	head := n / 3
	tail := n - head - 1
	return string(runes[:head]) + "…" + string(runes[len(runes)-tail:])
}

// distinct returns the number of different labels.
func distinct(labels []string) int {
	return len(slices.Compact(slices.Sorted(slices.Values(labels))))
}

// slant is the angle of labels that do not fit side by side.
const slant = 0.6

// xHeight returns the height of the horizontal axis's labels.
func (c *cell) xHeight() vg.Length {
	small := typeface(smallSize)
	most := vg.Length(0)
	for _, lines := range c.xLines {
		h := vg.Length(len(lines)) * leading(small)
		if c.rotated {
			h = leading(small) + 0.57*small.Width(lines[0])
		}
		most = max(most, h)
	}
	return most
}

// spaced removes labels that would overlap the previous one.
func spaced(s text.Style, x scale, ticks []Tick) []Tick {
	var kept []Tick
	for _, t := range ticks {
		if !apart(s, x, append(slices.Clone(kept), t)) {
			t.Label = ""
		}
		kept = append(kept, t)
	}
	return kept
}

// apart reports whether no two labels overlap.
func apart(s text.Style, x scale, ticks []Tick) bool {
	end := x.from - 1000
	for _, t := range ticks {
		if t.Label == "" {
			continue
		}
		half := s.Width(t.Label) / 2
		if at := x.at(t.At); at-half < end+6 {
			return false
		} else {
			end = at + half
		}
	}
	return true
}

func splitWords(s string) []string { return strings.Fields(s) }
