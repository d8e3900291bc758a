package harness

import (
	"flag"
	"regexp"
	"strings"
)

// Selected reports whether the flags -run and -skip let a test or subtest run.
func Selected(test string) bool {
	return selects(testFlag("test.run"), testFlag("test.skip"), test)
}

func testFlag(name string) string {
	if f := flag.Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// selects follows the rules that go help testflag gives for -run and -skip.
func selects(run, skip, test string) bool {
	levels := strings.Split(test, "/")
	for _, alternative := range splitPattern(skip, '|') {
		parts := splitPattern(alternative, '/')
		if skip != "" && len(parts) <= len(levels) && matchLevels(parts, levels) {
			return false
		}
	}
	for _, alternative := range splitPattern(run, '|') {
		if matchLevels(splitPattern(alternative, '/'), levels) {
			return true
		}
	}
	return false
}

// matchLevels reports whether each level of a test's name matches its part of a pattern, if it has one.
func matchLevels(parts, levels []string) bool {
	for i := range min(len(parts), len(levels)) {
		part := strings.ReplaceAll(parts[i], " ", "_") // as in the names of subtests
		if ok, _ := regexp.MatchString(part, levels[i]); !ok {
			return false
		}
	}
	return true
}

// splitPattern splits a regular expression at each separator that is neither escaped nor in brackets or parentheses.
func splitPattern(pattern string, separator byte) []string {
	var parts []string
	var start, brackets, parentheses int
	for i := 0; i < len(pattern); i++ {
		switch c := pattern[i]; {
		case c == '\\':
			i++
		case c == '[':
			brackets++
		case c == ']':
			brackets = max(brackets-1, 0)
		case brackets > 0:
		case c == '(':
			parentheses++
		case c == ')':
			parentheses--
		case c == separator && parentheses == 0:
			parts = append(parts, pattern[start:i])
			start = i + 1
		}
	}
	return append(parts, pattern[start:])
}
