package infer

import (
	"fmt"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/services/spans"
	"lightcone/internal/text/prose"
)

// Options supplies what traces cannot tell. A zero field selects an assumption, which the model lists. The keys of the
// maps are names of services. The settings of calls also accept "caller:callee".
type Options struct {
	Workers      map[string]int           // per instance; the key "" sets the default
	Instances    map[string]int           // the key "" sets the default
	HealthChecks map[string]time.Duration // the interval, or 0 for none; the key "" sets the default
	Fallbacks    map[string]bool          // of the calls to a service; the key "" applies where the traces show no failure
	Retries      map[string]int           // likewise; the key "clients" selects the clients
	// Timeouts holds those of the calls to a service, or 0 for none. The key "" sets the clients' timeout. If that is 0,
	// calls have none either, unless the options or the traces give one.
	Timeouts  map[string]time.Duration
	Sampling  float64 // the share of requests that were traced; overrides what the spans say
	Rate      float64 // entry requests per second
	Endpoints int     // the most endpoints per service; by default DefaultEndpoints
}

// DefaultEndpoints is the default of Options.Endpoints.
const DefaultEndpoints = 20

// Model is a system of services as the traces show it.
type Model struct {
	Services []*Service    // in the order in which requests reach them
	Entries  []*Entry      // the most frequent first
	Latency  time.Duration // one way
	Rate     float64       // entry requests per second
	Timeout  time.Duration // of the clients; 0 for none

	WarmUp, Duration time.Duration

	Spans, Traces int
	Formats       []string
	Skipped       spans.Skips
	Assumptions   []string // what the traces and the options left open
	Notes         []string // how irregular input was read
	Warnings      []string // reasons to distrust the model

	rateSource, latencySource string // comments for the scenario
	clientRetries             int
	clientsAssumed            []string // the words of the clients' marks
}

// Service is a service, a database, an external host or a message queue.
type Service struct {
	Name               string // valid and unique in a scenario
	Instances, Workers int
	Endpoints          []*Endpoint // at least one, the most frequent first

	original                         string // the name in the traces
	displaced                        bool   // another service has that name in the scenario
	role                             role
	database                         bool
	workersAssumed, instancesCounted bool
	showsQueue                       bool          // some requests waited for a worker, and are left out of its times
	assumed                          []string      // the words of the marks on its instances
	health                           time.Duration // the interval of its health checks; 0 for none
	reach                            string        // how the share of requests that reach it differs from the traces, if it does
	deliveries                       int           // of a queue; 0 if no delivery failed
	visibility                       time.Duration
}

// Endpoint is one type of request to a service.
type Endpoint struct {
	Name     string
	Service  *Service
	Requests int     // how many the traces show
	Time     string  // the distribution of its own time, or empty for none
	Errors   float64 // the share of requests that fail here, and not because of a call
	Steps    []Step

	requests []int32       // indexes in log.requests
	samples  int           // the number of requests that Time and Steps are based on
	mean     time.Duration // of the time from request to response
	visits   float64       // per entry request, in the model
}

// Step is one call, several parallel calls, or several alternatives.
type Step struct {
	Calls []*Call
	OneOf bool
}

// Call describes the calls that an endpoint makes to another endpoint.
type Call struct {
	To          *Endpoint
	Probability float64 // that a request makes any of the calls
	Times       string  // the number of calls or its distribution; empty for 1
	Parallel    int     // the most calls in flight; 0 for all
	Need        int     // the responses that the caller waits for; 0 for all
	Async       bool
	Fallback    bool
	Attempts    int // 0 without retries
	Backoff     time.Duration
	Merge       time.Duration // per call, the time by which the step lasts longer than its calls explain

	mean                      float64 // of Times
	counts                    []count // the values of Times
	timeout                   time.Duration
	fallbackSeen, retriesSeen bool     // the traces show whether the call has them
	assumed                   []string // the words of its marks
}

// Entry is a type of request that enters the system from outside.
type Entry struct {
	To               *Endpoint
	Latencies        []time.Duration // in ascending order
	Requests, Failed int             // in the traces
	Weight           float64         // the number of real requests that the sampled ones stand for
}

// Label names the endpoint together with its service.
func (e *Endpoint) Label() string {
	if len(e.Service.Endpoints) == 1 {
		return e.Service.Name
	}
	return e.Service.Name + " " + e.Name
}

func (e *Endpoint) eachCall(visit func(*Call)) {
	for _, s := range e.Steps {
		for _, c := range s.Calls {
			visit(c)
		}
	}
}

func (m *Model) note(format string, args ...any) {
	m.Notes = append(m.Notes, fmt.Sprintf(format, args...))
}

func (m *Model) assume(format string, args ...any) {
	m.Assumptions = append(m.Assumptions, fmt.Sprintf(format, args...))
}

func (m *Model) warn(format string, args ...any) {
	m.Warnings = append(m.Warnings, fmt.Sprintf(format, args...))
}

// SkippedText describes each kind of skipped input.
func (m *Model) SkippedText() (list []string) {
	for _, s := range m.Skipped {
		list = append(list, document.Counting(s.Count, s.Unit)+": "+printable(s.Reason))
	}
	return list
}

// some lists the first few names.
func some(names []string) string { return prose.First(names, 3) }
