package document

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/nearest"
	"lightcone/internal/text/slip"
	"lightcone/internal/text/spell"
)

// synonyms are groups of names that people use for the same setting. Within a group, earlier names are suggested first.
var synonyms = [][]string{
	{"for", "duration", "down", "length", "lasts", "lasting", "during", "time", "downtime", "runtime"},
	{"at", "start", "when", "time", "after", "begin", "from"},
	{"every", "period", "interval", "frequency", "repeat"},
	{"node", "nodes", "service", "target", "targets", "server", "servers", "host", "hosts", "victim"},
	{"nodes", "instances", "count", "replicas", "servers", "size", "n", "num", "number"},
	{"kind", "type", "fault", "action"},
	{"p", "loss", "probability", "prob", "chance", "drop", "drop-rate", "loss-rate", "packet-loss", "rate"},
	{"latency", "delay", "lag", "rtt"},
	{"timeout", "deadline"},
	{"workers", "threads", "concurrency", "pool"},
	{"rate", "rps", "qps", "load", "throughput"},
	{"retry", "retries", "backoff"},
	{"params", "parameters", "config", "options", "settings"},
	{"protocol", "algorithm"},
	{"metrics", "metric", "measures"},
	{"faults", "failures", "nemesis"},
	{"checks", "invariants", "properties"},
	{"about", "description", "comment"},
	{"calls", "dependencies", "depends-on", "downstream"},
	{"factor", "slowdown", "multiplier"},
	{"by", "offset", "skew", "amount"},
	{"up", "mttf", "mtbf", "uptime"},
	{"down", "mttr", "repair"},
	{"read", "r", "read-quorum"},
	{"write", "w", "write-quorum"},
}

// Synonyms returns the other names that people use for a key, the likeliest first.
func Synonyms(key string) (names []string) {
	for _, group := range synonyms {
		if slices.Contains(group, key) {
			names = append(names, group...)
		}
	}
	return names
}

// maxSuggestions is the maximum number of unknown keys per document for which replacements are tried.
const maxSuggestions = 10

// SuggestKeys rewrites the advice for unknown keys in problems, so that it suggests only replacements that work. It
// renames each unknown key in a copy of the document and calls check on that copy. It tries misspellings, synonyms, and
// keys that are missing from the mapping. For a mapping with a kind, it also lists only the keys of that kind.
func SuggestKeys(root *Value, problems Problems, check func(*Value) Problems) Problems {
	tried := 0
	for i := range problems {
		p := &problems[i]
		if p.mapping == nil || p.mapping.Properties.Len() == 0 {
			continue
		}
		parent, parentPath, key := findKey(root, "$", p.Path)
		if key == nil {
			continue
		}
		u := unknownKey{root, parent, key, parentPath, problems, check}
		keys := keysOf(p.mapping)
		listed := keys
		var meant guess
		tried++
		if tried <= maxSuggestions {
			meant = u.suggestion(keys)
			listed = u.ofKind(keys)
		}
		p.Edit = slip.Rename(key.Name, meant.name)
		p.HasSynonym = meant.isSynonym
		advice := listOf(listed) + meant.advice
		if protocol := root.Get("protocol"); protocol != nil && parentPath == "$.params" {
			advice = wantParameter(protocol.Raw, p.mapping, key.Name, meant.name) + meant.advice
		}
		// Whoever reported the key may have added a remark to the list, which must stay.
		p.Want = strings.Replace(p.Want, OneOf(key.Name, keys), advice, 1)
	}
	return problems
}

// findKey returns the key at a path, with its mapping and the path of that mapping.
func findKey(v *Value, at, path string) (*Value, string, *Key) {
	if !strings.HasPrefix(path, at) {
		return nil, "", nil
	}
	for _, k := range v.Keys {
		if Member(at, k.Name) == path {
			return v, at, k
		}
		if parent, parentPath, key := findKey(k.Value, Member(at, k.Name), path); key != nil {
			return parent, parentPath, key
		}
	}
	for i, item := range v.Items {
		if parent, parentPath, key := findKey(item, Element(at, i), path); key != nil {
			return parent, parentPath, key
		}
	}
	return nil, "", nil
}

