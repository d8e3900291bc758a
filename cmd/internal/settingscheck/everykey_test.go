package settingscheck

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/testkit/tier"
)

// quickKeys has the keys that are checked outside the full tier, by rig.
var quickKeys = map[string][]string{
	"ricart-agrawala": {"params.load.each", "params.hold"},
	"raft":            {"disk.torn"},
}

// Each key of the schema must change a run, be refused, or get a note. The keys come from the schema and from the command
// list, so a new one needs no edit here unless it is silent. With -v, the test lists every result and every exemption.
func TestEveryKeyActsOrSaysThatItCannot(t *testing.T) {
	t.Chdir(t.TempDir())
	c := &keyCheck{runs: map[string]keyRun{}, tally: map[effect]int{}, used: map[string]bool{}}
	require.NoError(t, json.Unmarshal(experiments.Catalog().Schema(), &c.schema))
	parts := 0
	for _, part := range []struct {
		name  string
		check func(*testing.T)
	}{{"params", c.params}, {"keys", c.generalKeys}, {"systems", c.systems}, {"faults", c.faults}, {"modes", c.modes}} {
		if tier.IsFull() || part.name == "params" || part.name == "keys" {
			t.Run(part.name, func(t *testing.T) { parts++; part.check(t) })
		}
	}
	t.Logf("%d keys in %d runs: %v", c.checked, len(c.runs), c.tally)
	if isWhole := tier.IsFull() && parts == 5 && c.checked == c.found; !isWhole {
		assert.Positive(t, c.checked)
		return
	}
	for _, reason := range slices.Sorted(maps.Keys(untriedKeys)) {
		t.Logf("not tried, %s: %s", reason, untriedKeys[reason])
	}
	for _, e := range exemptions {
		t.Logf("exempt: %s: %s", e.pattern, e.reason)
		assert.True(t, c.used[e.pattern], "no key needs the exemption %q; remove it", e.pattern)
	}
	assert.Less(t, c.tally[isRefused], c.checked/8, "a refusal passes the check; give the keys what they need in keyNeeds")
}

// An effect is what setting a key has done.
type effect string

const (
	changesRun effect = "acts"     // the digest, a figure or the trace is different
	getsNote   effect = "note"     // a new note names the key
	isRefused  effect = "refused"  // every value is an error
	isDormant  effect = "dormant"  // it is silent, but acts in a busier rig
	isSilent   effect = "silent"   // some value is accepted, and none does anything
	hasNoValue effect = "no value" // the test knows no value for its type
)

// A rig is the arguments of the command run, to which a key is added.
type rig []string

func (r rig) with(overrides ...string) rig {
	r = slices.Clone(r)
	for _, o := range overrides {
		r = append(r, "--set", o)
	}
	return r
}

func (r rig) String() string { return commandLine(append([]string{"run"}, r...)) }

// A keyRun is the part of a run that the check compares.
type keyRun struct {
	refusal string
	result  string // the digest, the metrics and the verdicts
	trace   [sha256.Size]byte
	notes   []string
}

type keyCheck struct {
	schema schemaNode
	runs   map[string]keyRun // by command line
	tally  map[effect]int
	used   map[string]bool // the patterns of the exemptions that some key has needed

	found, checked int // keys; they differ if -run has selected only some
}

func (c *keyCheck) run(t *testing.T, r rig) keyRun {
	if run, ok := c.runs[r.String()]; ok {
		return run
	}
	require.NoError(t, os.RemoveAll("out"))
	o := invoke(slices.Concat([]string{"run"}, r, []string{"--data-only", "--shrink", "0", "-o", "out"})...)
	var summary struct {
		Digest   string
		Measures []struct{ ID, Value any }
		Verdicts []struct{ Name, Verdict string }
	}
	run := keyRun{notes: warningsIn(o.stdout)}
	if o.refused() {
		run.refusal = o.stderr
	} else {
		require.NoError(t, json.Unmarshal([]byte(o.stdout), &summary), "%v\n%s", r, o.stderr)
		run.result = fmt.Sprint(summary)
		// The digest leaves out what messages say. The trace has that after its header, and some runs have no trace.
		trace, _ := os.ReadFile("out/trace.jsonl")
		_, events, _ := strings.Cut(string(trace), "\n")
		run.trace = sha256.Sum256([]byte(events))
	}
	c.runs[r.String()] = run
	return run
}

