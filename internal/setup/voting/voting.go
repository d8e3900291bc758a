// Package voting validates the learners of a replicated log, and counts the voters that a decision needs.
package voting

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/sim"
)

// Majority returns the size of the smallest majority.
func Majority(voters int) int { return voters/2 + 1 }

// Count returns the number of servers that satisfy a condition.
func Count(servers []sim.NodeID, is func(sim.NodeID) bool) (count int) {
	for _, id := range servers {
		if is(id) {
			count++
		}
	}
	return count
}

// Voters returns the servers that are not learners.
func Voters(servers int, learners []sim.NodeID) (voters []sim.NodeID) {
	for id := range sim.NodeID(servers) {
		if !slices.Contains(learners, id) {
			voters = append(voters, id)
		}
	}
	return voters
}

// Learners converts the parameter learners, which may be nil. Its errors have the form from which a scenario takes their
// place. The result leaves out the invalid items, so that the caller can go on to check its other parameters.
func Learners(param *[]int, servers int) ([]sim.NodeID, error) {
	if param == nil || servers < 1 {
		return nil, nil
	}
	var learners []sim.NodeID
	var errs []error
	for i, node := range *param {
		switch {
		case node < 0 || node >= servers:
			errs = append(errs, fmt.Errorf("protocols: params.learners[%d]: node %d, want a server from 0 to %d", i, node, servers-1))
		case slices.Contains(learners, sim.NodeID(node)):
			errs = append(errs, fmt.Errorf("protocols: params.learners[%d]: node %d again, want each learner once", i, node))
		default:
			learners = append(learners, sim.NodeID(node))
		}
	}
	if len(learners) == servers {
		errs = append(errs, errors.New("protocols: params.learners: a list of all servers, want at least one server left to vote"))
		return nil, errors.Join(errs...)
	}
	slices.Sort(learners)
	return learners, errors.Join(errs...)
}

// CheckLearners validates the field Learners of the Config of a package.
func CheckLearners(pkg string, learners []sim.NodeID, servers int) error {
	for i, id := range learners {
		if id < 0 || int(id) >= servers || slices.Contains(learners[:i], id) {
			return fmt.Errorf("%s: Config.Learners has %v, want each of n0 to n%d at most once", pkg, id, servers-1)
		}
	}
	if len(learners) > 0 && len(learners) == servers {
		return fmt.Errorf("%s: Config.Learners has all servers, want at least one server left to vote", pkg)
	}
	return nil
}
