package infer

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"lightcone/internal/services/model"
	"lightcone/internal/services/spans"
)

const (
	maxServices = 1000 // the limit of a scenario
	maxExternal = 50   // external hosts, and also queues, beyond which the rarest are merged
)

// place is a service and an endpoint, by their names in the traces.
type place struct {
	service  string
	queue    bool
	endpoint string
}

// placer assigns operations to endpoints.
type placer struct {
	*log
	set      *spans.Set
	byClient map[int32]int32      // the traced operation that a client's operation usually leads to
	pairs    map[int32]int        // how often it led to any
	byPeer   map[spans.Text]int32 // a traced operation that calls to a peer lead to
	names    map[string]bool      // of the traced services
	counts   []int                // requests by operation
}

func newPlacer(set *spans.Set, l *log) *placer {
	p := &placer{l, set, map[int32]int32{}, map[int32]int{}, map[spans.Text]int32{}, map[string]bool{}, make([]int, len(l.operations))}
	for i := range l.requests {
		if r := &l.requests[i]; !r.dropped {
			p.counts[r.operation]++
		}
	}
	for i, op := range l.operations {
		if op.role == traced && p.counts[i] > 0 {
			p.names[set.Text(op.service)] = true
		}
	}
	rarestFirst := func(a, b [2]int32) int { return cmp.Or(l.answered[a]-l.answered[b], slices.Compare(a[:], b[:])) }
	for _, pair := range slices.SortedFunc(maps.Keys(l.answered), rarestFirst) {
		if p.counts[pair[1]] > 0 {
			p.byClient[pair[0]], p.byPeer[l.operations[pair[0]].peer] = pair[1], pair[1]
			p.pairs[pair[0]] += l.answered[pair]
		}
	}
	return p
}

// place returns where the requests of an operation went. A client span without a server span is assigned to a traced
// service if other client spans like it have a server span there, or if its peer has that service's name.
func (p *placer) place(i int32) place {
	op := p.operations[i]
	service, name, peer := cmp.Or(p.set.Text(op.service), "unknown"), p.set.Text(op.name), p.set.Text(op.peer)
	switch {
	case op.entry:
		return place{service, false, strings.TrimSpace(name + " (entry)")}
	case op.role == traced:
		return place{service, false, name}
	case op.role == queue && (peer == "" || op.flags != 0):
		return place{service + "-" + cmp.Or(peer, "queue"), true, ""}
	case op.role == queue:
		return place{peer, true, ""}
	}
	if op.flags == spans.Database && p.names[peer] && p.pairs[i] == 0 { // Cassandra's spans have the keyspace as their peer
		return place{peer + "-db", false, name}
	}
	if usual, ok := p.byClient[i]; ok && (peer != "" || p.pairs[i] >= p.counts[i]) {
		return p.place(usual)
	}
	if usual, ok := p.byPeer[op.peer]; ok && peer != "" && !p.names[peer] {
		return place{p.place(usual).service, false, name}
	}
	peer = cmp.Or(p.tracedAt(peer), peer)
	if peer == "" || peer == service && p.names[peer] {
		peer = service + "-dependency"
	}
	return place{peer, false, name}
}

// tracedAt returns the traced service that an address names, or "".
func (p *placer) tracedAt(address string) string {
	candidates := []string{address}
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
		candidates = append(candidates, host)
	}
	if short, domain, _ := strings.Cut(address, "."); strings.Contains(domain, "svc") { // a Kubernetes name
		namespace, _, _ := strings.Cut(domain, ".")
		candidates = append(candidates, namespace+"/"+short, short)
	}
	for _, name := range candidates {
		if p.names[name] {
			return name
		}
	}
	return ""
}

// group creates the services and their endpoints, and returns the endpoint of each operation that has requests.
func group(set *spans.Set, l *log, maxEndpoints int) (list []*Service, endpoints []*Endpoint, notes []string, err error) {
	p := newPlacer(set, l)
	places := make([]place, len(l.operations))
	for i, n := range p.counts {
		if n > 0 {
			places[i] = p.place(int32(i))
		}
	}
	notes = p.mergeRare(places, maxEndpoints)
	byName, byPlace := map[place]*Service{}, map[place]*Endpoint{}
	endpoints = make([]*Endpoint, len(places))
	for i, at := range places {
		if p.counts[i] == 0 {
			continue
		}
		op, key := l.operations[i], place{at.service, at.queue, ""}
		if byName[key] == nil {
			byName[key] = &Service{original: at.service, role: op.role}
			list = append(list, byName[key])
		}
		s := byName[key]
		s.role, s.database = min(s.role, op.role), s.database || op.flags == spans.Database
		if byPlace[at] == nil {
			byPlace[at] = &Endpoint{Name: at.endpoint, Service: s}
			s.Endpoints = append(s.Endpoints, byPlace[at])
		}
		endpoints[i] = byPlace[at]
		endpoints[i].Requests += p.counts[i]
	}
	if len(list) > maxServices {
		return nil, nil, nil, fmt.Errorf("the traces have %d services, want at most %d: export a part of the system", len(list), maxServices)
	}
	nameAll(list)
	return list, endpoints, notes, nil
}

// mergeRare merges the rarest external hosts, queues and endpoints, so that the scenario stays short.
func (p *placer) mergeRare(places []place, maxEndpoints int) (notes []string) {
	hosts, queues, byService := map[string]int{}, map[string]int{}, map[string]map[string]int{}
	for i, at := range places {
		if p.counts[i] > 0 && at.queue {
			queues[at.service] += p.counts[i]
		} else if p.counts[i] > 0 && !p.names[at.service] {
			hosts[at.service] += p.counts[i]
		}
	}
	rareHosts, rareQueues := rarest(hosts, maxExternal), rarest(queues, maxExternal)
	for i := range places {
		switch at := &places[i]; {
		case p.counts[i] == 0:
		case at.queue && rareQueues[at.service]:
			at.service = "other-queues"
		case !at.queue && rareHosts[at.service]:
			*at = place{service: "other-hosts"}
		case !at.queue:
			if byService[at.service] == nil {
				byService[at.service] = map[string]int{}
			}
			byService[at.service][at.endpoint] += p.counts[i]
		}
	}
	for maxEndpoints > 1 && countEndpoints(byService, maxEndpoints) > services.MaxEndpoints-maxExternal {
		maxEndpoints--
	}
	rare, merged := map[string]map[string]bool{}, 0
	for service, counts := range byService {
		rare[service] = rarest(counts, maxEndpoints)
		merged += len(rare[service])
	}
	for i, at := range places {
		if rare[at.service][at.endpoint] {
			places[i].endpoint = "other"
		}
	}
	if merged > 0 {
		notes = append(notes, fmt.Sprintf(`%d rare endpoints were merged into "other", since a service keeps at most %d (--endpoints) and a scenario %d.`,
			merged, maxEndpoints, services.MaxEndpoints))
	}
	if n := len(rareHosts) + len(rareQueues); n > 0 {
		notes = append(notes, fmt.Sprintf("%d rarely used hosts or queues were merged into other-hosts or other-queues.", n))
	}
	return notes
}

// countEndpoints returns the number of endpoints that remain if each service keeps at most the given number.
func countEndpoints(byService map[string]map[string]int, most int) (n int) {
	for _, counts := range byService {
		n += min(len(counts), most)
	}
	return n
}

// rarest returns the names that must be merged into one to leave at most the given number.
func rarest(counts map[string]int, most int) map[string]bool {
	if len(counts) <= most {
		return nil
	}
	rare := map[string]bool{}
	for _, name := range slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })[most-1:] {
		rare[name] = true
	}
	return rare
}
