// Package faults relates the kinds of faults to the keys of a scenario, in both directions.
//
// [Keys] writes the faults of a protocol's model into the hunt of its starter. [Allowed] reads any scenario, and returns what
// the adversary may do in its runs. The hunt of a starter goes through both, so that its file gives the same hunt.
package faults

import "lightcone/internal/search/adversary/kinds"

// row connects one kind of fault to the keys of a scenario.
type row struct {
	// write adds the keys to the hunt of a starter. If it is nil, kinds.Row.WhyNotByDefault has the reason.
	write func(*writer)
	// allow permits the adversary what those keys permit. If it is nil, the keys act in the adversary's runs as in all others.
	allow func(*reader)

	needs []string // the keys without which the fault cannot act; an override may have turned them off
}

// table has a row for each kind except kinds.None. The rows apply in the order of the kinds.
//
// The rows of drift, jumps and wall-clock steps write nothing if the model has MaxOffset. In a scenario, each of those faults moves
// the wall clock, and nothing would keep their sum within the bound. No row pauses a client or changes its clock, since a
// scenario's clients are not the user's code.
var table = map[kinds.Kind]row{
	kinds.Late:          {write: (*writer).late, allow: (*reader).holds, needs: []string{"network.reorder.share"}},
	kinds.Lost:          {write: (*writer).lost, allow: (*reader).losses, needs: []string{"network.loss"}},
	kinds.Duplicated:    {write: (*writer).duplicated, needs: []string{"network.duplicate"}},
	kinds.Reordered:     {write: (*writer).reordered, allow: (*reader).order},
	kinds.Partitions:    {write: (*writer).partitions, allow: (*reader).partitions},
	kinds.CrashStop:     {write: (*writer).stops, allow: (*reader).stops},
	kinds.CrashRecovery: {write: (*writer).crashes, allow: (*reader).crashes},
	kinds.Omissions:     {},
	kinds.Pauses:        {write: (*writer).pauses, allow: (*reader).pauses},
	kinds.Drift:         {write: (*writer).drift, needs: []string{"clocks.drift"}},
	kinds.Jumps:         {write: (*writer).jumps, allow: (*reader).jumps},
	kinds.WallSteps:     {write: (*writer).wallSteps, allow: (*reader).wallSteps},
	kinds.SlowWrites:    {write: (*writer).slowWrites, allow: (*reader).writesInFlight, needs: []string{"disk.latency"}},
	kinds.TornWrites:    {write: (*writer).tornWrites, needs: []string{"disk.latency", "disk.torn"}},
	kinds.LostDisks:     {write: (*writer).lostDisks, allow: (*reader).lostDisks},
	kinds.CorruptDisks:  {write: (*writer).corruptDisks},
	kinds.Lies:          {write: (*writer).lies, allow: (*reader).lies},
	kinds.Reboots:       {write: (*writer).reboots, allow: (*reader).reboots},
	kinds.ClientCrashes: {write: (*writer).clientCrashes, allow: (*reader).clientCrashes},
}

// Needs returns the keys of a scenario without which a kind of fault cannot act.
func Needs(k kinds.Kind) []string { return table[k].needs }
