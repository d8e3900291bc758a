// Package assumed defines the comments by which an imported scenario marks what its traces did not show, and finds them
// again.
//
//	workers: 100 # assumed: enough that no request waits
//	calls:
//	  - ads # assumed: no fallback, no retries, no timeout
//
// A mark is resolved when the scenario or an override gives the setting, or when its words are deleted.
package assumed

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/input/document"
)

// Kind is a sort of setting that traces may not show.
type Kind string

// The kinds of assumptions.
const (
	Instances    Kind = "instances"
	HealthChecks Kind = "health-checks"
	Fallback     Kind = "fallback"
	Retries      Kind = "retries"
	Timeout      Kind = "timeout"
	Workers      Kind = "workers"
	Rate         Kind = "rate"
	Independence Kind = "independence" // the scenario samples calls independently, and the traces disagree
)

// The words of the marks. They follow Prefix in a comment.
const (
	Prefix         = "assumed: "
	OneInstance    = "one instance"
	NoHealthChecks = "no health checks"
	NoFallback     = "no fallback"
	NoRetries      = "no retries"
	RetryLimit     = "the retry policy and its limit"
	NoTimeout      = "no timeout"
	AmpleWorkers   = "enough that no request waits"
	Independent    = "independent calls"
)

// Comment returns the comment for the given words, or "" if there are none.
func Comment(words ...string) string {
	if len(words) == 0 {
		return ""
	}
	return Prefix + strings.Join(words, ", ")
}

// Mark is an assumption that a scenario still makes.
type Mark struct {
	Kind     Kind
	Service  string // the service or the callee; empty for the clients' settings
	Endpoint string // of the callee
	Caller   string // for a call
	Path     string // of the service, the call or the clients, as an override writes it
	Line     int
	// Count is the number of attempts or of workers that is assumed. It is 0 for no retries, and for ample workers.
	Count  int
	Detail string // for Independence: what the traces show
}

// UnknownWorkers reports whether the mark is on a number of workers that is only a placeholder.
func (m Mark) UnknownWorkers() bool { return m.Kind == Workers && m.Count == 0 }

// topics names each kind of assumption, in the order in which reports list the kinds.
var topics = []struct {
	kind Kind
	name string
}{
	{Instances, "numbers of instances"},
	{HealthChecks, "health checks"},
	{Fallback, "fallbacks"},
	{Retries, "retries"},
	{Timeout, "timeouts"},
	{Workers, "numbers of workers"},
	{Rate, "the real load"},
	{Independence, "how calls depend on each other"},
}

// Topics names the kinds of assumptions that occur in a list.
func Topics(marks []Mark) []string {
	var names []string
	for _, t := range topics {
		if slices.ContainsFunc(marks, func(m Mark) bool { return m.Kind == t.kind }) {
			names = append(names, t.name)
		}
	}
	return names
}

// Find returns the marks of a valid scenario that are not resolved.
func Find(root *document.Value) []Mark {
	var f finder
	for _, k := range root.Get("services").Keys {
		f.service(k)
	}
	if k := root.Key("clients"); k != nil {
		f.options(Mark{Path: "clients", Line: k.Line}, k.Value, comment(k.Src, k.Line))
		if v := k.Value.Given("workload.rate"); v != nil && comment(v.Src, v.Line) != "" {
			f.add(Rate, Mark{Path: "clients", Line: v.Line})
		}
	}
	return f.marks
}

type finder struct{ marks []Mark }

func (f *finder) add(kind Kind, m Mark) {
	m.Kind = kind
	f.marks = append(f.marks, m)
}

// marked matches a comment from the word "assumed" on. A quote after the word shows that it is part of a name.
var marked = regexp.MustCompile(`(?:^|\s)#(?:[^"]*;)?\s*(assumed\b[^"]*)$`)

