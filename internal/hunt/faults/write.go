package faults

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/declared"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Starter is a protocol's starter that is to get faults.
type Starter struct {
	*scenario.Scenario
	Instance declare.Instance

	Length     time.Duration // of the hunt's runs
	Also       kinds.List    // the faults that the user has requested
	KeepsOrder bool          // somebody has chosen network.fifo
}

// Keys returns the overrides that give a starter the faults of its protocol's model, and the kinds that they add.
func Keys(s Starter) (sets []string, added kinds.List) {
	w := &writer{Starter: s, model: declared.Model(s.Instance.Assumes)}
	w.hunted = append(declared.Hunted(s.Instance.Assumes), s.Also...)
	w.set("faults=null") // a starter's own fault is a demonstration at a fixed time
	if !s.KeepsOrder {
		w.set("network.fifo=true") // until the row of reordered messages allows them
	}
	for _, k := range kinds.All().Where(w.hunted.Has) {
		if write := table[k].write; write != nil {
			w.kind = k
			write(w)
		}
	}
	w.duplicateReplies()
	w.boundOffsets()
	w.varyFaulty()
	w.endFaults()
	return w.sets, kinds.All().Where(w.added.Has)
}

// writer collects the overrides that turn a starter into a hunt. Its rates are rough, since a swarm varies them widely. Its
// distributions have no maximum unless the model has one, so that the adversary can follow the protocol's timers.
type writer struct {
	Starter
	model  *adversary.Model
	hunted kinds.List
	kind   kinds.Kind // of the row that is being written

	sets  []string
	added kinds.List

	// These count or index the elements of the key faults.
	faults     int
	restarting []int // the crashes that end in a restart
	onFaulty   []int // the faults that count toward MaxFaulty
}

func (w *writer) late() {
	if w.Network.Timing != nil { // the timing model decides the fate of each message
		return
	}
	if w.model.MaxDelay == 0 {
		w.addKey("network.reorder", fmt.Sprintf(`{share: 4%%, by: "exponential(mean=%s)"}`, w.part(400)))
		return
	}
	// The rest of the bound is for the usual latency, and for the writes that a message waits for.
	room := w.model.MaxDelay - w.model.MaxDelay/200 - w.MessageDelay()*105/100
	if room < time.Microsecond {
		return
	}
	// A timeout that is slightly too short fails only at the bound. On a lossy network, though, the bound only limits the life
	// of a message, and the protocol need not make progress at that pace.
	share := "4%"
	if w.model.ReliableLinks || w.model.Stabilizes {
		share = "30%"
	}
	most := room.Truncate(time.Microsecond)
	w.addKey("network.reorder", fmt.Sprintf(`{share: %s, by: "mixture(0.7: %[2]v, 0.3: uniform(0s, %[2]v))"}`, share, most))
}

func (w *writer) lost() {
	if w.Network.Timing == nil {
		w.addKey("network.loss", "4%")
	}
}

func (w *writer) duplicated() {
	executesBoth := w.Clients != nil && !w.Clients.Tokens && w.NodeCount() == 1 // a lone server cannot tell the copies apart
	if w.Network.Timing == nil && !executesBoth {
		w.addKey("network.duplicate", "4%")
	}
}

// duplicateReplies duplicates the messages of a store without sessions that cannot repeat a request. Trial runs show their types.
func (w *writer) duplicateReplies() {
	if w.model.NoDuplicatesOf == nil || w.Network.Timing != nil || w.Document().Given("network.duplicate") != nil {
		return
	}
	cfg, _, err := Pilot(w.Scenario)
	if err != nil { // the hunt reports it
		return
	}
	model := *w.model
	model.Servers = w.NodeCount()
	profile, err := adversary.LearnScenario(cfg, &model, []sim.Config{cfg})
	if err != nil || len(profile.Replies()) == 0 {
		return
	}
	w.kind = kinds.Duplicated
	w.addKey("network.duplicate", "20%") // a vote may have to count twice at several servers, and the other messages are spared
	w.set("network.duplicate-types=[%s]", strings.Join(prose.Strings(profile.Replies(), strconv.Quote), ", "))
}

func (w *writer) reordered() {
	if !w.KeepsOrder {
		w.set("network.fifo=false")
		w.added = append(w.added, w.kind)
	}
}

