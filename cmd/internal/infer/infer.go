package infer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lightcone/cmd/internal/spans"
	"lightcone/experiments/document"
	"lightcone/protocols/services"
)

// builder holds the state of Infer.
type builder struct {
	*Model
	Options
	log       *log
	endpoints []*Endpoint // by operation
	starts    []int64     // of the entry requests
}

// Infer builds a model from spans. It reorders and modifies the spans of the set.
func Infer(set *spans.Set, o Options) (*Model, error) {
	m := &Model{Spans: len(set.Spans), Formats: set.Formats, Skipped: slices.Clone(set.Skipped), Timeout: o.Timeouts[""]}
	b := &builder{Model: m, Options: o}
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
		m.Warnings = append(m.Warnings, fmt.Sprintf("The scenario leaves out %s, since a cycle of calls would never end.", document.Counting(breakCycles(order), "call")))
		m.countVisits(order)
	}
	m.keepReached(order)
	if err := b.checkNames(); err != nil {
		return nil, err
	}
	b.size(b.setRate())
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
	b.log, b.Traces = l, f.traces
	if skewed > 0 {
		b.note("The hosts' clocks disagree in %s. Only durations are compared between hosts.", document.Counting(skewed, "call"))
	}
	if orphans > 0 {
		b.note("The parent span is missing for %s, whose callers are taken to be outside the system.", document.Counting(orphans, "entry request"))
	}
	var names []string
	for _, g := range generators {
		names = append(names, cleaned(set.Text(g)))
	}
	if len(names) > 0 {
		b.note("The scenario's clients replace %s, whose spans only send requests.", some(names))
	}
	return entries, nil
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
		list = append(list, document.Counting(s.Count, s.Unit)+": "+s.Reason)
	}
	return list
}

// some lists the first few names.
func some(names []string) string {
	if len(names) > 4 {
		return fmt.Sprintf("%s and %d others", strings.Join(names[:3], ", "), len(names)-3)
	}
	return strings.Join(names, ", ")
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
	for _, s := range b.Services {
		for _, e := range s.Endpoints {
			f.fit(e)
		}
	}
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
		b.starts = append(b.starts, r.start)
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

// checkNames reports the options that name no service.
func (b *builder) checkNames() error {
	var names []string
	known := map[string]bool{"": true}
	for _, s := range b.Services {
		names, known[s.Name], known[s.original] = append(names, s.Name), true, true
	}
	var errs []error
	check := func(flag string, given []string) {
		for _, name := range given {
			if !known[name] {
				errs = append(errs, fmt.Errorf("--%s names %q, which is not a service in the traces, want %s", flag, name, document.OneOf(name, names)))
			}
		}
	}
	check("workers", slices.Sorted(maps.Keys(b.Workers)))
	check("instances", slices.Sorted(maps.Keys(b.Instances)))
	check("timeout", slices.Sorted(maps.Keys(b.Timeouts)))
	return errors.Join(errs...)
}

// setRate sets the rate of entry requests. It returns the real rate while the traces were taken, or 0 if that is unknown.
func (b *builder) setRate() (measured float64) {
	slices.Sort(b.starts)
	sampled, period, pauses := arrivalRate(b.starts)
	if b.Traces >= minArrivals {
		measured = min(sampled/cmp.Or(b.Sampling, 1), 1e9)
	}
	switch {
	case b.Options.Rate > 0:
		b.Model.Rate, b.rateSource = b.Options.Rate, "from --rate"
	case measured == 0:
		b.Model.Rate, b.rateSource = 1, "assumed: the traces are too few or too far apart to give a rate"
		b.assume("1 request arrives per second, since the traces are too few or too far apart to give a rate (--rate).")
	default:
		b.Model.Rate = document.Rounded(measured, 3)
		b.rateSource = fmt.Sprintf("%d requests in %s", len(b.starts), formatTime(float64(period)))
		if pauses > 0 {
			b.note("The rate leaves out %s in which no request arrived.", document.Counting(pauses, "long pause"))
		}
		if b.Sampling > 0 {
			b.rateSource += ", sampled at " + decimal(100*b.Sampling, 3) + "%"
		} else {
			b.rateSource += "; assumed: every request was traced"
			b.assume("Every request was traced and exported, so the rate is %s/s (--sampling, --rate).", decimal(b.Model.Rate, 3))
		}
	}
	return measured
}

func option[T comparable](values map[string]T, s *Service) T {
	return cmp.Or(values[s.Name], values[s.original])
}

// size sets the instances, workers and timeouts, and warns of services that were under load at the measured rate.
func (b *builder) size(measured float64) {
	var noWorkers, noInstances, slower, busy []string
	most := min(services.MaxInstances, 90_000/len(b.Services)) // a scenario has at most 100,000 instances
	for _, s := range b.Services {
		o := occupancyOf(b.log, s)
		s.Workers, s.Instances = option(b.Workers, s), option(b.Instances, s)
		if s.role != queue {
			s.Workers, s.Instances = cmp.Or(s.Workers, b.Workers[""]), cmp.Or(s.Instances, b.Instances[""])
			for _, e := range s.Endpoints {
				e.eachCall(func(c *Call) { c.timeout = option(b.Timeouts, c.To.Service) })
			}
		}
		if s.Instances == 0 {
			if s.Instances, s.instancesCounted = min(max(o.instances, 1), most), o.instances > 0; o.instances == 0 {
				noInstances = append(noInstances, s.Name)
			}
		}
		if s.workersAssumed = s.Workers == 0; s.workersAssumed {
			s.Workers = ampleWorkers(max(float64(o.peak), s.busyWorkers(b.Model.Rate)/float64(s.Instances)))
			noWorkers = append(noWorkers, s.Name)
		} else if load := s.busyWorkers(measured) / float64(s.Workers*s.Instances); load > 0.5 {
			busy = append(busy, fmt.Sprintf("%s (%.0f %%)", s.Name, 100*load))
		}
		if o.slowdown > 0 {
			slower = append(slower, fmt.Sprintf("%s (%.1f times)", s.Name, o.slowdown))
		}
	}
	if len(noWorkers) > 0 {
		b.assume("No request waits for a worker at %s. Give the real numbers (--workers) before you raise the load.", some(noWorkers))
	}
	if len(noInstances) > 0 {
		b.assume("There is one instance of %s, since the spans name no hosts (--instances).", some(noInstances))
	}
	if len(b.Timeouts) == 0 {
		b.assume("Calls have no timeouts (--timeout).")
	}
	const advice = "Their times then include queueing, which the scenario counts as work. Import traces taken at low load if you can."
	if len(slower) > 0 {
		b.warn("The traces were taken under load: requests took longer when others were in flight at %s. "+advice, some(slower))
	} else if len(busy) > 0 {
		b.warn("The traces were taken under load: requests in flight filled more than half of the workers at %s. "+advice, some(busy))
	}
}

// setDuration makes the run long enough for its percentiles, and short enough to take a second or two.
func (b *builder) setDuration(order []*Endpoint) {
	var visits, slow float64
	for _, e := range order {
		visits += e.visits
	}
	for _, entry := range b.Entries {
		slow = max(slow, percentile(entry.Latencies, 99).Seconds())
	}
	requests := min(max(200_000/visits, 100), 10_000)
	b.Duration = roundUp(max(requests/b.Model.Rate, 10*slow))
	if slow > b.Duration.Seconds()/1000 {
		b.WarmUp = min(roundUp(slow), b.Duration/2)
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
