package scenario

import (
	"slices"

	"lightcone/models/workload"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// keys returns the distribution of the clients' keys. Every key's number is below bound.
func (s *Scenario) keys(in *declare.Instance) (keys workload.Keys, bound int, err error) {
	if even := s.evenKeys(in); even != nil {
		return even, int(slices.Max(even)) + 1, nil
	}
	given := &s.Clients.Workload.Keys
	keys, err = given.distribution()
	return keys, given.Number(), err
}

// evenKeys returns default keys of which each key range of a store has equally many. A hash spreads ten keys unevenly, and in
// the same way for every seed. The result is nil if the scenario has chosen its keys, or if every server has every key.
func (s *Scenario) evenKeys(in *declare.Instance) listedKeys {
	given := &s.Clients.Workload.Keys
	isDefault := given.Count == 0 && (given.Law == "" || given.Law == uniformKeys)
	if !isDefault || in.KeyRange == nil {
		return nil
	}
	_, ranges := in.KeyRange(workload.KeyName(0))
	if ranges < 2 {
		return nil
	}
	perRange := (given.Number() + ranges - 1) / ranges

	const maxTried = 1024 // as many as a demand lists by name
	var keys listedKeys
	taken := map[int]int{}
	for number := range int64(maxTried) {
		index, _ := in.KeyRange(workload.KeyName(number))
		if taken[index] == perRange {
			continue
		}
		taken[index]++
		keys = append(keys, number)
		if len(keys) == perRange*ranges {
			return keys
		}
	}
	return nil // the store does not hash its keys, or has very many ranges
}

// listedKeys is the uniform distribution over some key numbers. It implements workload.Keys.
type listedKeys []int64

func (k listedKeys) Draw(r *sim.Rand) int64 { return k[r.IntN(len(k))] }

func (k listedKeys) Share(number int64) float64 {
	if !slices.Contains(k, number) {
		return 0
	}
	return 1 / float64(len(k))
}

func (k listedKeys) Validate() error { return nil }
