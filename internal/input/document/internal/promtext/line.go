package promtext

import (
	"strconv"
	"strings"
)

// sample is a parsed line.
type sample struct {
	name    string
	labels  map[string]string
	value   float64
	stamped bool // it has a timestamp
	line    int
}

const blanks = " \t\r\n\u00a0"

// nameOf returns the metric name that starts a line. A name with special characters is quoted, inside the braces.
func nameOf(line string) string {
	if rest, ok := strings.CutPrefix(line, "{"); ok {
		name, _, _ := unquote(strings.TrimLeft(rest, blanks))
		return name
	}
	name, _ := word(line)
	return name
}

// word splits off a leading name, which may be quoted.
func word(s string) (name, rest string) {
	if name, rest, ok := unquote(s); ok {
		return name, strings.TrimLeft(rest, blanks)
	}
	end := strings.IndexAny(s, blanks+`{}=,"`)
	if end < 0 {
		return s, ""
	}
	return s[:end], strings.TrimLeft(s[end:], blanks)
}

// unquote splits off a leading string in double quotes, with the escapes \\, \" and \n.
func unquote(s string) (text, rest string, ok bool) {
	if !strings.HasPrefix(s, `"`) {
		return "", s, false
	}
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		c := s[i]
		if c == '"' {
			return b.String(), s[i+1:], true
		}
		if c == '\\' && i+1 < len(s) && strings.IndexByte(`\"n`, s[i+1]) >= 0 {
			i++
			if c = s[i]; c == 'n' {
				c = '\n'
			}
		}
		b.WriteByte(c)
	}
	return "", s, false
}

// parse parses name{label="value",...} value [timestamp] [# exemplar]. If the line is malformed, it returns what it
// expected, and the rest of the line from that place.
func parse(line string) (s sample, rest, want string) {
	s.name, s.labels = nameOf(line), map[string]string{}
	_, rest = word(line)
	if strings.HasPrefix(rest, "{") && !composite(rest) {
		if rest, want = s.readLabels(rest[1:]); want != "" {
			return s, rest, want
		}
	}
	if strings.HasPrefix(rest, "{") {
		return s, rest, wantClassic
	}
	numbers, _, _ := strings.Cut(rest, "#")
	fields := strings.Fields(numbers)
	if len(fields) == 0 {
		return s, rest, "a number"
	}
	var err error
	if s.value, err = strconv.ParseFloat(fields[0], 64); err != nil {
		return s, rest, "a number"
	}
	if s.stamped = len(fields) > 1; s.stamped {
		if _, err := strconv.ParseFloat(strings.TrimPrefix(fields[1], "@"), 64); err != nil {
			return s, rest, "a number and an optional timestamp"
		}
	}
	return s, "", ""
}

// composite reports whether s starts the value of a native histogram, such as {count:3,sum:0.4,schema:0}.
func composite(s string) bool { return strings.HasPrefix(s, "{count:") || strings.HasPrefix(s, "{{") }

// readLabels reads labels up to the closing brace.
func (s *sample) readLabels(text string) (rest, want string) {
	for rest = strings.TrimLeft(text, blanks); !strings.HasPrefix(rest, "}"); {
		name, after := word(rest)
		if value, is := strings.CutPrefix(after, "="); is && name != "" {
			var ok bool
			if s.labels[name], after, ok = unquote(strings.TrimLeft(value, blanks)); !ok {
				return value, "a label value in double quotes"
			}
		} else if name != s.name {
			return rest, `a label such as le="0.1", or }`
		}
		after = strings.TrimLeft(after, blanks)
		if !strings.HasPrefix(after, ",") && !strings.HasPrefix(after, "}") {
			return after, ", or }"
		}
		rest = strings.TrimLeft(strings.TrimPrefix(after, ","), blanks)
	}
	return strings.TrimLeft(rest[1:], blanks), ""
}

func (s *sample) wrong(got, want string) *Problem {
	return &Problem{Line: s.line, Column: 1, Got: got, Want: want}
}
