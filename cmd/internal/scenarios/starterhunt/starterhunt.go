// Package starterhunt writes the scenario that hunts a protocol: its starter, with the faults that its declaration allows.
package starterhunt

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/faults"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/text/prose"
)

// onRequest has the faults that a hunt may leave out by default, and that the user can add.
var onRequest = kinds.All().Where(func(k kinds.Kind) bool { return k.Row().WhyNotByDefault != "" && k.Row().Request != "" })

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
	var requested kinds.List
	for _, name := range also {
		i := slices.Index(Requests(), name)
		if i < 0 {
			return nil, nil, fmt.Errorf("lightcone: --also has %q, want some of %s", name, prose.And(Requests()))
		}
		requested = append(requested, onRequest[i])
	}

	// The message faults are narrower than an override of the whole network, so they apply after it. The other overrides come
	// last, win, and keep a swarm from varying their keys.
	w := &writer{starter: starter}
	var later []string
	for _, set := range starter.Set() {
		switch precedence.Path(set) {
		case "network":
			w.sets = append(w.sets, set)
			later = append(later, networkKeys(starter)...)
			later = append(later, w.reorderingAdversary(set)...)
		case "clients.rate": // a swarm knows the keys that it must not vary only by their long names
			later = append(later, overrideOf(starter, "clients.workload.rate")...)
		case "clients.reads":
			later = append(later, overrideOf(starter, "clients.workload.mix")...)
		default:
			later = append(later, set)
		}
	}
	w.setDuration()
	keepsOrder := choosesOrder(starter.Set()) || choosesOrder(starter.Declaration().Starter.Set) && starter.Network.FIFO
	keys, added := faults.Keys(faults.Starter{Scenario: starter, Instance: in, Length: w.duration, Also: requested, KeepsOrder: keepsOrder})
	w.sets = append(w.sets, keys...)
	w.addClients()

	name := starter.Name + ".yaml"
	text, err := starter.Catalog().Rewritten(os.DirFS("."), name, starter.Source(), w.sets, false)
	if err != nil {
		return nil, nil, err
	}
	s, err := starter.Catalog().ReadIn(os.DirFS("."), name, []byte(text), later...)
	return s, added, err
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

// writer collects the overrides that turn a starter into a hunt.
type writer struct {
	starter  *scenario.Scenario
	duration time.Duration // of the hunt's runs
	sets     []string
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