func (w *writer) partitions() {
	if w.Network.Timing != nil || w.NodeCount() < 2 {
		return
	}
	shapes := "shapes: [halves, split, one, one-way, bridge]"
	if w.NodeCount() < 3 {
		shapes = "shapes: [one, one-way]"
	}
	w.addFault("partition", 25, w.down(50), shapes)
}

func (w *writer) stops() {
	if !w.hunted.Has(kinds.CrashRecovery) { // otherwise a long crash does as much
		w.addCrash("stop", 3)
	}
}

func (w *writer) crashes() {
	keys := []string{w.down(100)}
	if w.model.MaxDelay > 0 && w.model.CrashesAreFaulty {
		// In synchronous rounds, only a crash in the middle of a broadcast leaves the others with different views. Such a
		// crash waits for a handler only until the restart, so the outage is long.
		keys = []string{w.down(2), fmt.Sprint("effect: ", w.NodeCount()-1)}
	}
	if len(w.mayFail()) > 0 {
		w.restarting = append(w.restarting, w.faults)
		w.addCrash("crash", 12, keys...)
	}
}

func (w *writer) reboots() {
	for _, i := range w.restarting {
		w.set("faults[%d].reboot=%s", i, rebootShare)
		w.added = append(w.added, w.kind)
	}
}

// rebootShare is the share of the restarts that reset the clock.
const rebootShare = "30%"

func (w *writer) clientCrashes() {
	if w.Clients == nil {
		return
	}
	keys := []string{w.down(100), "nodes: [clients]"}
	if w.hunted.Has(kinds.Reboots) {
		keys = append(keys, "reboot: "+rebootShare)
	}
	w.addFault("crash", 5, keys...)
}

func (w *writer) pauses() { w.addFault("pause", 5, w.down(200)) }

func (w *writer) drift() {
	if w.hasBoundedOffsets() {
		return
	}
	if w.model.BoundedClocks { // a lease that is slightly too long fails only between the fastest clock and the slowest
		w.addKey("clocks.drift", fmt.Sprintf(`"empirical(-%[1]dppm, %[1]dppm)"`, w.model.MaxDrift))
		return
	}
	w.addKey("clocks.drift", "-100ppm..100ppm") // a poor quartz
}

func (w *writer) jumps() {
	if !w.hasBoundedOffsets() {
		w.addFault("clock-step", 5, fmt.Sprintf(`by: "exponential(mean=%s)"`, w.part(400)))
	}
}

func (w *writer) wallSteps() {
	if !w.hasBoundedOffsets() {
		w.addFault("wall-step", 10, fmt.Sprintf(`by: "normal(mean=0s, sd=%s)"`, w.part(800)))
	}
}

// hasBoundedOffsets reports whether the model has MaxOffset, which rules out the faults of clocks; see table.
func (w *writer) hasBoundedOffsets() bool { return w.model.MaxOffset > 0 }

// boundOffsets puts the wall clocks at the ends of MaxOffset.
func (w *writer) boundOffsets() {
	if w.hasBoundedOffsets() && w.Document().Given("clocks.offset") == nil {
		w.set(`clocks.offset="empirical(-%[1]s, %[1]s)"`, w.model.MaxOffset)
	}
}

func (w *writer) slowWrites() {
	if w.model.MaxDelay == 0 {
		w.addKey("disk.latency", "200us..4ms")
		return
	}
	most := max(w.model.BriefWrite(), time.Microsecond)
	w.addKey("disk.latency", fmt.Sprintf("%v..%v", most/20, most))
}

func (w *writer) tornWrites() {
	if !w.hunted.Has(kinds.SlowWrites) { // only a write in flight can tear
		w.addKey("disk.latency", "10us")
	}
	w.addKey("disk.kept", "30%")
	w.addKey("disk.torn", "30%")
}

func (w *writer) lostDisks() { w.addOnFaulty("disk-lost", 10, w.down(100)) }

func (w *writer) corruptDisks() { w.addOnFaulty("rot", 20) }

func (w *writer) lies() {
	w.addOnFaulty("lie", 1000, w.down(10), "how: random") // a protocol may be done within milliseconds
}

func (w *writer) set(format string, args ...any) {
	w.sets = append(w.sets, fmt.Sprintf(format, args...))
}

