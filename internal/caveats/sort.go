package caveats

import (
	"strings"

	"lightcone/internal/deadservice"
)

// The words with which a note about damage starts.
const (
	LostWrites   = "acknowledged writes were lost"
	TwoPrimaries = "there were two primaries at once"
	StaleReads   = "clients read stale data"
)

// The words of a note that says that the setup decides the result.
const (
	SameDrift      = "every clock has the same drift"
	SameOffset     = "every clock has the same offset"
	IdleTiming     = "network.timing had no effect"
	MissedRole     = "no node had the role"
	Overridden     = "network.timing shortened most delays"
	EarlyFault     = "a fault begins before the clients start"
	LateFault      = "the faults come too late to matter"
	HelperFault    = "a fault hits a node that is no replica"
	RepeatedWrites = "clients repeat writes"
	NoBackup       = "there is only one replica"
	ShortTimeout   = "the clients' timeout is too short"
	NoRetry        = "clients never retry"
	NoWriteRetry   = "clients do not retry writes"
	HiddenRisk     = "the setup hides a risk"
	BeforeGST      = "the figures include the time before gst"
)

var setupWarnings = []string{
	SameDrift, SameOffset, IdleTiming, MissedRole, Overridden, EarlyFault, LateFault, HelperFault, RepeatedWrites,
	NoBackup, ShortTimeout, NoRetry, NoWriteRetry, HiddenRisk, BeforeGST,
}

// The words with which a note starts if it explains a difference between the two figures of availability.
const (
	ClientsGotLess = "operations failed while the service could serve"
	ClientsGotMore = "few operations failed despite the outages"
)

// Sorted holds notes by where they appear. Damage and warnings come before the figures, and the others after them.
type Sorted struct {
	Damage   []string
	Warnings []string // a dead service, and then a setup that decides the result
	Others   []string
}

// Sort separates the notes of a run or a sweep.
func Sort(notes []string) Sorted {
	var s Sorted
	s.Warnings, notes = deadservice.Split(notes)
	for _, note := range notes {
		switch {
		case mentions(note, LostWrites, TwoPrimaries, StaleReads):
			s.Damage = append(s.Damage, note)
		case mentions(note, setupWarnings...):
			s.Warnings = append(s.Warnings, note)
		default:
			s.Others = append(s.Others, note)
		}
	}
	return s
}

// mentions reports whether a note has one of the phrases. A sweep puts the number of runs in front of a note.
func mentions(note string, phrases ...string) bool {
	for _, phrase := range phrases {
		if strings.Contains(note, phrase) {
			return true
		}
	}
	return false
}