// unknownKey is a key that its mapping does not allow.
type unknownKey struct {
	root, parent *Value
	key          *Key
	parentPath   string
	problems     Problems
	check        func(*Value) Problems
}

// renaming is the result of giving an unknown key another name.
type renaming struct {
	refused bool   // the key is not allowed here, whatever its value
	wants   string // the problem with its value, if any
	breaks  bool   // another key of the mapping now has a problem
}

func (u *unknownKey) rename(name string) (r renaming) {
	edited := u.root.Clone()
	parent, _, key := findKey(edited, "$", Member(u.parentPath, u.key.Name))
	parent.Keys = slices.DeleteFunc(parent.Keys, func(k *Key) bool { return k.Name == name }) // a default
	key.Name = name
	path := Member(u.parentPath, name)
	for _, p := range u.check(edited) {
		switch {
		case p.Path == path && p.Line == key.Line && p.Column == key.Column && (key.Line != key.Value.Line || key.Column != key.Value.Column):
			r.refused = true
		case p.Path == path:
			r.wants = cmp.Or(r.wants, p.Want)
		case u.parentPath != "$" && strings.HasPrefix(p.Path, u.parentPath+".") && !strings.HasPrefix(p.Path, path+".") && !strings.HasPrefix(p.Path, path+"["):
			r.breaks = r.breaks || !slices.ContainsFunc(u.problems, func(old Problem) bool { return old.Path == p.Path })
		}
	}
	return r
}

// ofKind returns the keys that are valid for the mapping's kind.
func (u *unknownKey) ofKind(keys []string) []string {
	if u.parent.Key("kind") == nil {
		return keys
	}
	return slices.DeleteFunc(slices.Clone(keys), func(name string) bool { return u.parent.Key(name) == nil && u.rename(name).refused })
}

// isTaken reports whether the user has given the mapping a key. The short clients have further keys, whose values are at
// the position of the key itself.
func (u *unknownKey) isTaken(name string) bool {
	k := u.parent.Key(name)
	if k == nil || u.key.Src.File == SetFile && k.Src != u.key.Src { // an override may replace a key
		return false
	}
	isDefault := k.Line == k.Value.Line && k.Column == k.Value.Column && !k.grafted
	return !isDefault || !strings.HasPrefix(u.parentPath, "$.clients")
}

// guess is the key that the user may have meant.
type guess struct {
	name      string
	advice    string // follows the list of keys
	isSynonym bool
}

// suggestion returns the key that was meant, or the zero guess if no key would work.
func (u *unknownKey) suggestion(keys []string) (best guess) {
	free := slices.DeleteFunc(slices.Clone(keys), u.isTaken)
	got := strings.ToLower(strings.ReplaceAll(u.key.Name, "_", "-"))
	near := nearest.Name(got, free)
	var likely, others []string
	if near != "" && spell.Distance(got, near) <= 1 {
		likely = append(likely, near)
	}
	likely = append(likely, Synonyms(got)...)
	for _, name := range free {
		isReported := slices.ContainsFunc(u.problems, func(p Problem) bool { return p.Path == Member(u.parentPath, name) })
		if isReported && u.parent.Get(name) == nil {
			if slices.Contains(likely, name) { // the best guess, since it also supplies a missing key
				likely = slices.Insert(likely, 0, name)
			}
			others = append(others, name)
		}
	}
	for i, name := range slices.Concat(likely, []string{near}, others) {
		if !slices.Contains(free, name) {
			continue
		}
		advice := fmt.Sprintf("; did you mean %q?", name)
		if name == near {
			advice = "; nearest is " + name
		}
		if len(keys) == 1 {
			advice = ""
		}
		switch r := u.rename(name); {
		case r == renaming{}:
			return guess{name: name, advice: advice, isSynonym: name != near && len(keys) > 1}
		case r.refused || best.advice != "" || i >= len(likely):
		case r.wants != "":
			best = guess{name: name, advice: fmt.Sprintf("; nearest is %s, which needs %s", name, r.wants)}
		case name == near: // a typo may hide another mistake
			best = guess{name: name, advice: advice}
		}
	}
	return best
}
