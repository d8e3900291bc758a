package scenario

import (
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
)

// This file warns of valid settings that do not mean what they seem to.

// oneSidedMix warns if the clients send no reads or no writes because their mix omits those. A weight of 0 says so, and so
// does a mix such as {put: 1}. Any other lone weight suggests that the omitted kinds were expected to keep theirs.
func (s *Scenario) oneSidedMix() []caveats.Note {
	if s.system != nil || s.Clients == nil || s.Clients.Workload.Mix == nil || s.Clients.Trace != "" {
		return nil
	}
	mix := s.document.Follow("$.clients.workload.mix")
	namesReads := mix.Key("get") != nil
	namesWrites := slices.ContainsFunc(mix.Keys, func(k *document.Key) bool { return k.Name != "get" })
	if namesReads == namesWrites {
		return nil
	}
	isSetByKey := !slices.ContainsFunc(mix.Keys, func(k *document.Key) bool { return !s.isOverridden("clients.workload.mix." + k.Name) })
	hasLoneWeight := len(mix.Keys) == 1 && s.Clients.Workload.Mix.weights()[mix.Keys[0].Name] != 1
	if !isSetByKey && !hasLoneWeight {
		return nil
	}
	missing, key := "reads", "get"
	if namesReads {
		missing, key = "writes", "put"
	}
	return []caveats.Note{caveats.New(caveats.Setup, "the clients send no "+missing).
		More(", since clients.workload.mix gives no weight to " + key + "; for a share of reads, set clients.reads, as in 90%, and for no " + missing + ", add " + key + ": 0")}
}

// addedDrifts warns if an override sets the drift of clocks whose drift the scenario gives as faults.
func (s *Scenario) addedDrifts() []caveats.Note {
	isFromStart := func(f Fault) bool { return f.Kind == "drift" && f.At != nil && *f.At == 0 }
	if s.Clocks.Drift == nil || !s.isOverridden("clocks.drift") || !slices.ContainsFunc(s.Faults, isFromStart) {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Setup, "the scenario's drift faults add to clocks.drift").
		More("; to replace them, add --set faults=null")}
}

// isOverridden reports whether an override or a level sets a key, or a part of it.
func (s *Scenario) isOverridden(path string) bool {
	return slices.ContainsFunc(s.set, func(set string) bool {
		key := precedence.Path(set)
		return key == path || precedence.Contains(path, key)
	})
}
