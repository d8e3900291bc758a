package check

import "slices"

// Check is a named consistency check.
type Check struct {
	Name  string
	About string // one-line description
	Run   func(History, Options) Report
}

// InspectsReplicas reports whether the check looks at the replicas at the end of a run, and not only at the history.
func (c Check) InspectsReplicas() bool { return c.ComparesReplicas() || c.Name == "effects-once" }

// ComparesReplicas reports whether the check compares the replicas with each other, and so needs no history.
func (c Check) ComparesReplicas() bool { return c.Name == "convergence" }

// All returns all checks, strongest first.
func All() []Check {
	return []Check{
		{"linearizable", "each operation takes effect atomically between its invocation and its response (Herlihy & Wing 1990)", Linearizable},
		{"sequential", "one total order that respects each client's order explains all results (Lamport 1979)", Sequential},
		{"causal", "no read returns a value overwritten in its causal past (CC, Bouajjani et al. 2017)", Causal},
		{"causal-convergence", "causal, and all clients see concurrent writes in the same order (CCv)", causalConvergence},
		{"causal-memory", "causal, and each client sees concurrent writes in a fixed order (CM, Ahamad et al. 1995)", causalMemory},
		{"read-your-writes", "no client reads a version older than one it wrote (Terry et al. 1994)", readYourWrites},
		{"monotonic-reads", "no client reads a version older than one it already read (Terry et al. 1994)", monotonicReads},
		{"monotonic-writes", "each client's writes are applied in the order it issued them (Terry et al. 1994)", monotonicWrites},
		{"writes-follow-reads", "a client's writes are ordered after the versions it read (Terry et al. 1994)", writesFollowReads},
		{"quorum-rule", "no read returns a version older than one acknowledged before the read began", quorumRule},
		{"effects-once", "no append takes effect twice, and no acknowledged append is lost", effectsOnce},
		{"convergence", "all replicas have the same state after the run", Convergence},
	}
}

// Find returns the check with the given name.
func Find(name string) (Check, bool) {
	for _, c := range All() {
		if c.Name == name {
			return c, true
		}
	}
	return Check{}, false
}

// implied lists, for each check, the weaker checks that it implies.
var implied = map[string][]string{
	"linearizable": {"sequential", "causal", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"},
	"sequential":   {"causal", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"},
	// A causal client may change its mind about the order of concurrent writes, which can break the other session guarantees.
	"causal": {"read-your-writes"},
}

// WithImplied returns the name of a check, followed by those of the weaker checks that it implies.
func WithImplied(name string) []string { return append([]string{name}, implied[name]...) }

// Strongest returns the names that no other check in names implies.
func Strongest(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return slices.ContainsFunc(names, func(stronger string) bool { return slices.Contains(implied[stronger], name) })
	})
}
