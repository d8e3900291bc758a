package sweepspec

import (
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/sweep/runs"
)

// keyWords holds the words for keys whose path does not read as English. A fault's key has no index here.
var keyWords = map[string]string{
	"clients.count":               "clients",
	"clients.rate":                "request rate",
	"clients.workload.rate":       "request rate",
	"clients.workload.think":      "think time",
	"clients.workload.keys.count": "keys",
	"clocks.sync.every":           "synchronization interval",
	"faults.at":                   "time of the fault",
	"faults.down":                 "time to repair",
	"faults.for":                  "fault duration",
	"faults.up":                   "time to failure",
	"network.loss":                "message loss",
	"network.timing":              "timing model",
	"network.timing.delta":        "delay bound",
	"network.timing.gst":          "global stabilization time",
	"network.timing.model":        "timing model",
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// inWords returns the name of a factor in words: "clock drift" for clocks.drift.
func inWords(f runs.Factor) string {
	key := listIndex.ReplaceAllString(f.Name, "")
	if words, ok := keyWords[key]; ok {
		return words
	}
	section, rest, isPath := strings.Cut(key, ".")
	isCount := f.Numeric && f.Unit == ""
	switch {
	case !isPath:
		return f.Name
	case isCount && (key == "params.read" || key == "params.write"):
		key = rest + " quorum"
	case section == "params", section == "services":
		key = rest
	case section == "clients", section == "clocks", section == "faults":
		key = strings.TrimSuffix(section, "s") + " " + rest
	}
	return strings.NewReplacer(".", " ", "-", " ", "_", " ").Replace(key)
}

// factorName returns a factor in words, or its key if another factor has the same words.
func (r *plotting) factorName(factor int) string {
	words := inWords(r.t.Factors[factor])
	for i, other := range r.t.Factors {
		if i != factor && inWords(other) == words {
			return r.t.Factors[factor].Name
		}
	}
	return words
}

// describe returns a label for the levels of the given factors. It names a factor unless the level speaks for itself.
func (r *plotting) describe(factors, setting []int) string {
	var list []string
	for _, f := range factors {
		label := levelNames(r.t.Factors[f])[setting[f]]
		isSwitch := label == "true" || label == "false"
		if r.t.Factors[f].Numeric || isSwitch || len(factors) > 1 {
			label = r.factorName(f) + " = " + label
		}
		list = append(list, label)
	}
	return strings.Join(list, ", ")
}

// leadingWord matches a mapping whose first value is a word, such as {model: "synchronous", delta: "5ms"}.
var leadingWord = regexp.MustCompile(`^\{[\w-]+: "([a-z][a-z-]*)"`)

// levelNames returns the labels of a factor's levels. Mappings are named by their first values, if those all differ.
func levelNames(f runs.Factor) []string {
	var names []string
	for _, level := range f.Levels {
		match := leadingWord.FindStringSubmatch(level.Label)
		if match == nil || slices.Contains(names, match[1]) {
			return labels(f)
		}
		names = append(names, match[1])
	}
	return names
}

// labelPiece matches a number with its unit, a word, or any other character.
var labelPiece = regexp.MustCompile(`[0-9][\pL0-9.%]*|\pL[\pL0-9_-]*|.`)

// commonForm splits levels that are one distribution with different values, such as normal(sd=5ms) and
// normal(sd=50ms), into the form normal(sd=x) and the values of x. For other levels, form is "".
func commonForm(levels []string) (form string, values []string) {
	if len(levels) < 2 || !strings.HasSuffix(levels[0], ")") {
		return "", nil
	}
	first := labelPiece.FindAllString(levels[0], -1)
	second := labelPiece.FindAllString(levels[1], -1)
	if len(first) != len(second) {
		return "", nil
	}
	var varied []int
	for i := range first {
		if first[i] != second[i] {
			varied = append(varied, i)
		}
	}
	if len(varied) == 0 || varied[0] == 0 { // the first piece names the distribution
		return "", nil
	}
	with := func(value string) string {
		pieces := slices.Clone(first)
		for _, i := range varied {
			pieces[i] = value
		}
		return strings.Join(pieces, "")
	}
	for _, level := range levels {
		pieces := labelPiece.FindAllString(level, -1)
		if len(pieces) != len(first) || with(pieces[varied[0]]) != level {
			return "", nil
		}
		values = append(values, pieces[varied[0]])
	}
	return with("x"), values
}
