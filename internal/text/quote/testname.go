package quote

import (
	"fmt"
	"strings"
)

// RunPattern returns the -run pattern that matches exactly the named test.
func RunPattern(name string) string {
	parts := strings.Split(name, "/")
	for i, p := range parts {
		parts[i] = "^" + quotePattern(p) + "$"
	}
	return strings.Join(parts, "/")
}

// quotePattern escapes the characters that are special in regular expressions and in shells.
func quotePattern(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case strings.ContainsRune("'\"`$%!\\", r): // no quotes protect these in every shell
			fmt.Fprintf(&b, `\x%x`, r)
			continue
		case strings.ContainsRune("“”„", r): // quotes to PowerShell
			fmt.Fprintf(&b, `\x{%x}`, r)
			continue
		case strings.ContainsRune(`.+*?()|[]{}^`, r):
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}

// FileName turns any string into a safe file name.
func FileName(s string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '_', r == '-':
			return r
		}
		return '-'
	}, s), "-")
}
