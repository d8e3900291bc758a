package advice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/input/document"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/slip"
)

// Advisor improves the problems of one scenario.
type Advisor struct {
	Root *document.Value
	Keys []string // from Paths
	// Aliases holds the scenario's own names for parameters.
	Aliases []string
	// Accepts reports whether a value would be valid under a key.
	Accepts func(key string, v *document.Value) bool
}

// examples holds a valid value for the keys that people often write as one word, or leave out. $ stands for the word.
var examples = map[string]string{
	"$.nodes":           "3",
	"$.duration":        "1m",
	"$.clients.count":   "3",
	"$.clients.timeout": "1s",
	"$.clients.retry":   "{policy: fixed, base: 20ms}",
	"$.clocks":          "{drift: -50ppm..50ppm}",
	"$.clocks.sync":     "{method: cristian, every: $}",
	"$.disk":            "{latency: $}",
	"$.availability":    "{}",
	"$.faults":          "[{crash: leader}]",
}

// Improve adds the line that works to a problem, if there is an obvious one.
func (a Advisor) Improve(p *document.Problem) {
	v := a.Root.Follow(p.Path)
	switch {
	case p.UnknownKey != "":
		a.withholdGuess(p)
		if !a.misspelledAlias(p) {
			a.unknownKey(p, v)
		}
	case examples[p.Path] == "":
	case !a.has(strings.TrimPrefix(p.Path, "$.")), v.Shape == document.Null, p.WantsCollection:
		word := "1m"
		if _, ok := document.QuantityOf(v); ok && v.Shape == document.Text {
			word = v.Raw
		}
		p.Want += "; write " + line(p, strings.TrimPrefix(p.Path, "$."), strings.ReplaceAll(examples[p.Path], "$", word))
	}
}

// withholdGuess removes the correction of an unknown key if another key of its section is as near, as with election-mix.
func (a Advisor) withholdGuess(p *document.Problem) {
	section := strings.TrimSuffix(strings.TrimPrefix(p.Path, "$."), p.UnknownKey)
	var names []string
	for _, key := range a.Keys {
		if name, ok := strings.CutPrefix(key, section); ok && !strings.Contains(name, ".") {
			names = append(names, name)
		}
	}
	typed := normal(p.UnknownKey)
	isRespelling := !p.HasSynonym && slices.Contains(names, p.Edit.Right) && typed != p.Edit.Right
	if isRespelling && slip.Nearest(typed, names).Right != p.Edit.Right {
		p.Edit = slip.Edit{}
	}
}

// misspelledAlias names the alias that an unknown parameter misspells, and reports whether there is one.
func (a Advisor) misspelledAlias(p *document.Problem) bool {
	edit := slip.Nearest(p.UnknownKey, a.Aliases)
	isParameter := p.Path == document.Member("$.params", p.UnknownKey) || p.Path == document.Member("$", p.UnknownKey)
	if edit.Right == "" || p.Edit.Right != "" || !isParameter {
		return false
	}
	p.Want = "a parameter or an alias; nearest is " + edit.Right
	p.Edit = edit
	return true
}

// line returns a key with its value as the user must write it: in an override, or in the mapping that the problem is in.
func line(p *document.Problem, key, value string) string {
	if p.File == document.SetFile {
		return fmt.Sprintf("%s, as in --set %s", key, shellQuoted(key+"="+value))
	}
	return key[strings.LastIndexByte(key, '.')+1:] + ": " + value
}

func shellQuoted(s string) string {
	if strings.ContainsAny(s, " {}[]()*?\"&|;<>$") && !strings.Contains(s, "'") {
		return "'" + s + "'"
	}
	return s
}

// unknownKey says where a key belongs, unless the problem already names a key that works in its place.
func (a Advisor) unknownKey(p *document.Problem, v *document.Value) {
	path := strings.TrimPrefix(p.Path, "$.")
	name := path[strings.LastIndexByte(path, '.')+1:]
	if short := a.timingModel(); short != "" && slices.Contains([]string{"network." + name, name}, path) && isOfTiming(name) {
		p.Want = "a key of a network; for this timing model, write " + line(p, "network", short)
		p.Edit = slip.Edit{}
		return
	}
	if p.HasSynonym || strings.Contains(path, "[") {
		return
	}
	if path == "params.replicas" {
		p.Want = "no such key: only quorum has fewer replicas than servers, and here nodes gives the number of both"
		return
	}
	for _, key := range Like(name, a.Keys) {
		if key == path || a.has(key) && p.File != document.SetFile || !a.Accepts(key, v) {
			continue
		}
		p.Edit = slip.Edit{} // a key of another section may mean something else, so the user must choose it
		if levels, isFactor := strings.CutPrefix(p.Text, "vary."+path+"="); isFactor && p.File == document.SetFile {
			p.Want = fmt.Sprintf("%s, as in --vary %s", key, shellQuoted(key+"="+asTyped(levels)))
			return
		}
		if p.File == document.SetFile {
			p.Want = line(p, key, v.Typable())
			return
		}
		p.Want = fmt.Sprintf("it under another key; write %s", nested(key, v.Typable()))
		return
	}
}

// asTyped returns the levels of a factor as --vary takes them.
func asTyped(levels string) string {
	list, _ := document.Parse(document.SetFile, []byte(levels))
	if list == nil || len(list.Items) < 2 {
		return levels
	}
	return strings.Join(prose.Strings(list.Items, (*document.Value).Typable), ",")
}

// has reports whether the scenario has a key.
func (a Advisor) has(key string) bool {
	v := a.Root
	for name := range strings.SplitSeq(key, ".") {
		if v = v.Get(name); v == nil {
			return false
		}
	}
	return true
}

// nested returns a key and its value from the top level down, such as "network: {loss: 0.1}".
func nested(key, value string) string {
	section, rest, isNested := strings.Cut(key, ".")
	if !isNested {
		return key + ": " + value
	}
	return section + ": {" + nested(rest, value) + "}"
}

// delayBounds are the names that people give to the bound of a timing model.
var delayBounds = []string{"delta", "max-delay", "bound", "delay-bound"}

func isOfTiming(name string) bool {
	return name == "model" || name == "gst" || slices.Contains(delayBounds, normal(name))
}

// timingModel returns the short form of the timing model whose keys the user has put straight under network, or "".
func (a Advisor) timingModel() string {
	network := a.Root.Get("network")
	if network == nil || network.Get("timing") != nil {
		return ""
	}
	var model, gst, delta string
	for _, k := range network.Keys {
		switch name := normal(k.Name); {
		case name == "model":
			model = normal(k.Value.Raw)
		case name == "gst":
			gst = k.Value.Raw
		case slices.Contains(delayBounds, name):
			delta = k.Value.Raw
		}
	}
	switch {
	case strings.HasPrefix(model, "async"):
		return "async"
	case strings.HasPrefix(model, "part") || gst != "":
		if delta != "" {
			return fmt.Sprintf(`"partial(gst=%s, delta=%s)"`, cmp.Or(gst, "20s"), delta)
		}
		return fmt.Sprintf("partial(gst=%s)", cmp.Or(gst, "20s"))
	case strings.HasPrefix(model, "sync") || delta != "":
		return fmt.Sprintf("sync(delta=%s)", cmp.Or(delta, "10ms"))
	}
	return ""
}
