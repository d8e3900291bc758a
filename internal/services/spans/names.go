package spans

import (
	"regexp"
	"strings"
)

var (
	// sqlString matches a literal, and the character before it. The name may have been cut short inside it.
	sqlString = regexp.MustCompile(`([\s=(,<>])'(?:[^']|'')*(?:'|$)`)
	// login matches a name such as bob.smith after a word for people. Elsewhere, it may be a file or a method.
	login = regexp.MustCompile(`(?i)(/(?:u|users?|accounts?|customers?|members?|profiles?|people|authors?|employees?)/)[\pL-]+(?:\.[\pL\d-]+)+(/|$)`)
)

// splitURL returns the host and the path of a URL, either of which may be missing.
func splitURL(url string) (host, path string) {
	url, _, _ = strings.Cut(url, "?")
	_, rest, absolute := strings.Cut(url, "://")
	if !absolute {
		if rest = url; !strings.Contains(url, "/") || url[0] == '/' {
			return "", url
		}
	}
	host, path, _ = strings.Cut(rest, "/")
	return host[strings.LastIndexByte(host, '@')+1:], "/" + path
}

// withoutIDs removes the query from a name that has a path, and replaces the ids in the name by {id}.
func withoutIDs(name string) string {
	if query := strings.IndexByte(name, '?'); query > 0 && strings.Contains(name[:query], "/") && name[query-1] != ' ' {
		name = name[:query]
	}
	if strings.Contains(name, "'") {
		name = sqlString.ReplaceAllString(name, "$1{id}")
	}
	if strings.Contains(name, ".") && strings.Contains(name, "/") {
		name = login.ReplaceAllString(name, "$1{id}$2")
	}
	if !strings.ContainsAny(name, "0123456789@") {
		return name
	}
	var b strings.Builder
	for inPath := false; name != ""; {
		end := strings.IndexAny(name, "/ =,")
		if end < 0 {
			end = len(name)
		}
		if isID(name[:end], inPath) {
			b.WriteString("{id}")
		} else {
			b.WriteString(name[:end])
		}
		if end < len(name) {
			inPath = name[end] == '/'
			b.WriteByte(name[end])
			end++
		}
		name = name[end:]
	}
	return b.String()
}

// isID reports whether a word looks like a number, a UUID, a hash, a random token or an email address. Words such as
// v2, oauth2 and S3.GetObject do not.
func isID(word string, inPath bool) bool {
	var digits, lower, other, runs int
	for i, c := range word {
		switch {
		case c >= '0' && c <= '9':
			digits++
			if i == 0 || word[i-1] < '0' || word[i-1] > '9' {
				runs++
			}
		case c >= 'a' && c <= 'z':
			lower++
		case c != '-' && c != '_' && (c < 'A' || c > 'Z'):
			other++
		}
	}
	switch {
	case strings.Index(word, "@") > 0 && (inPath || strings.Contains(word, ".")):
		return true
	case digits == 0 || other > 0:
		return false
	case digits == len(word):
		return inPath || digits > 2
	}
	return len(word) >= 8 && runs >= 3 || digits >= 5 || inPath && (digits >= 3 || len(word) >= 8 && lower == 0)
}
