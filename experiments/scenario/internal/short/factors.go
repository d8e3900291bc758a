package short

import (
	"slices"
	"strings"
	"sync"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
)

// Factors holds what the defaults need to know of a document's key vary. The points of a sweep share it, since reading all
// levels at each point would cost the square of their number.
type Factors struct {
	list []*factor

	fileVariesSites bool // before any override
}

// A factor is one key of vary, with its levels indexed.
type factor struct {
	sweepspec.Variable
	values     map[string][]*document.Value // by path
	faultTimes []time.Duration              // the times after 0s at which a level puts a fault

	selectsProtocol bool // at every level
	changesDelay    bool // at some level
	changesTimers   bool // at some level

	hasUnboundedDelays bool // at some level

	durations func() map[string][]time.Duration // the positive ones among values
	overrides func() map[string]bool            // those of all levels, as key=value
}

// readFactors reads the key vary of a document.
func readFactors(root *document.Value) (list []*factor) {
	var all sweepspec.Vary
	if vary := root.Get("vary"); vary != nil {
		all.Fill(&document.Decoder{}, vary.Clone(), "$.vary") // the scenario reports any problem
	}
	for _, v := range all {
		f := &factor{Variable: v, values: map[string][]*document.Value{}, selectsProtocol: v.Sets("protocol")}
		for _, level := range v.Levels {
			for _, o := range level.Overrides {
				f.index(o)
			}
		}
		f.durations = sync.OnceValue(f.listDurations)
		f.overrides = sync.OnceValue(f.listOverrides)
		list = append(list, f)
	}
	return list
}

func (f *factor) index(o document.Override) {
	f.values[o.Path] = append(f.values[o.Path], o.Value)
	f.changesDelay = f.changesDelay || changesDelay(o)
	switch o.Steps[0].Name {
	case "protocol", "params", "timers":
		f.changesTimers = true
	case "network":
		f.hasUnboundedDelays = f.hasUnboundedDelays || isUnbounded(o.Value)
	case "faults":
		if strings.HasSuffix(o.Path, ".at") {
			f.faultTimes = appendPositive(f.faultTimes, o.Value)
		} else {
			f.faultTimes = append(f.faultTimes, faultTimes(o.Value)...)
		}
	}
}

// hasLevel reports whether an override is one of the factor's levels. A search may try any value.
func (f *factor) hasLevel(o Override) bool {
	return f.values[o.Path] != nil && (f.Search != nil || f.overrides()[o.String()])
}

func (f *factor) listDurations() map[string][]time.Duration {
	durations := map[string][]time.Duration{}
	for path, values := range f.values {
		durations[path] = appendPositive(nil, values...)
	}
	return durations
}

func (f *factor) listOverrides() map[string]bool {
	texts := map[string]bool{}
	for _, level := range f.Levels {
		for _, o := range level.Overrides {
			texts[o.String()] = true
		}
	}
	return texts
}

// appendPositive appends the values that are positive durations. A value may be nil.
func appendPositive(durations []time.Duration, values ...*document.Value) []time.Duration {
	for _, v := range values {
		if d := durationOf(v); d > 0 {
			durations = append(durations, d)
		}
	}
	return durations
}

// faultTimes returns the times after 0s of all faults in a value, which may be nil.
func faultTimes(v *document.Value) (times []time.Duration) {
	if v != nil {
		v.Each(func(fault *document.Value) { times = appendPositive(times, fault.Get("at")) })
	}
	return times
}

// changesDelay reports whether an override can change the delay that the defaults must suit.
func changesDelay(o document.Override) bool {
	if o.Path == "clients" {
		namesSites := o.Value.Shape != document.Mapping && !isCount(o.Value) || o.Value.Key("regions") != nil
		return namesSites && o.Value.Shape != document.Null
	}
	return slices.Contains([]string{"network", "disk", "regions", "sites", "rtt"}, o.Steps[0].Name) || strings.HasPrefix(o.Path, "clients.regions")
}

// factors returns the factors of the document's sweep.
func (x *expander) factors() []*factor {
	if x.Factors == nil {
		x.Factors = &Factors{list: readFactors(x.root)}
		x.Factors.fileVariesSites = slices.ContainsFunc(x.fileFactors(), func(f *factor) bool { return valuesOf(f, "sites") != nil })
	}
	return x.Factors.list
}

// fileFactors returns the factors of the file itself.
func (x *expander) fileFactors() []*factor {
	if slices.ContainsFunc(x.applied, changesVary) {
		return readFactors(x.written)
	}
	return x.Factors.list
}

func changesVary(o Override) bool { return o.Steps[0].Name == "vary" }

// variedValues returns the values other than null that the sweep gives a key.
func (x *expander) variedValues(key string) (levels []*document.Value) {
	for _, f := range x.factors() {
		levels = append(levels, valuesOf(f, key)...)
	}
	return levels
}

func valuesOf(f *factor, key string) (values []*document.Value) {
	for _, v := range f.values[key] {
		if v.Shape != document.Null {
			values = append(values, v)
		}
	}
	return values
}

// variedDurations returns the positive durations that the sweep gives a key, if its points must have the same defaults.
func (x *expander) variedDurations(path string) (durations []time.Duration) {
	for _, f := range x.shared() {
		if f.values[path] != nil {
			durations = append(durations, f.durations()[path]...)
		}
	}
	return durations
}
