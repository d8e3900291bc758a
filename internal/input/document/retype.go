package document

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"lightcone/internal/input/amount"
)

// respell gives a value its canonical spelling, such as 10m for 10 minutes or 3 for "3". It keeps the original for
// error messages.
func (v *Value) respell(s shape, raw string) {
	if v.Shape == s && v.Raw == raw {
		return
	}
	if v.Typed == nil {
		v.Typed = &Value{Shape: v.Shape, Raw: v.Raw}
	}
	v.Shape, v.Raw, v.Integer = s, raw, s == Number && strings.Trim(raw, "+-0123456789") == ""
}

// RespellQuantity gives a number with a unit its canonical spelling. Plain digits followed directly by the unit stay
// unchanged, even with leading zeros.
func (v *Value) RespellQuantity(figure, unit string) {
	if digits, ok := strings.CutSuffix(v.Raw, unit); !ok || strings.Trim(digits, "0123456789.") != "" {
		v.respell(Text, figure+unit)
	}
}

// Whole returns the value as an integer, even if it is written as 1e3.
func (v *Value) Whole() (int64, bool) {
	if v.Shape != Number {
		return 0, false
	}
	if i, ok := v.numeral().(int64); ok {
		return i, true
	}
	n, err := amount.Whole(v.Raw)
	return n, err == nil
}

// Octals reads integers with a leading zero as octal, as YAML 1.1 does. The versions that saved such files read them
// that way.
func (v *Value) Octals() {
	if v.Typed != nil && v.Typed.octal != "" {
		v.Raw, v.Typed = v.Typed.octal, nil
	}
	for _, k := range v.Keys {
		k.Value.Octals()
	}
	for _, item := range v.Items {
		item.Octals()
	}
}

// Retype replaces the value's original text in *in with its canonical spelling. It returns the change in the line's
// length, or 0 if the text is not there.
func (v *Value) Retype(in *string, column int) int {
	at := 0
	if strings.HasPrefix(*in, "\ufeff") {
		at = len("\ufeff")
	}
	for range v.Line - 1 {
		n := strings.IndexByte((*in)[at:], '\n')
		if n < 0 {
			return 0
		}
		at += n + 1
	}
	for range column - 1 {
		_, size := utf8.DecodeRuneInString((*in)[at:])
		at += size
	}
	for _, quote := range []string{"", `"`, "'"} {
		typed, plain := quote+v.Typed.Raw+quote, v.Raw
		if v.Shape == Text {
			plain = quote + plain + quote
		}
		if strings.HasPrefix((*in)[at:], typed) {
			*in = (*in)[:at] + plain + (*in)[at+len(typed):]
			return utf8.RuneCountInString(plain) - utf8.RuneCountInString(typed)
		}
	}
	return 0
}

// Each calls f for every value, in document order.
func (v *Value) Each(f func(*Value)) {
	f(v)
	for _, k := range v.Keys {
		k.Value.Each(f)
	}
	for _, item := range v.Items {
		item.Each(f)
	}
}

// threeDots matches a range such as 0ms...50ms.
var threeDots = regexp.MustCompile(`^[-+]?[\d.]+ ?[^\s.]* ?\.\.\.\d\S*$`)

// AsSaved makes the document of a saved run mean what it meant to the version that saved it: it applies [Value.Octals],
// and the keys that overrides added count as written, so that they are not suspected of being misspelled.
func (v *Value) AsSaved() {
	v.Octals()
	v.Each(func(v *Value) {
		if threeDots.MatchString(v.Raw) { // such a range is now refused
			v.Raw = strings.Replace(v.Raw, "...", ".. .", 1)
		}
		for _, k := range v.Keys {
			k.grafted = false
		}
	})
}