// part returns a part of the hunt's duration, which is the only time scale that every protocol has.
func (w *writer) part(parts time.Duration) string {
	return amount.Short(max((w.Length / parts).Round(time.Microsecond), time.Microsecond))
}

func (w *writer) down(parts time.Duration) string {
	return fmt.Sprintf(`down: "exponential(mean=%s)"`, w.part(parts))
}

// addKey adds a fault that is a key of the scenario, unless that key has a value.
func (w *writer) addKey(key, value string) {
	if w.Document().Given(key) == nil {
		w.set("%s=%s", key, value)
		w.added = append(w.added, w.kind)
	}
}

// addFault adds an element of the key faults, which recurs some number of times in a run.
func (w *writer) addFault(written string, times time.Duration, keys ...string) {
	keys = append([]string{"kind: " + written, fmt.Sprintf(`up: "exponential(mean=%s)"`, w.part(times))}, keys...)
	w.set("faults[]={%s}", strings.Join(keys, ", "))
	w.added = append(w.added, w.kind)
	w.faults++
}

// addCrash is like addFault, for the servers that may crash.
func (w *writer) addCrash(written string, times time.Duration, keys ...string) {
	if w.model.CrashesAreFaulty {
		w.addOnFaulty(written, times, keys...)
	} else if ids := w.mayFail(); len(ids) > 0 {
		w.addFault(written, times, append(keys, w.targets(ids)...)...)
	}
}

// addOnFaulty is like addFault, for a fault that counts toward MaxFaulty. A budget would limit only the nodes that are faulty at
// once, and not those of the whole run, so all such faults hit one group of servers.
func (w *writer) addOnFaulty(written string, times time.Duration, keys ...string) {
	if ids := w.mayFail(); len(ids) > 0 {
		w.onFaulty = append(w.onFaulty, w.faults)
		w.addFault(written, times, append(keys, w.targets(ids[:w.faultyCount()])...)...)
	}
}

// mayFail returns the servers that the protocol allows to crash or to lie.
func (w *writer) mayFail() (ids []string) {
	for id := range w.NodeCount() {
		if !slices.Contains(w.model.NeverCrash, sim.NodeID(id)) {
			ids = append(ids, fmt.Sprint(id))
		}
	}
	return ids
}

func (w *writer) faultyCount() int { return min(max(w.model.MaxFaulty, 1), len(w.mayFail())) }

// targets returns the key that confines a fault to some servers, or nothing if those are all servers.
func (w *writer) targets(ids []string) []string {
	if len(ids) == w.NodeCount() {
		return nil
	}
	return []string{"nodes: [" + strings.Join(ids, ", ") + "]"}
}

// varyFaulty makes a swarm choose the faulty group of each run. The groups do not overlap, except that the last one wraps around,
// so the scenario grows only in proportion to the nodes.
func (w *writer) varyFaulty() {
	ids := w.mayFail()
	size := w.faultyCount()
	if w.onFaulty == nil || size == len(ids) {
		return
	}
	const maxCases = 1000 // a scenario refuses a larger mapping, so a huge cluster gets evenly spaced groups
	step := max(size, (len(ids)+maxCases-1)/maxCases)
	ring := slices.Concat(ids, ids)
	var cases []string
	for start := 0; start < len(ids); start += step {
		group := ring[start : start+size]
		var keys []string
		for _, i := range w.onFaulty {
			keys = append(keys, fmt.Sprintf(`"faults[%d].nodes": [%s]`, i, strings.Join(group, ", ")))
		}
		cases = append(cases, fmt.Sprintf("from-n%s: {%s}", group[0], strings.Join(keys, ", ")))
	}
	w.set("swarm.faulty={cases: {%s}}", strings.Join(cases, ", "))
}

// endFaults leaves time for the liveness properties, and ends the faults before a partially synchronous network is stable.
func (w *writer) endFaults() {
	hasLiveness := slices.ContainsFunc(w.Instance.Properties, func(p sim.Property) bool { return p.Mode == sim.Eventually })
	switch {
	case w.faults == 0:
	case w.model.Stabilizes && time.Duration(w.model.StableBy) <= w.Length/4:
		w.set("budget.healed=%s", max(time.Duration(w.model.StableBy)-1, 1))
	case w.model.Stabilizes || hasLiveness:
		w.set("budget.healed=%s", w.part(4))
	}
}
