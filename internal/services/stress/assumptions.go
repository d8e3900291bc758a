package stress

import (
	"regexp"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/services/assumed"
	model "lightcone/internal/services/model"
)

// assumption is one open question about a system. The calls of one service to another are one question, even if
// several endpoints make them.
type assumption struct {
	assumed.Mark // the first of the marks
	marks        []assumed.Mark
}

// assumptionsOf returns the assumptions that a scenario marks.
func assumptionsOf(s *scenario.Scenario) (list []*assumption) {
	byKey := map[assumed.Mark]*assumption{}
	for _, m := range assumed.Find(s.Document()) {
		key := assumed.Mark{Kind: m.Kind, Caller: m.Caller, Service: m.Service, Count: m.Count}
		if byKey[key] == nil {
			byKey[key] = &assumption{Mark: m}
			list = append(list, byKey[key])
		}
		byKey[key].marks = append(byKey[key].marks, m)
	}
	return list
}

// unlimited is the number of workers that stands for an unknown number.
const unlimited = "1000000"

// withoutGuessedLimits gives unlimited workers to the services whose number is a placeholder, so that no result follows
// from the placeholder. It edits the text, since an override would drop the scenario's comments and their marks.
func withoutGuessedLimits(s *scenario.Scenario, list []*assumption) (*scenario.Scenario, error) {
	if !slices.ContainsFunc(list, (*assumption).UnknownWorkers) {
		return s, nil
	}
	lines := strings.Split(s.Source(), "\n")
	for _, a := range list {
		if a.UnknownWorkers() && a.Line <= len(lines) {
			lines[a.Line-1] = workersValue.ReplaceAllString(lines[a.Line-1], "${1}"+unlimited)
		}
	}
	return s.Catalog().ReadSaved(s.Name, strings.Join(lines, "\n"), s.Files(), s.Set())
}

var workersValue = regexp.MustCompile(`(\bworkers:\s*)\d+`)

// olderImport returns a warning if a scenario comes from a version of the importer that marked only the workers.
func olderImport(s *scenario.Scenario) []string {
	// Such a file has no version, so only its comment tells it apart.
	if !strings.Contains(s.Source(), `without its waits for calls. Check the values that are marked "assumed".`) {
		return []string{}
	}
	return []string{"An earlier version imported this scenario, and did not mark the fallbacks, retries, health checks and " +
		"instances that it assumed. The findings take them as facts. Import the traces again to see which ones matter."}
}

// workersUnknown reports whether a service's number of workers is a placeholder.
func (t *Test) workersUnknown(service string) bool {
	return slices.ContainsFunc(t.assumptions, func(a *assumption) bool { return a.UnknownWorkers() && a.Service == service })
}

// hasKnownLimit reports whether the scenario states the workers of any service.
func (t *Test) hasKnownLimit() bool {
	return slices.ContainsFunc(t.system().Services, func(v model.Service) bool { return !t.workersUnknown(v.Name) })
}

// place is an endpoint of a service.
type place struct{ service, endpoint string }

// waitingFor returns the endpoints of a service, and all endpoints that wait for them directly or through other calls.
// With failing, it leaves out the callers that a fallback protects.
func (t *Test) waitingFor(service string, failing bool) map[place]bool {
	callers := map[place][]place{}
	var pending []place
	for _, v := range t.system().Services {
		for _, e := range v.AllEndpoints() {
			from := place{v.Name, e.Name}
			if v.Name == service {
				pending = append(pending, from)
			}
			for _, step := range e.Calls {
				for _, c := range step.Calls {
					if v.Messages == nil && !c.NoWait && !(failing && c.Fallback != "") {
						to := place{c.To, c.Endpoint}
						callers[to] = append(callers[to], from)
					}
				}
			}
		}
	}
	found := map[place]bool{}
	for ; len(pending) > 0; pending = pending[1:] {
		if p := pending[0]; !found[p] {
			found[p] = true
			pending = append(pending, callers[p]...)
		}
	}
	return found
}

// leadsTo reports whether an assumption is about a call, or the clients' requests, to one of the endpoints.
func (t *Test) leadsTo(a *assumption, endpoints map[place]bool) bool {
	if a.Service == "" {
		return slices.ContainsFunc(t.system().AllEntries(), func(e model.Entry) bool { return endpoints[place{e.To, e.Endpoint}] })
	}
	return slices.ContainsFunc(a.marks, func(m assumed.Mark) bool { return endpoints[place{m.Service, m.Endpoint}] })
}

// conditionsOf returns the assumptions on which the outcome of a case depends, according to the call graph.
func (r *Results) conditionsOf(row *Row) (list []*assumption) {
	t := r.test
	if t.assumptions == nil || row.Kind == Baseline {
		return nil
	}
	if row.Kind == Load {
		return t.loadConditions()
	}
	affected := t.waitingFor(row.Service, row.Kind != Slow)
	holdsWorkers := map[string]bool{}
	for p := range affected {
		holdsWorkers[p.service] = true
	}
	failures := row.Failed > 0 || row.Degraded > 0 || row.Lost > 0
	fails := row.visible() && row.Failed > r.Baseline.Failed && !r.trivial(row)
	queues := row.Backlog > 0 || row.lingers()
	for _, a := range t.assumptions {
		own := a.Service == row.Service
		var matters bool
		switch a.Kind {
		case assumed.Fallback:
			matters = (fails || row.Lost > 0) && t.leadsTo(a, affected)
		case assumed.Retries: // they cannot hide a long outage from a user who waits, but they add to a queue
			matters = (row.Kind == OneDead || row.Kind == Slow && queues || row.Lost > 0) && failures && t.leadsTo(a, affected)
		case assumed.Timeout:
			matters = row.Kind == Slow && t.leadsTo(a, affected)
		case assumed.HealthChecks:
			matters = row.Kind == OneDead && own && row.notable()
		case assumed.Instances: // with unlimited workers, the number of instances does not limit the capacity
			matters = !t.workersUnknown(a.Service) && row.Kind == Slow && holdsWorkers[a.Service]
		case assumed.Workers:
			matters = row.Kind == Slow && holdsWorkers[a.Service] || own && (row.Kind == OneDead || queues)
		case assumed.Rate:
			matters = queues
		case assumed.Independence:
			matters = own
		}
		if matters {
			list = append(list, a)
		}
	}
	return list
}

// loadConditions returns the assumptions on which the capacity depends.
func (t *Test) loadConditions() []*assumption {
	return slices.Concat(
		ofKind(t.assumptions, assumed.Instances, func(a *assumption) bool { return !t.workersUnknown(a.Service) }),
		ofKind(t.assumptions, assumed.Workers, func(a *assumption) bool { return a.Count > 0 || !t.isQueue(a.Service) }),
		ofKind(t.assumptions, assumed.Rate, nil))
}

// isQueue reports whether a service is a message queue, whose workers only accept messages.
func (t *Test) isQueue(service string) bool {
	return slices.ContainsFunc(t.system().Services, func(v model.Service) bool { return v.Name == service && v.Messages != nil })
}

// singleInstance returns the assumption that a service has one instance, or nothing.
func (t *Test) singleInstance(service string) []*assumption {
	return ofKind(t.assumptions, assumed.Instances, func(a *assumption) bool { return a.Service == service })
}

// ofKind returns the assumptions of a kind that pass a test, which may be nil.
func ofKind(all []*assumption, kind assumed.Kind, keep func(*assumption) bool) (list []*assumption) {
	for _, a := range all {
		if a.Kind == kind && (keep == nil || keep(a)) {
			list = append(list, a)
		}
	}
	return list
}
