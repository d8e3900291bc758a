package timeline

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// Stack returns the innermost calls of a stack trace, each on one indented line with its source line.
func Stack(stack string) string {
	const maxCalls = 5
	frame := regexp.MustCompile(`(?m)^(?:\S*/)?(\S+)\(.*\)\n\t(.*:\d+)`)
	var calls []string
	for _, match := range frame.FindAllStringSubmatch(stack, maxCalls) {
		calls = append(calls, fmt.Sprintf("  %s at %s", match[1], match[2]))
	}
	return cmp.Or(strings.Join(calls, "\n"), stack)
}
