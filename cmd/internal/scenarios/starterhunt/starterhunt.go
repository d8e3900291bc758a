// Package starterhunt writes the scenario that hunts a protocol: its starter, with the faults that its declaration allows.
package starterhunt

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/declared"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// onRequest has the faults that a hunt leaves out by default. A protocol that declares nothing would allow them, and few
// protocols survive them.
var onRequest = kinds.List{kinds.TornWrites, kinds.LostDisks, kinds.CorruptDisks, kinds.Lies}

// Requests returns the names of the faults that are added only on request, each as one word.
func Requests() []string {
	return prose.Strings(onRequest, func(k kinds.Kind) string { return strings.ReplaceAll(k.String(), " ", "-") })
}

// Applies reports whether a starter runs event handlers, and leaves the choice of faults to the hunt. Further faults could
// take a run with the user's own outside the protocol's assumptions.
func Applies(starter *scenario.Scenario) bool {
	return starter.System() == nil && starter.Duration > 0 && !overrides(starter.Set(), "faults") && !overrides(starter.Set(), "domains")
}

// overrides reports whether one of some overrides begins with a key.
func overrides(sets []string, key string) bool {
	return slices.ContainsFunc(sets, func(set string) bool { return strings.HasPrefix(set, key) })
}

// Of returns the hunt of a starter, and its kinds of faults. also has some of [Requests]. The starter's overrides still apply.
func Of(starter *scenario.Scenario, also []string) (*scenario.Scenario, kinds.List, error) {
	in, err := starter.Declaration().Build(starter.Params, starter.NodeCount())
	if err != nil {
		return nil, nil, err
	}
	w := &writer{starter: starter, model: declared.Model(in.Assumes)}
	w.allowed = kinds.All().Without(declared.Excluded(in.Assumes)...).Without(onRequest...)
	for _, name := range also {
		i := slices.Index(Requests(), name)
		if i < 0 {
			return nil, nil, fmt.Errorf("lightcone: --also has %q, want some of %s", name, prose.And(Requests()))
		}
		w.allowed = append(w.allowed, onRequest[i])
	}

	// The message faults are narrower than an override of the whole network, so they apply after it. The other overrides come
	// last, win, and keep a swarm from varying their keys.
	var later []string
	for _, set := range starter.Set() {
		switch precedence.Path(set) {
		case "network":
			w.sets = append(w.sets, set)
			later = append(later, networkKeys(starter)...)
			later = append(later, w.reorderingAdversary(set)...)
		case "clients.rate": // as a short form, it would give the hunt's clients the defaults of the short ones
			later = append(later, overrideOf(starter, "clients.workload.rate")...)
		case "clients.reads":
			later = append(later, overrideOf(starter, "clients.workload.mix")...)
		default:
			later = append(later, set)
		}
	}
	w.set("faults=null") // a starter's own fault is a demonstration at a fixed time
	w.setDuration()
	w.addMessageFaults()
	w.addReordering()
	w.addNodeFaults()
	w.addClockFaults()
	w.addDiskFaults()
	w.addBudget(in)
	w.addClients()

	name := starter.Name + ".yaml"
	text, err := starter.Catalog().Rewritten(os.DirFS("."), name, starter.Source(), w.sets, false)
	if err != nil {
		return nil, nil, err
	}
	s, err := starter.Catalog().ReadIn(os.DirFS("."), name, []byte(text), later...)
	return s, kinds.All().Where(w.added.Has), err
}

// networkKeys returns an override for each key of a starter's network that has none, so that a swarm leaves it as it is.
func networkKeys(starter *scenario.Scenario) (sets []string) {
	network := starter.Document().Get("network")
	if network == nil {
		return nil
	}
	for _, k := range network.Keys {
		path := "network." + k.Name
		isPresetOrder := path == "network.fifo" && !choosesOrder(starter.Set())
		if !overrides(starter.Set(), path) && !isPresetOrder {
			sets = append(sets, document.Override{Path: path, Value: k.Value}.String())
		}
	}
	return sets
}

