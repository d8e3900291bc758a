package runreport

import "fmt"

// The files that explain a failed run.
const (
	PageFile    = "trace.html" // of a run that passes, only the space-time diagram
	SummaryFile = "story.txt"
)

// ClientNames returns the trace.Options.Names that call the clients what verdicts and summaries do: c4 for node 4. The clients
// follow the servers. It returns nil if there are none.
func ClientNames(servers, nodes int) []string {
	if nodes <= servers {
		return nil
	}
	names := make([]string, nodes)
	for id := servers; id < nodes; id++ {
		names[id] = fmt.Sprint("c", id)
	}
	return names
}
