package simtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/adversary"
	"lightcone/internal/prose"
	"lightcone/sim"
)

// A faultKind is a row of Tolerates.
type faultKind struct {
	name string
	also adversary.Faults // 0 if the row lifts an assumption instead: see survey.modelOf
}

// The rows that lift an assumption.
const (
	lateMessages       = "late messages"
	duplicatedMessages = "duplicated messages"
	reorderedMessages  = "reordered messages"
	crashStop          = "crash-stop"
	crashRecovery      = "crash-recovery"
	clockDrift         = "clock drift"
	clockJumps         = "clock jumps"
)

// toleranceRows has the more common faults first. If two do not pass together, the options keep the earlier one.
var toleranceRows = faultKinds{
	{name: "no faults"},
	{name: lateMessages},
	{name: "lost messages", also: adversary.Losses},
	{name: duplicatedMessages},
	{name: reorderedMessages},
	{name: "partitions", also: adversary.Partitions},
	{name: crashStop},
	{name: crashRecovery},
	{name: "omissions", also: adversary.Omissions},
	{name: "pauses", also: adversary.Pauses},
	{name: clockDrift},
	{name: clockJumps},
	{name: "wall-clock steps", also: adversary.WallSteps},
	{name: "slow writes", also: adversary.SlowWrites},
	{name: "torn writes", also: adversary.TornWrites},
	{name: "lost disks", also: adversary.LostDisks},
	{name: "corrupt disks", also: adversary.CorruptDisks},
	{name: "lies", also: adversary.Lies},
}

const (
	// diskFaults come with crash-recovery, since most protocols read their disk only when they restart.
	diskFaults = adversary.SlowWrites | adversary.TornWrites | adversary.LostDisks | adversary.CorruptDisks
	lossFaults = adversary.Losses | adversary.Partitions | adversary.Omissions
)

type faultKinds []faultKind

func (kinds faultKinds) has(name string) bool {
	return slices.ContainsFunc(kinds, func(k faultKind) bool { return k.name == name })
}

func (kinds faultKinds) also() (all adversary.Faults) {
	for _, k := range kinds {
		all |= k.also
	}
	return all
}

// without removes a kind, and those that include it.
func (kinds faultKinds) without(name string) faultKinds {
	return slices.DeleteFunc(slices.Clone(kinds), func(k faultKind) bool { return k.name == name }).withoutOrphans()
}

func (kinds faultKinds) withoutAny(faults adversary.Faults) faultKinds {
	return slices.DeleteFunc(slices.Clone(kinds), func(k faultKind) bool { return k.also.Has(faults) })
}

// withoutOrphans removes the disk faults if crash-recovery is missing.
func (kinds faultKinds) withoutOrphans() faultKinds {
	if kinds.has(crashRecovery) {
		return kinds
	}
	return kinds.withoutAny(diskFaults)
}

// whyNotApplicable returns the reason why a kind of fault cannot be tried, or "".
func (s *survey) whyNotApplicable(k faultKind) string {
	hitsServer := k.name == crashStop || k.name == crashRecovery || k.also.Has(diskFaults|adversary.Omissions|adversary.Lies)
	switch {
	case k.also.Has(diskFaults) && !s.profile.Writes:
		return "writes nothing"
	case k.also.Has(adversary.WallSteps) && !s.profile.ReadsWall:
		return "reads no wall clock"
	case k.also.Has(adversary.Lies) && !s.profile.Falsifiable && len(s.cfg.Liars) == 0:
		return "no Falsifiable message"
	case hitsServer && s.mayFail() == 0:
		return "no node may fail"
	}
	return ""
}

// modelOf returns the model that allows only some kinds of faults.
func (s *survey) modelOf(kinds faultKinds) *adversary.Model {
	o := s.optionsOf(kinds)
	m := o.model()
	m.ReliableLinks = true
	m.Also = kinds.also()
	m.Servers = s.cfg.Servers
	m.CrashesAreFaulty = o.MaxFaulty > 0
	m.Focused = true
	return m
}