// choosesOrder reports whether one of some overrides spells out network.fifo. The presets lan and wan have that key too, but
// they are chosen for their latency.
func choosesOrder(sets []string) bool {
	return slices.ContainsFunc(sets, func(set string) bool {
		o, _ := document.ParseOverride(set) // the starter has been read
		return o.Path == "network.fifo" || o.Path == "network" && o.Value.Get("fifo") != nil
	})
}

// reorderingAdversary returns the overrides that make the preset async or partial hold back single messages. Its stalled links
// are fair for measuring, but reorder little, and so find fewer bugs. network is the override of the whole network.
func (w *writer) reorderingAdversary(network string) []string {
	isPreset := !strings.Contains(network, "{") && !overrides(w.starter.Set(), "network.timing")
	stalls := w.starter.Document().Given("network.timing.starved") != nil
	if !isPreset || !stalls || w.starter.Network.FIFO {
		return nil
	}
	return []string{"network.timing.starved=null", "network.timing.held=0.2"}
}

// overrideOf returns the override that gives a key the value that it has in a starter, or nothing if it has none.
func overrideOf(starter *scenario.Scenario, path string) []string {
	v := starter.Document().Given(path)
	if v == nil {
		return nil
	}
	return []string{document.Override{Path: path, Value: v}.String()}
}

// writer collects the overrides that turn a starter into a hunt. Its rates are rough, since a swarm varies them widely.
type writer struct {
	starter *scenario.Scenario
	model   *adversary.Model
	allowed kinds.List

	duration time.Duration // of the hunt's runs

	sets   []string
	added  kinds.List
	faults int // the number of elements of the key faults
}

func (w *writer) set(format string, args ...any) {
	w.sets = append(w.sets, fmt.Sprintf(format, args...))
}

// setDuration lengthens a starter that lasts only a few message delays, such as one that must fit in a diagram. The faults
// follow the duration, so they would otherwise come so often that hardly any message arrives.
func (w *writer) setDuration() {
	w.duration = time.Duration(w.starter.Duration)
	least := 100 * w.starter.MessageDelay()
	if w.duration < least && !overrides(w.starter.Set(), "duration") {
		w.duration = least
		w.set("duration=%s", amount.Short(least))
	}
}

// part returns a part of the hunt's duration, which is the only time scale that every protocol has.
func (w *writer) part(parts time.Duration) string {
	return amount.Short(max((w.duration / parts).Round(time.Microsecond), time.Microsecond))
}

// wants reports whether to add a fault, given its key or its kind in a scenario. A swarm skips the features whose guarantees a
// fault voids, and a lease hides more bugs than a clock jump finds.
func (w *writer) wants(k kinds.Kind, written string) bool {
	voids := func(f declare.Feature) bool {
		return slices.ContainsFunc(f.Cases, func(c declare.Case) bool { return slices.Contains(c.Unless, written) })
	}
	return w.allowed.Has(k) && (onRequest.Has(k) || !slices.ContainsFunc(w.starter.Declaration().Features, voids))
}

// addKey adds a fault that is a key of the scenario, unless that key has a value.
func (w *writer) addKey(k kinds.Kind, key, value string) {
	if w.wants(k, key) && w.starter.Document().Given(key) == nil {
		w.set("%s=%s", key, value)
		w.added = append(w.added, k)
	}
}

// addFault adds an element of the key faults, which recurs some number of times in a run.
func (w *writer) addFault(k kinds.Kind, written string, times time.Duration, keys ...string) {
	if !w.wants(k, written) {
		return
	}
	keys = append([]string{"kind: " + written, fmt.Sprintf(`up: "exponential(mean=%s)"`, w.part(times))}, keys...)
	w.set("faults[]={%s}", strings.Join(slices.DeleteFunc(keys, func(key string) bool { return key == "" }), ", "))
	w.added = append(w.added, k)
	w.faults++
}

func (w *writer) down(parts time.Duration) string {
	return fmt.Sprintf(`down: "exponential(mean=%s)"`, w.part(parts))
}

