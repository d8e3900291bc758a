package dist

import (
	"slices"
	"strings"

	"lightcone/internal/input/amount"
)

// Plain rewrites the numbers in a distribution's text as [Format] spells them: 10m for 10 minutes, 0.05 for 5%.
func Plain(text string) string {
	var b strings.Builder
	for from := 0; ; {
		t, end := scan(text, from)
		if t.kind == endToken {
			b.WriteString(text[from:])
			return b.String()
		}
		b.WriteString(text[from:t.offset])
		b.WriteString(t.plain())
		from = end
	}
}

// plain returns a token as Format spells it.
func (t token) plain() string {
	if t.compound != "" {
		return t.compound
	}
	if t.kind != numberToken || t.digits+t.suffix == t.text && (t.suffix == "" || t.named()) {
		return t.text
	}
	if share, ok := amount.Percent(t.digits + t.suffix); ok {
		return share
	}
	if d, err := amount.PlainDuration(t.digits + t.suffix); err == nil && !t.named() {
		return d
	}
	return t.digits + t.suffix
}

// named reports whether a number's unit already has its canonical spelling.
func (t token) named() bool {
	return slices.Contains(Durations.suffixNames(), strings.ReplaceAll(t.suffix, "μ", "µ")) || slices.Contains(PPM.suffixNames(), t.suffix)
}
