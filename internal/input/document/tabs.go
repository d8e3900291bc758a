package document

import (
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// tokenize splits a document into tokens. The YAML library drops the tabs inside an unquoted value, which would join
// two words or two numbers, so tokenize puts them back.
func tokenize(text string) token.Tokens {
	tokens := lexer.Tokenize(text)
	for _, t := range tokens {
		isPlain := t.Indicator == token.NotIndicator && t.Type != token.InvalidType
		if !isPlain || !strings.Contains(t.Origin, "\t") || strings.Contains(t.Value, "\t") {
			continue
		}
		if value := withTabs(t.Value, t.Origin); value != t.Value {
			t.Value = value
			t.Type = token.StringType // 1, a tab and 2 are not the number 12
		}
	}
	return tokens
}

// withTabs returns a value with the tabs that its source text has between the words of a line.
func withTabs(value, source string) string {
	var restored strings.Builder
	for line := range strings.Lines(source) {
		line = strings.Trim(line, " \t\r\n")
		before, after, found := strings.Cut(value, strings.ReplaceAll(line, "\t", ""))
		if found {
			restored.WriteString(before + line)
			value = after
		}
	}
	return restored.String() + value
}
