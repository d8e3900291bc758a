package infer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/services/spans"
)

// Infer builds a model from spans. It reorders and modifies the spans of the set.
func Infer(set *spans.Set, o Options) (*Model, error) {
	m := &Model{Spans: len(set.Spans), Formats: set.Formats, Skipped: slices.Clone(set.Skipped), Timeout: o.Timeouts[""]}
	b := &builder{Model: m, Options: o}
	for _, note := range set.Identify() {
		m.Notes = append(m.Notes, printable(note))
	}
	entries, err := b.read(set)
	if err != nil {
		return nil, err
	}
	var notes []string
	if m.Services, b.endpoints, notes, err = group(set, b.log, cmp.Or(o.Endpoints, DefaultEndpoints)); err != nil {
		return nil, err
	}
	m.Notes = append(m.Notes, notes...)
	b.fit(entries)
	order := m.callOrder()
	if !m.countVisits(order) {
		m.warn("The scenario leaves out %s, since a cycle of calls would never end.", document.Counting(breakCycles(order), "call"))
		m.countVisits(order)
	}
	m.keepReached(order)
	if err := b.checkNames(); err != nil {
		return nil, err
	}
	seen := map[*Service]occupancy{}
	for _, s := range m.Services {
		seen[s] = occupancyOf(b.log, s)
	}
	measured := b.setRate()
	b.size(seen)
	b.answerCalls()
	b.checkReach(order, entries)
	b.warnOfLoad(seen, measured)
	b.setDuration(order)
	b.caution()
	return m, nil
}

// read turns the spans into a log, and returns the entry requests.
func (b *builder) read(set *spans.Set) ([]int32, error) {
	f, err := newForest(set, &b.Skipped)
	if err != nil {
		return nil, err
	}
	l, skewed := newLog(f)
	entries, generators, orphans := findEntries(f.spans, l, &b.Skipped)
	if len(entries) == 0 {
		return nil, fmt.Errorf("no span is usable (%s), want spans with a start, a duration and a root", strings.Join(b.SkippedText(), "; "))
	}
	splitEntries(l, entries)
	b.log, b.Traces = l, f.traces
	if skewed > 0 {
		b.note("The hosts' clocks disagree in %s. Only durations are compared between hosts.", document.Counting(skewed, "call"))
	}
	if orphans > 0 {
		b.note("The parent span is missing for %s, whose callers are taken to be outside the system.", document.Counting(orphans, "entry request"))
	}
	nameless := 0
	for i := range f.spans {
		if f.spans[i].Service == 0 {
			nameless++
		}
	}
	if nameless > 0 {
		b.note(`The service name is missing in %s. Such a span belongs to its parent's service, or else to "unknown".`, document.Counting(nameless, "span"))
	}
	var names []string
	for _, g := range generators {
		names = append(names, cleaned(set.Text(g)))
	}
	if len(names) > 0 {
		b.note("The spans of %s only send requests, so they are taken for a load generator and left out.", some(names))
	}
	return entries, nil
}

// fit fits the network, the endpoints and the entries.
func (b *builder) fit(entries []int32) {
	for i := range b.log.requests {
		if r := &b.log.requests[i]; !r.dropped {
			e := b.endpoints[r.operation]
			e.requests = append(e.requests, int32(i))
		}
	}
	rtt, known := roundTrip(b.log, b.endpoints)
	b.Latency = time.Duration(document.Rounded(float64(rtt/2), 3))
	b.latencySource = "one way, from the difference between client and server spans"
	if !known {
		b.latencySource = "assumed: too few calls have both a client and a server span"
		b.assume("The network has no latency, since too few calls have both a client and a server span. The services' times include it.")
	}
	f := &fitter{log: b.log, endpoints: b.endpoints, rtt: 2 * b.Latency}
	b.fitEntries(f, entries) // before findTimeouts changes the measured durations
	b.findTimeouts(entries)
	b.findCancellations()
	for _, s := range b.Services {
		b.markQueued(s)
	}
	for _, s := range b.Services {
		for _, e := range s.Endpoints {
			f.fit(e)
		}
	}
}

// fitEntries groups the entry requests by endpoint.
func (b *builder) fitEntries(f *fitter, entries []int32) {
	byEndpoint := map[*Endpoint]*Entry{}
	for _, i := range entries {
		r := &b.log.requests[i]
		e := b.endpoints[r.operation]
		if byEndpoint[e] == nil {
			byEndpoint[e] = &Entry{To: e}
			b.Entries = append(b.Entries, byEndpoint[e])
		}
		entry := byEndpoint[e]
		if entry.Requests++; r.failed {
			entry.Failed++
		}
		entry.Latencies = append(entry.Latencies, f.served(r))
		entry.Weight += b.arrivals.add(r)
	}
	slices.SortFunc(b.Entries, func(a, b *Entry) int {
		return cmp.Or(b.Requests-a.Requests, cmp.Compare(a.To.Service.Name, b.To.Service.Name), cmp.Compare(a.To.Name, b.To.Name))
	})
	for _, entry := range b.Entries[min(len(b.Entries), maxTargets):] {
		b.Skipped.Add(entry.Requests, "entry request", fmt.Sprintf("not among the %d most frequent types", maxTargets))
	}
	b.Entries = b.Entries[:min(len(b.Entries), maxTargets)]
	for _, entry := range b.Entries {
		slices.Sort(entry.Latencies)
	}
}

// caution warns of small samples.
func (b *builder) caution() {
	few, all := 0, 0
	for _, s := range b.Services {
		for _, e := range s.Endpoints {
			if all++; e.samples < fewRequests {
				few++
			}
		}
	}
	if few > 0 {
		b.warn("Few samples: %d of %s fewer than %d requests in the traces, so times, probabilities and error rates are rough there.",
			few, document.Counting(all, "endpoint")+map[bool]string{true: " has", false: " have"}[few == 1], fewRequests)
	}
}
