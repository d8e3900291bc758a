package explore

import "lightcone/internal/search/untimed"

// withTies names the search in which other events can overtake a node's message to itself.
const withTies untimed.Order = "any order with ties"

// The search with ties gets minTieWork, which completes a small model, plus one part in tieShare of the first search's work.
// It cannot simply replace the first search: a protocol that sends itself a message after each write has far more states
// with ties.
const (
	minTieWork = 1_000_000
	tieShare   = 20
)

// searchTies repeats a search that has found nothing, now with ties, and adds the outcome to found.
func (m *model) searchTies(found *untimed.Result, limits untimed.Limits) error {
	mayPass := found.Counterexample == nil && found.Orders[0].Stopped == untimed.NotStopped && len(found.BlindSpots) == 0
	if !mayPass || !found.SendsToSelf {
		return nil
	}
	u := m.untimedModel()
	u.Ties = true
	u.OnlyAnyOrder = true
	u.Symmetric = nil // the claim need not hold for ties
	// With a processor, a message waits for its turn in ordinary runs.
	mustComplete := m.Unreduced || m.cfg.Processor != nil
	if !mustComplete {
		limits.Work = minTieWork + found.Work/tieShare
	}
	tied, err := untimed.Check(u, limits)
	if err != nil {
		return err
	}

	progress := tied.Orders[0]
	progress.Order = withTies
	found.Orders = append(found.Orders, progress)
	if mustComplete || progress.Stopped == untimed.OutOfTime { // a pass must not depend on the machine's speed
		found.Orders[0].Stopped = progress.Stopped
		found.Orders[0].Exhausted = progress.Exhausted
	}
	found.Bytes = max(found.Bytes, tied.Bytes)
	found.BlindSpots = tied.BlindSpots
	found.ChangesValues = tied.ChangesValues
	found.Held |= tied.Held
	found.Undecided |= tied.Undecided
	if tied.Counterexample != nil {
		found.Counterexample = tied.Counterexample
		found.Failed = tied.Failed
		found.FoundIn = withTies
	}
	return nil
}

// untriedTies returns the line of Result.Fixed about ties, unless they were tried as far as everything else.
func untriedTies(found *untimed.Result) []string {
	const assumption = "a node handles its messages to itself before any other event"
	last := found.Orders[len(found.Orders)-1]
	fellShort := last.Stopped != untimed.NotStopped || found.Orders[0].Exhausted && !last.Exhausted
	switch {
	case !found.SendsToSelf, found.FoundIn == withTies:
		return nil
	case last.Order != withTies:
		return []string{assumption}
	case fellShort:
		return []string{assumption + ", except in " + Order{Completed: last.Completed}.Runs()}
	}
	return nil
}
