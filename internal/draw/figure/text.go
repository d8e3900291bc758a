package figure

import (
	"strings"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// wrap breaks text between words into lines no wider than most. It splits a word that is longer than a line, and keeps
// "95 %" together.
func wrap(s text.Style, txt string, most vg.Length) []string {
	var lines []string
	for paragraph := range strings.SplitSeq(txt, "\n") {
		line := ""
		for _, word := range words(paragraph) {
			if line != "" && s.Width(line+" "+word) > most {
				lines = append(lines, line)
				line = ""
			}
			for s.Width(word) > most {
				n := fitting(s, word, most)
				lines = append(lines, string([]rune(word)[:n]))
				word = string([]rune(word)[n:])
			}
			line = strings.TrimLeft(line+" "+word, " ")
		}
		lines = append(lines, line)
	}
	return lines
}

// words splits text at spaces, except before a percent sign, around an equals sign, and between a number and its unit.
func words(txt string) []string {
	var list []string
	for _, w := range strings.Fields(txt) {
		n := len(list)
		if n > 0 && (strings.HasPrefix(w, "%") || w == "=" || strings.HasSuffix(list[n-1], " =") || isUnit(w) && endsInDigit(list[n-1])) {
			list[n-1] += " " + w
			continue
		}
		list = append(list, w)
	}
	return list
}

// isUnit reports whether w is a unit of time, ignoring trailing punctuation.
func isUnit(w string) bool {
	switch strings.TrimRight(w, ",;.:") {
	case "ns", "µs", "ms", "s", "min", "h", "days", "years":
		return true
	}
	return false
}

func endsInDigit(w string) bool { return w[len(w)-1] >= '0' && w[len(w)-1] <= '9' }

// fitting returns how many characters of word fit in the width most. The result is at least 1.
func fitting(s text.Style, word string, most vg.Length) int {
	runes := []rune(word)
	n := 1
	for n < len(runes) && s.Width(string(runes[:n+1])) <= most {
		n++
	}
	return n
}

// leading returns the line spacing of a style.
func leading(s text.Style) vg.Length { return 1.2 * s.Font.Size }

// lines writes lines of text from y down, and returns where they end.
func lines(c draw.Canvas, s text.Style, x, y vg.Length, txt []string) vg.Length {
	for _, line := range txt {
		if line != "" {
			c.FillText(s, vg.Point{X: x, Y: y}, line)
		}
		y -= leading(s)
	}
	return y
}

const gap vg.Length = 8