func (w *writer) addMessageFaults() {
	if w.starter.Network.Timing != nil { // the timing model decides the fate of each message
		return
	}
	w.addKey(kinds.Lost, "network.loss", "4%")
	if w.starter.Clients == nil || w.hasTokens() || w.starter.NodeCount() > 1 { // a lone server would just execute both copies
		w.addKey(kinds.Duplicated, "network.duplicate", "4%")
	}
	w.addKey(kinds.Late, "network.reorder", fmt.Sprintf(`{share: 4%%, by: "uniform(%s, %s)"}`, w.part(2500), w.part(200)))
	if w.starter.NodeCount() > 1 {
		w.addFault(kinds.Partitions, "partition", 25, w.down(50), w.shapes())
	}
}

// addReordering lets messages overtake each other, unless the protocol needs their order or somebody has chosen it.
func (w *writer) addReordering() {
	if choosesOrder(w.starter.Set()) || choosesOrder(w.starter.Declaration().Starter.Set) && w.starter.Network.FIFO {
		return
	}
	reorders := w.wants(kinds.Reordered, "network.fifo")
	w.set("network.fifo=%t", !reorders)
	if reorders {
		w.added = append(w.added, kinds.Reordered)
	}
}

func (w *writer) shapes() string {
	if w.starter.NodeCount() < 3 {
		return "shapes: [one, one-way]"
	}
	return "shapes: [halves, split, one, one-way, bridge]"
}

// mayFail returns the nodes that the protocol allows to crash or to lie.
func (w *writer) mayFail() (ids []string) {
	for id := range w.starter.NodeCount() {
		if !slices.Contains(w.model.NeverCrash, sim.NodeID(id)) {
			ids = append(ids, fmt.Sprint(id))
		}
	}
	return ids
}

// targets returns the key that confines a fault to some nodes, or "" if those are all nodes.
func (w *writer) targets(ids []string) string {
	if len(ids) == w.starter.NodeCount() {
		return ""
	}
	return "nodes: [" + strings.Join(ids, ", ") + "]"
}

// varyFaulty makes a swarm choose which size nodes are faulty in each run. The faults from the index first on all hit the same
// group, since together they must stay within MaxFaulty. The groups do not overlap, except that the last one wraps around, so
// the scenario grows only in proportion to the nodes.
func (w *writer) varyFaulty(first int, ids []string, size int) {
	if first == w.faults || size == len(ids) {
		return
	}
	const maxCases = 1000 // a scenario refuses a larger mapping, so a huge cluster gets evenly spaced groups
	step := max(size, (len(ids)+maxCases-1)/maxCases)
	ring := slices.Concat(ids, ids)
	var cases []string
	for start := 0; start < len(ids); start += step {
		group := ring[start : start+size]
		var keys []string
		for i := first; i < w.faults; i++ {
			keys = append(keys, fmt.Sprintf(`"faults[%d].nodes": [%s]`, i, strings.Join(group, ", ")))
		}
		cases = append(cases, fmt.Sprintf("from-n%s: {%s}", group[0], strings.Join(keys, ", ")))
	}
	w.set("swarm.faulty={cases: {%s}}", strings.Join(cases, ", "))
}

func (w *writer) addNodeFaults() {
	w.addFault(kinds.Pauses, "pause", 5, w.down(200))

	ids := w.mayFail()
	if ids == nil {
		return
	}
	// A budget limits only the nodes that are faulty at once, but MaxFaulty counts those of the whole run.
	size := min(max(w.model.MaxFaulty, 1), len(ids))
	faulty := w.targets(ids[:size])
	first := w.faults
	if w.model.CrashesAreFaulty {
		w.addCrashes(faulty)
	} else {
		w.addCrashes(w.targets(ids))
		first = w.faults
	}
	w.addFault(kinds.LostDisks, "disk-lost", 10, w.down(100), faulty)
	w.addFault(kinds.CorruptDisks, "rot", 20, faulty)
	w.addFault(kinds.Lies, "lie", 1000, w.down(10), "how: random", faulty) // a protocol may be done within milliseconds
	w.varyFaulty(first, ids, size)
}

