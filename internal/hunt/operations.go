package hunt

import (
	"cmp"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/sim"
)

// operationsOf returns the client operations of a trial's run, ordered by client.
func operationsOf(t search.Trial, o *scenario.Outcome) (all []search.Operation) {
	s := o.Plan.Scenario
	only := editsOf(t).Operations
	switch {
	case s.Clients == nil:
		return nil
	case o.Account.Operations != nil:
		return listedOperations(o)
	case s.System() != nil:
		return estimatedOperations(o, only)
	}
	asked := make([]int, s.Clients.Count)
	for _, op := range o.History {
		c := op.Client%s.Population() - s.NodeCount()
		if only == nil {
			all = append(all, search.Operation{Client: c, Number: uint64(asked[c]), At: op.Invoke})
		} else if asked[c] < len(only[c]) { // a restarted client repeats some operations
			all = append(all, search.Operation{Client: c, Number: only[c][asked[c]], At: op.Invoke})
		}
		asked[c]++
	}
	slices.SortStableFunc(all, func(a, b search.Operation) int { return cmp.Compare(a.Client, b.Client) })
	return all
}

// listedOperations returns the client operations of a run whose system lists them.
func listedOperations(o *scenario.Outcome) (all []search.Operation) {
	for client, numbers := range o.Account.Operations {
		for _, n := range slices.Sorted(slices.Values(numbers)) {
			all = append(all, search.Operation{Client: client, Number: n})
		}
	}
	return all
}

// estimatedOperations estimates the client operations of a run that keeps no history. It assumes that each client started
// up to twice the average number, at an even pace. Overestimating is harmless, since minimizing first removes the
// operations that never happened.
func estimatedOperations(o *scenario.Outcome, only [][]uint64) (all []search.Operation) {
	const limit = 100_000
	asked, clients := o.Asked(), o.Plan.Scenario.Clients.Count
	if asked > limit {
		return nil
	}
	numbers := make([]uint64, min(asked, 2*asked/clients+10))
	for i := range numbers {
		numbers[i] = uint64(i)
	}
	for c := range clients {
		if only != nil {
			numbers = only[c]
		}
		for _, n := range numbers {
			gap := o.Result.Now / sim.Time(numbers[len(numbers)-1]+1)
			all = append(all, search.Operation{Client: c, Number: n, At: gap * sim.Time(n)})
		}
	}
	return all
}
