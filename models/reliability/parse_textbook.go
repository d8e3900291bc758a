package reliability

import (
	"strconv"
	"strings"
)

// attributeOf returns the attribute that a token names, or "". Books print MTBF in capitals, and rates in Greek.
func attributeOf(t token) string {
	switch name := strings.ToLower(t.text); name {
	case "a", "u", "q", "mttf", "mttr", "mtbf", "lambda", "mu":
		return name
	case "λ":
		return "lambda"
	case "\u03bc", "\u00b5": // the Greek letter, and the micro sign that keyboards have
		return "mu"
	}
	return ""
}

// withDenominator extends the number of a rate over the "/h" or "/1000h" that follows it, if any.
func (p *parser) withDenominator(number token) token {
	if p.tok().kind != strangeToken || p.tok().text != "/" {
		return number
	}
	number.text += p.advance().text
	if p.tok().kind == nameToken || p.tok().kind == numberToken {
		number.text += p.advance().text
	}
	return number
}

// meanTimeOfRate returns the reciprocal of a rate, in hours. A rate without a unit is per hour.
func meanTimeOfRate(rate string) (float64, bool) {
	numerator, denominator, isFraction := strings.Cut(rate, "/")
	events, err := strconv.ParseFloat(plain(numerator), 64)
	if err != nil {
		return 0, false
	}
	switch digits := numeral(denominator); {
	case !isFraction:
		denominator = "1h"
	case digits == 0:
		denominator = "1" + denominator
	case digits == len(denominator):
		denominator += "h"
	}
	period, err := ParseHours(denominator)
	mean := period / events
	return mean, err == nil && isTime(mean)
}

// The want texts for models that a block diagram cannot express, or writes in another way.
const (
	wantConstantRate = `a constant rate, such as mttf=1000h; simulate other lifetimes in a scenario with availability.works and ` +
		`the fault {kind: crash, up: "weibull(scale=1000h, shape=2)", down: 1h}`
	wantStandby = "standby(2 * unit(mttf=1000h)) for a cold standby, with dormant=0.1 for a warm one and switch=0.9 for " +
		"an imperfect switch; parallel(...) is a hot standby"
)

// component reads a component. If the text is invalid and asks for a model that diagrams lack, one error that names
// the alternative replaces the syntax errors. A valid component may still be called standby.
func (p *parser) component(name token) *expr {
	start := p.i
	earlier := len(p.problems)
	e := p.attributes(name)
	if e != nil {
		return e
	}
	var suspects []token
	for i := start; i < p.i; i++ {
		if next := p.tokens[i+1]; next.is("=") || next.is("(") {
			suspects = append(suspects, p.tokens[i])
		}
	}
	// In standby(mttf=...), standby is only a name. The one-letter attributes prove nothing, since items have such names.
	hasTimes := len(suspects) > 0 && len(attributeOf(suspects[0])) > 1
	if !hasTimes {
		suspects = append([]token{name}, suspects...)
	}
	for _, t := range suspects {
		if want := alternativeTo(t.text); want != "" {
			p.problems = p.problems[:earlier]
			p.wrong(t, t.quoted(), want)
			break
		}
	}
	return nil
}

// alternativeTo returns the want text for a word that asks for a model that diagrams lack, or "".
func alternativeTo(word string) string {
	switch strings.ReplaceAll(strings.ToLower(word), "_", "") {
	case "weibull", "lognormal", "shape", "scale", "eta":
		return wantConstantRate
	case "standby", "coldstandby", "warmstandby", "hotstandby", "cold", "warm", "spare", "spares", "dormant":
		return wantStandby
	}
	return ""
}