// optionsOf returns the options that allow only some kinds of faults, except that any way of losing messages allows all.
// Crash-recovery takes the place of crash-stop, and clock jumps take that of drift, since no model has both.
func (s *survey) optionsOf(kinds faultKinds) HuntOptions {
	o := s.options
	o.Events *= combinedFactor
	o.Also = FaultSet(kinds.also()) & allFaults
	o.ReliableLinks = !kinds.also().Has(lossFaults)
	o.FIFOLinks = !kinds.has(reorderedMessages)
	o.NoDuplicates = !kinds.has(duplicatedMessages)
	if kinds.has(lateMessages) {
		o.MaxDelay = 0
	}

	restarts := kinds.has(crashRecovery) || kinds.also().Has(diskFaults)
	o.NoCrashes = !restarts && !kinds.has(crashStop)
	o.NoRestarts = !restarts && kinds.has(crashStop)
	if o.NoRestarts {
		o.MaxDown = s.mostStopped()
	}

	o.BoundedClocks = !kinds.has(clockJumps)
	if !o.BoundedClocks || !kinds.has(clockDrift) {
		o.MaxDrift = 0
	}
	return o
}

// expressible removes the kinds of faults that HuntOptions cannot allow without one that is missing.
func (s *survey) expressible(kinds faultKinds) faultKinds {
	if s.options.MaxFaulty > 0 && kinds.also().Has(adversary.Lies) {
		rest := kinds.without(crashStop).without(crashRecovery)
		s.noteLeftOut(kinds, rest, "Hunt would crash nodes in addition to the liars")
		kinds = rest
	}
	if kinds.also().Has(adversary.Losses) && kinds.also().Has(adversary.Partitions) {
		return kinds
	}
	rest := kinds.withoutAny(lossFaults)
	s.noteLeftOut(kinds, rest, "ReliableLinks covers all ways of losing messages")
	return rest
}

// source returns the options as a Go expression. It omits Actions, which only repros need.
func (o *HuntOptions) source() string {
	var fields []string
	add := func(name string, isSet bool, value any) {
		if isSet {
			fields = append(fields, fmt.Sprintf("%s: %v", name, value))
		}
	}
	spared := prose.Strings(o.NeverCrash, func(id sim.NodeID) string { return fmt.Sprint(int(id)) })
	add("Also", o.Also != 0, "simtest."+strings.ReplaceAll(o.Also.String(), "| ", "| simtest."))
	add("MaxFaulty", o.MaxFaulty > 0, o.MaxFaulty)
	add("Operations", len(o.Operations) > 0, fmt.Sprintf("%#v", o.Operations))
	add("ReliableLinks", o.ReliableLinks, true)
	add("FIFOLinks", o.FIFOLinks, true)
	add("NoDuplicates", o.NoDuplicates, true)
	add("NoCrashes", o.NoCrashes, true)
	add("NoRestarts", o.NoRestarts, true)
	add("NeverCrash", len(spared) > 0, "[]sim.NodeID{"+strings.Join(spared, ", ")+"}")
	add("MaxDown", o.MaxDown > 0, o.MaxDown)
	add("Recovering", o.Recovering != nil, "recovering")
	add("BoundedClocks", o.BoundedClocks, true)
	add("MaxDrift", o.MaxDrift > 0, o.MaxDrift)
	add("MaxDelay", o.MaxDelay > 0, durationSource(o.MaxDelay))
	add("TimeScale", o.TimeScale > 0, durationSource(o.TimeScale))
	add("Settle", o.Settle > 0, durationSource(o.Settle))
	add("Events", o.Events > 0, o.Events)
	add("Lenient", o.Lenient, true)
	add("Serial", o.Serial, true)
	return "simtest.HuntOptions{" + strings.Join(fields, ", ") + "}"
}

func durationSource(d time.Duration) string {
	count := int64(d)
	units := []string{"Nanosecond", "Microsecond", "Millisecond", "Second"}
	for len(units) > 1 && count%1000 == 0 {
		count /= 1000
		units = units[1:]
	}
	return fmt.Sprintf("%d * time.%s", count, units[0])
}
