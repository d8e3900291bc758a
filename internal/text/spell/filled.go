package spell

import "strings"

// Filled wraps items into lines of about 120 characters, two spaces apart, without breaking any item. The first line
// starts with lead, and the others are indented to match.
func Filled(lead string, items []string) string {
	const width = 120
	var b strings.Builder
	line := lead
	for i, item := range items {
		switch {
		case i == 0:
		case len(line)+len(item) > width:
			b.WriteString(line + "\n")
			line = strings.Repeat(" ", len(lead))
		default:
			line += "  "
		}
		line += item
	}
	return b.String() + line + "\n"
}