// probe tries values of a key until one changes the run. It returns the effect, and the command or the words that show it.
func (c *keyCheck) probe(t *testing.T, r rig, path string, values []string) (effect, string) {
	r = r.with(prerequisites(path)...)
	before := c.run(t, r)
	if before.refusal != "" {
		return isRefused, before.refusal
	}
	name := path[strings.LastIndex(path, ".")+1:]
	namesKey := regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b|ha[sd] no effect|wall clock`) // a note names no alias
	var note, refusal string
	var silent []rig
	for _, value := range values {
		set := r.with(path + "=" + value)
		after := c.run(t, set)
		isNew := func(n string) bool { return !slices.Contains(before.notes, n) && namesKey.MatchString(n) }
		switch i := slices.IndexFunc(after.notes, isNew); {
		case after.refusal != "":
			refusal = after.refusal
		case after.result != before.result:
			return changesRun, set.String()
		case i >= 0:
			note = after.notes[i]
		case after.trace != before.trace:
			return changesRun, set.String()
		default:
			silent = append(silent, set)
		}
	}
	// If only one word of a choice is accepted, that word is the default.
	isChoice := !slices.ContainsFunc(values, func(v string) bool { return !plainWord.MatchString(v) })
	switch {
	case note != "":
		return getsNote, note
	case refusal != "" && (len(silent) == 0 || len(silent) == 1 && isChoice):
		return isRefused, refusal
	case len(silent) > 0:
		return isSilent, silent[0].String()
	}
	return hasNoValue, r.String()
}

var plainWord = regexp.MustCompile(`^[\w-]+$`)

// check probes a key in a rig. The busier rigs only tell a dormant key from a silent one, and both need an exemption: a key
// that a staged example overrules is dormant too.
func (c *keyCheck) check(t *testing.T, label, path string, values []string, r rig, busier ...rig) {
	if !tier.IsFull() && !slices.Contains(quickKeys[label], path) {
		return
	}
	c.found++
	name := label + " " + strings.ReplaceAll(path, "[0]", "")
	t.Run(name, func(t *testing.T) {
		c.checked++
		got, evidence := c.probe(t, r, path, values)
		for _, other := range busier {
			if got != isSilent {
				break
			}
			if there, _ := c.probe(t, other, path, values); there == changesRun {
				got = isDormant
			}
		}
		c.tally[got]++
		t.Logf("%s: %s", got, strings.TrimSpace(evidence))
		if got == changesRun || got == getsNote || got == isRefused {
			return
		}
		i := slices.IndexFunc(exemptions, func(e exemption) bool { return matches(e.pattern, name) })
		require.GreaterOrEqual(t, i, 0, "%s is %s. Make it act, give it a note or a value, or add an exemption", name, got)
		c.used[exemptions[i].pattern] = true
		t.Logf("exempt: %s", exemptions[i].reason)
	})
}

// matches reports whether a name fits a pattern, in which * stands for any text.
func matches(pattern, name string) bool {
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$").MatchString(name)
}

// A listing is what the command list says about a protocol or a real system.
type listing struct {
	Name, Protocol string
	Bugs           []struct{ Name string }
	Aliases        []struct{ Name, Meaning string }
	Params         []struct {
		Name    string
		Choices []string
	}
}

func listed[T any](t *testing.T, topic string) (list T) {
	require.NoError(t, json.Unmarshal([]byte(invoke("list", topic, "--json").stdout), &list))
	return list
}

func (c *keyCheck) paramsOf(t *testing.T, label, protocol string, r rig, busier ...rig) {
	about := listed[listing](t, protocol)
	choices := map[string][]string{}
	for _, p := range about.Params {
		choices["params."+p.Name] = p.Choices
	}
	for _, bug := range about.Bugs {
		choices["params.bug"] = append(choices["params.bug"], bug.Name)
	}
	for _, k := range c.schema.keys(c.schema.Defs["params-of-"+protocol], "params") {
		if k.path != "params" {
			c.check(t, label, k.path, c.schema.values(k, choices[k.path]...), r, busier...)
		}
	}
}

func isStore(protocol string) bool {
	for _, p := range experiments.Catalog().Protocols() {
		if p.Name == protocol {
			return p.Serves && protocol != "services"
		}
	}
	return false
}

// params tries the parameters of each protocol on the scenario that its name stands for.
func (c *keyCheck) params(t *testing.T) {
	for _, value := range c.schema.Properties["protocol"].Enum {
		p := value.(string)
		starter := rig{"--protocol", p}
		switch {
		case !tier.IsFull() && !slices.ContainsFunc(quickKeys[p], func(key string) bool { return matches("params.*", key) }):
		case isStore(p):
			c.paramsOf(t, p, p, briefly(p), briefly(p).with(busyStore...))
		case p == "services":
			c.paramsOf(t, p, p, rig{p}, starter.with(busyServices...))
		default:
			c.paramsOf(t, p, p, rig{p}, starter, starter.with(busyOther...))
		}
	}
}

// systems tries the parameters and their aliases on each model of a real system, whose timers need a longer run.
func (c *keyCheck) systems(t *testing.T) {
	for _, entry := range listed[[]listing](t, "systems") {
		system := listed[listing](t, entry.Name)
		r := rig{system.Name, "--duration", "40s"}.with("clients.start=5s", "clients.rate=3/s")
		busy := r.with("network.loss=3%", "faults=[{crash: leader, at: 8s, for: 25s}]")
		c.paramsOf(t, system.Name, system.Protocol, r, busy)
		for _, alias := range system.Aliases {
			if !strings.Contains(alias.Meaning, "fault target") {
				c.check(t, system.Name, "params."+alias.Name, []string{"2", "1", "700", "true", "false", "all"}, r, busy)
			}
		}
	}
}

// generalKeys tries the keys that all protocols share, and those of services.
func (c *keyCheck) generalKeys(t *testing.T) {
	untried := strings.Fields(strings.Join(slices.Collect(maps.Values(untriedKeys)), " "))
	var all []schemaKey
	for name, node := range sorted(c.schema.Properties) {
		if !slices.Contains(untried, name) && name != "params" && name != "faults" && name != "services" {
			all = append(all, c.schema.keys(node, name)...)
		}
	}
	for name, node := range sorted(c.schema.Defs["services-service"].Properties) {
		service := "db"
		if slices.Contains(strings.Fields("calls cache messages job replica async endpoints"), name) {
			service = "api"
		}
		all = append(all, c.schema.keys(node, "services."+service+"."+name)...)
	}
	for _, k := range all {
		if !slices.Contains(untried, k.path) {
			r, busy := rigsFor(k.path)
			c.check(t, r[0], k.path, c.schema.values(k), r, busy)
		}
	}
}

// faults tries each kind of fault with each key that it takes. All kinds share the code for when and where, so the crash
// stands in for the others.
func (c *keyCheck) faults(t *testing.T) {
	examples := regexp.MustCompile(`(?m)^ +(\{kind: ([a-z-]+),.*)`).FindAllStringSubmatch(invoke("list", "faults").stdout, -1)
	require.NotEmpty(t, examples)
	shared := strings.Fields("at for node nodes every up down crews trace zero zone")
	for _, m := range examples {
		example, kind := m[1], m[2]
		r := briefly("raft").with("disk.latency=2ms")
		busy := []string{"faults[]={kind: crash, node: 0, at: 2s, for: 100ms}"}
		if strings.Contains(example, "service") {
			r = briefly("services")
			busy = busyServices[:len(busyServices)-1] // without its faults
		}
		r = r.with("faults=[" + example + "]")

		foreign := "faults[0].ppm=1" // the error lists the keys that the kind takes
		if kind == "drift" {
			foreign = "faults[0].key=x"
		}
		taken := regexp.MustCompile(`want only (.*)`).FindStringSubmatch(c.run(t, r.with(foreign)).refusal)
		require.NotNil(t, taken, kind)
		for name, node := range sorted(c.schema.Defs["Fault"].Properties) {
			isTaken := slices.Contains(strings.Fields(strings.ReplaceAll(taken[1], ",", " ")), name)
			if isTaken && (kind == "crash" || !slices.Contains(shared, name)) {
				k := schemaKey{"faults[0]." + name, node}
				own := r.with(faultNeeds[name]...)
				c.check(t, kind, k.path, c.schema.values(k), own, own.with(busy...))
			}
		}
	}
}

// modes requires that a switch of the clients that acts on a store also acts with sites, and in each mode of that store.
func (c *keyCheck) modes(t *testing.T) {
	for _, p := range experiments.Catalog().Protocols() {
		if !isStore(p.Name) {
			continue
		}
		plain := briefly(p.Name)
		modes := map[string]rig{"sites": slices.Concat(plain, twoSites)}
		for _, param := range []string{"reads", "replication", "failover", "writers"} {
			if node := c.schema.Defs["params-of-"+p.Name].Properties[param]; node != nil {
				for _, choice := range node.Enum {
					if choice != node.Default {
						modes[fmt.Sprint(param, "=", choice)] = plain.with(fmt.Sprint("params.", param, "=", choice))
					}
				}
			}
		}
		both := []string{"false", "true"}
		for _, key := range []string{"sticky", "spread", "tokens", "preregister", "repeat"} {
			if got, _ := c.probe(t, plain, "clients."+key, both); got == changesRun {
				for name, r := range sorted(modes) {
					c.check(t, p.Name+":"+name, "clients."+key, both, r)
				}
			}
		}
	}
}
