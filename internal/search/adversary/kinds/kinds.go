// Package kinds has the table that relates each kind of fault to its name, its option of simtest.Hunt, and the declaration that
// excludes it. Package internal/hunt/faults relates each kind to the keys of a scenario.
package kinds

import (
	"slices"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/hunted"
	"lightcone/internal/text/prose"
)

// Kind is a kind of fault. One of [Tolerated] is also the index of its row in the result of simtest.Tolerates.
type Kind int

// The more common faults come first. If two do not pass together, the options of simtest.Tolerates keep the earlier one.
const (
	None Kind = iota
	Late
	Lost
	Duplicated
	Reordered
	Partitions
	CrashStop
	CrashRecovery
	Omissions
	Pauses
	Drift
	Jumps
	WallSteps
	SlowWrites
	TornWrites
	LostDisks
	CorruptDisks
	Lies

	// These are forms of crash-recovery, and have no row of their own in simtest.Tolerates.

	Reboots
	ClientCrashes
	count
)

// Row describes a kind of fault.
type Row struct {
	Name       string
	ExcludedBy uint // any of these declare.Failures; a declared bound can exclude a kind too

	// A hunt either has the fault unless an assumption is set, or has it on request. Bounds govern Late and Drift.
	Assumption *Assumption
	Request    string           // the name of the constant for HuntOptions.Also
	Also       adversary.Faults // its value, or the exception to Model.ReliableLinks

	// WhyNotByDefault is the reason why a hunt may lack the fault although no assumption excludes it, or "".
	WhyNotByDefault string

	Includes Kind // the next weaker failure model of a faulty node (Hadzilacos and Toueg 1994), or None
	CanLast  bool // a minority can have the fault for good
}

var table = [count]Row{
	None:          {Name: "no faults"},
	Late:          {Name: "late messages"},
	Lost:          {Name: "lost messages", ExcludedBy: hunted.Loss, Assumption: reliableLinks, Also: adversary.Losses},
	Duplicated:    {Name: "duplicated messages", ExcludedBy: hunted.Duplicates, Assumption: noDuplicates},
	Reordered:     {Name: "reordered messages", ExcludedBy: hunted.Reordering, Assumption: fifoLinks},
	Partitions:    {Name: "partitions", ExcludedBy: hunted.Loss, Assumption: reliableLinks, Also: adversary.Partitions, CanLast: true},
	CrashStop:     {Name: "crash-stop", ExcludedBy: hunted.Crashes, Assumption: noCrashes, CanLast: true},
	CrashRecovery: {Name: "crash-recovery", ExcludedBy: hunted.Restarts, Assumption: noRestarts},
	Omissions: {Name: "omissions", ExcludedBy: hunted.Loss, Assumption: reliableLinks, Also: adversary.Omissions,
		Includes: CrashStop, CanLast: true, WhyNotByDefault: "lost messages and partitions already omit any message"},
	Pauses:     {Name: "pauses", ExcludedBy: hunted.Pauses, Request: "Pauses", Also: adversary.Pauses},
	Drift:      {Name: "clock drift", ExcludedBy: hunted.ClockFaults | hunted.Drift},
	Jumps:      {Name: "clock jumps", ExcludedBy: hunted.ClockFaults | hunted.Drift, Assumption: boundedClocks},
	WallSteps:  {Name: "wall-clock steps", ExcludedBy: hunted.WallSteps, Request: "WallSteps", Also: adversary.WallSteps},
	SlowWrites: {Name: "slow writes", ExcludedBy: hunted.SlowWrites, Request: "SlowWrites", Also: adversary.SlowWrites},
	TornWrites: {Name: "torn writes", Request: "TornWrites", Also: adversary.TornWrites,
		WhyNotByDefault: "few protocols survive them, and a declaration cannot exclude them"},
	LostDisks: {Name: "lost disks", ExcludedBy: hunted.DiskDamage, Request: "LostDisks", Also: adversary.LostDisks,
		WhyNotByDefault: fewSurvive},
	CorruptDisks: {Name: "corrupt disks", ExcludedBy: hunted.DiskDamage, Request: "CorruptDisks", Also: adversary.CorruptDisks,
		WhyNotByDefault: fewSurvive},
	Lies: {Name: "lies", ExcludedBy: hunted.Lies, Request: "Lies", Also: adversary.Lies, Includes: Omissions, CanLast: true,
		WhyNotByDefault: "no protocol survives any number of liars, so a hunt has them only if the declaration bounds them"},
	Reboots:       {Name: "reboots", ExcludedBy: hunted.Reboots},
	ClientCrashes: {Name: "crashes of clients", ExcludedBy: hunted.ClientCrashes},
}

const fewSurvive = "few protocols survive them, and a protocol that declares nothing would allow them"

// An Assumption is a Boolean field of simtest.HuntOptions that rules out a fault.
type Assumption struct {
	Option string
	In     func(*adversary.Model) *bool
}

var (
	reliableLinks = &Assumption{"ReliableLinks", func(m *adversary.Model) *bool { return &m.ReliableLinks }}
	noDuplicates  = &Assumption{"NoDuplicates", func(m *adversary.Model) *bool { return &m.NoDuplicates }}
	fifoLinks     = &Assumption{"FIFOLinks", func(m *adversary.Model) *bool { return &m.FIFOLinks }}
	noCrashes     = &Assumption{"NoCrashes", func(m *adversary.Model) *bool { return &m.NoCrashes }}
	noRestarts    = &Assumption{"NoRestarts", func(m *adversary.Model) *bool { return &m.NoRestarts }}
	boundedClocks = &Assumption{"BoundedClocks", func(m *adversary.Model) *bool { return &m.BoundedClocks }}
)

// Row returns the kind's row of the table.
func (k Kind) Row() Row { return table[k] }

func (k Kind) String() string { return table[k].Name }

// List is some kinds, in the order of the table.
type List []Kind

// All returns every kind, beginning with None.
func All() (all List) {
	for k := range count {
		all = append(all, k)
	}
	return all
}

// Tolerated returns the kinds that have a row in the result of simtest.Tolerates, beginning with None.
func Tolerated() List { return All().Without(Reboots, ClientCrashes) }

// Has reports whether the list has a kind.
func (l List) Has(k Kind) bool { return slices.Contains(l, k) }

// Where returns the kinds for which keep is true.
func (l List) Where(keep func(Kind) bool) List {
	return slices.DeleteFunc(slices.Clone(l), func(k Kind) bool { return !keep(k) })
}

// Without returns a copy that lacks some kinds.
func (l List) Without(some ...Kind) List { return slices.DeleteFunc(slices.Clone(l), List(some).Has) }

// Also returns the value of Model.Also that allows the kinds.
func (l List) Also() (all adversary.Faults) {
	for _, k := range l {
		all |= table[k].Also
	}
	return all
}

// Names returns the names of the kinds.
func (l List) Names() []string { return prose.Strings(l, Kind.String) }

// String lists the names as in a sentence.
func (l List) String() string { return prose.And(l.Names()) }
