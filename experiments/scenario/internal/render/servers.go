package render

import (
	"fmt"
	"strings"

	"lightcone/internal/search"
	"lightcone/sim/check"
)

// Servers returns a further line for a violation, which says where the last requests of its counterexample went. servers has
// the known servers by operation ID. The counterexample may be nil.
func Servers(w *check.Witness, servers map[int]string) string {
	if w == nil {
		return ""
	}
	const limit = 4
	var parts []string
	for _, op := range w.Ops[max(len(w.Ops)-limit, 0):] {
		if server := servers[op.ID]; server != "" {
			parts = append(parts, fmt.Sprintf("the %v at %v went to %s", op.Op.Kind, search.Briefly(op.Invoke), server))
		}
	}
	if parts == nil {
		return ""
	}
	return "\nServers: " + strings.Join(parts, ", ")
}

// WithHosts returns a copy of a counterexample that calls its clients by their host names, if they have any. named does the
// same for a sentence.
func WithHosts(w *check.Witness, hosts []string, named func(string) string) *check.Witness {
	renamed := *w
	renamed.Hosts = hosts
	renamed.Story = nil
	for _, sentence := range w.Story {
		renamed.Story = append(renamed.Story, named(sentence))
	}
	return &renamed
}