// addCrashes adds crashes of the nodes that the key crashing names.
func (w *writer) addCrashes(crashing string) {
	isSynchronous := w.model.MaxDelay > 0
	switch {
	case w.allowed.Has(kinds.CrashRecovery) && isSynchronous && w.model.CrashesAreFaulty:
		// In synchronous rounds, only a crash in the middle of a broadcast leaves the others with different views. Such a
		// crash waits for a handler only until the restart, so the outage is long.
		w.addFault(kinds.CrashRecovery, "crash", 12, w.down(2), fmt.Sprint("effect: ", w.starter.NodeCount()-1), crashing)
	case w.allowed.Has(kinds.CrashRecovery):
		w.addFault(kinds.CrashRecovery, "crash", 12, w.down(100), crashing)
	default:
		w.addFault(kinds.CrashStop, "stop", 10, crashing)
	}
}

func (w *writer) addClockFaults() {
	if most := w.model.MaxOffset; most > 0 { // any clock fault could exceed the bound
		if w.starter.Document().Given("clocks.offset") == nil {
			w.set("clocks.offset=-%[1]s..%[1]s", amount.Short(most))
		}
		return
	}
	ppm := 100 // a poor quartz
	if w.model.BoundedClocks {
		ppm = min(ppm, w.model.MaxDrift)
	}
	w.addKey(kinds.Drift, "clocks.drift", fmt.Sprintf("-%[1]dppm..%[1]dppm", ppm))
	w.addFault(kinds.Jumps, "clock-step", 5, fmt.Sprintf(`by: "uniform(%s, %s)"`, w.part(2500), w.part(200)))
	w.addFault(kinds.WallSteps, "wall-step", 10, fmt.Sprintf(`by: "uniform(-%[1]s, %[1]s)"`, w.part(500)))
}

func (w *writer) addDiskFaults() {
	if w.model.MaxDelay == 0 { // a message waits for the writes before it, and would be late
		w.addKey(kinds.SlowWrites, "disk.latency", "200us..4ms")
	} else {
		w.addKey(kinds.TornWrites, "disk.latency", "10us") // only a write in flight can tear
	}
	w.addKey(kinds.TornWrites, "disk.kept", "30%")
	w.addKey(kinds.TornWrites, "disk.torn", "30%")
}

// addBudget leaves a majority running if crashes last, and leaves time for the liveness properties.
func (w *writer) addBudget(in declare.Instance) {
	if w.added.Has(kinds.CrashStop) && !w.model.CrashesAreFaulty {
		voters := w.starter.NodeCount() - len(in.Learners)
		w.set("budget={f: %d, of: stopped}", max((voters-1)/2, 1))
	}
	if w.faults > 0 && slices.ContainsFunc(in.Properties, func(p sim.Property) bool { return p.Mode == sim.Eventually }) {
		w.set("budget.healed=%s", w.part(4))
	}
}

func (w *writer) hasTokens() bool { return w.starter.Clients.Tokens }

// addClients replaces clients that measure a store with ones that contend for a few keys.
func (w *writer) addClients() {
	p := w.starter.Declaration()
	if w.starter.Clients == nil || overrides(p.Starter.Set, "clients") {
		return
	}
	timeout := time.Duration(w.starter.Clients.Timeout)
	count := 4
	if overrides(w.starter.Set(), "clients.rate") { // it has been divided among the starter's clients
		count = w.starter.Clients.Count
	}
	keys := fmt.Sprintf("count: %d, timeout: %s", count, amount.Short(timeout))
	mix := []string{"get: 4", "put: 4"}
	if w.hasTokens() { // without them, a retry would take effect twice
		keys += fmt.Sprintf(", deadline: %s, tokens: true, sticky: true, retry: {policy: full-jitter, base: %s, cap: %s}",
			amount.Short(16*timeout), amount.Short(timeout/50), amount.Short(timeout))
		mix = append(mix, "append: 1", "cas: 1")
	}
	mix = slices.DeleteFunc(mix, func(entry string) bool {
		operation, _, _ := strings.Cut(entry, ":")
		return slices.Contains(p.Refuses, operation)
	})
	workload := fmt.Sprintf(`{think: "exponential(mean=%s)", keys: {count: 3}, mix: {%s}}`, amount.Short(timeout/5), strings.Join(mix, ", "))
	if overrides(w.starter.Set(), "clients.workload") || overrides(w.starter.Set(), "clients.rate") {
		workload = w.starter.Document().Given("clients.workload").Typable() // the override may fit only the starter's open loop
	}
	w.set("clients={%s, workload: %s}", keys, workload)
}
