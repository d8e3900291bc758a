package spell

import "strings"

// Filled sets items in lines of some 120 characters, two spaces apart, and breaks none of them. The first line begins with a lead,
// the others with as many spaces.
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