// comment returns the mark on a line, or "".
func comment(src *document.Source, line int) string {
	if src == nil || src.File == document.SetFile || line < 1 || line > len(src.Lines) {
		return ""
	}
	if match := marked.FindStringSubmatch(src.Lines[line-1]); match != nil {
		return strings.TrimSpace(match[1])
	}
	return ""
}

// placeholder matches the numbers of workers that the importer writes. Any other number is the user's.
var placeholder = regexp.MustCompile(`^100+$`)

func (f *finder) service(k *document.Key) {
	path := fmt.Sprintf("services[%s]", document.Quoted(k.Name))
	at := func(line int) Mark { return Mark{Service: k.Name, Path: path, Line: line} }
	if key := k.Value.Key("instances"); key != nil {
		text := comment(key.Src, key.Line)
		overridden := key.Value.Src != key.Src
		if strings.Contains(text, OneInstance) && key.Value.Raw == "1" && !overridden && k.Value.Get("scale") == nil {
			f.add(Instances, at(key.Line))
		}
		if strings.Contains(text, NoHealthChecks) && k.Value.Get("health") == nil && k.Value.Get("outliers") == nil {
			f.add(HealthChecks, at(key.Line))
		}
	}
	if v := k.Value.Get("workers"); v != nil {
		m := at(v.Line)
		switch text := comment(v.Src, v.Line); {
		case text == "":
		case !strings.Contains(text, AmpleWorkers): // the user has marked an estimate
			m.Count, _ = strconv.Atoi(v.Raw)
			m.Count = max(m.Count, 1)
			f.add(Workers, m)
		case placeholder.MatchString(v.Raw):
			f.add(Workers, m)
		}
	}
	if len(k.Value.Keys) > 0 {
		for line := k.Line + 1; line < k.Value.Keys[0].Line; line++ {
			if _, detail, ok := strings.Cut(comment(k.Src, line), Independent); ok {
				m := at(line)
				m.Detail = strings.Trim(detail, " ()")
				f.add(Independence, m)
			}
		}
	}
	f.calls(k.Name, path+".calls", k.Value.Get("calls"))
	if endpoints := k.Value.Get("endpoints"); endpoints != nil {
		for _, e := range endpoints.Keys {
			f.calls(k.Name, fmt.Sprintf("%s.endpoints[%s].calls", path, document.Quoted(e.Name)), e.Value.Get("calls"))
		}
	}
}

// calls finds the marks in a list of calls, which may be nil.
func (f *finder) calls(caller, path string, list *document.Value) {
	if list == nil {
		return
	}
	for i, v := range list.Items {
		m := Mark{Service: v.Raw, Caller: caller, Path: document.Element(path, i), Line: v.Line}
		f.calls(caller, m.Path+".at-once", v.Get("at-once"))
		f.calls(caller, m.Path+".one-of", v.Get("one-of"))
		if to := v.Get("to"); to != nil {
			m.Service = to.Raw
		}
		if endpoint := v.Get("endpoint"); endpoint != nil {
			m.Endpoint = endpoint.Raw
		}
		if m.Service != "" {
			f.options(m, v, comment(v.Src, v.Line))
		}
	}
}

// options finds the marks of a call or of the clients.
func (f *finder) options(m Mark, v *document.Value, text string) {
	open := func(words string, keys ...string) bool {
		return strings.Contains(text, words) && !slices.ContainsFunc(keys, func(key string) bool { return v.Get(key) != nil })
	}
	if open(NoFallback, "fallback", "wait") {
		f.add(Fallback, m)
	}
	if open(NoTimeout, "timeout", "deadline") {
		f.add(Timeout, m)
	}
	if open(NoRetries, "retry") {
		f.add(Retries, m)
	}
	if attempts := v.Given("retry.attempts"); attempts != nil && attempts.Src == v.Src && open(RetryLimit) {
		m.Count, _ = strconv.Atoi(attempts.Raw)
		f.add(Retries, m)
	}
}
