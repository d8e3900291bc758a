package spans

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"lightcone/internal/text/prose"
)

// class is the sort of thing that an identity stands for.
type class uint8

const (
	plainClass class = iota // known only by its name
	serviceClass
	databaseClass
	hostClass
	queueClass
)

// identity holds what tells a service, a database, a host or a queue from others in OpenTelemetry's semantic
// conventions. An empty field was not recorded.
type identity struct {
	class      class
	name       string // the short name, which is used unless another identity has it too
	system     string // of a database or a queue
	host, port string
	namespace  string
}

// internIdentity returns a Text that stands for an identity until Identify replaces it. Its string is the short name.
func (s *Set) internIdentity(id identity) Text {
	if id.class == plainClass || id.name == "" {
		return s.Intern(id.name)
	}
	t, ok := s.identities[id]
	if !ok {
		if s.identities == nil {
			s.identities = map[identity]Text{}
		}
		s.texts = append(s.texts, s.Text(s.Intern(id.name)))
		t = Text(len(s.texts))
		s.identities[id] = t
	}
	return t
}

// Identify gives the services and peers of all spans their final names, so that two have the same Text if and only if
// they are the same. Call it after the last Read. It returns notes for the user about the choices that it made.
func (s *Set) Identify() (notes []string) {
	used := make([]bool, len(s.texts)+1) // a damaged line may have left identities that no span has
	for i := range s.Spans {
		used[s.Spans[i].Service] = true
		used[s.Spans[i].Peer] = true
	}
	maps.DeleteFunc(s.identities, func(_ identity, t Text) bool { return !used[t] })
	all := slices.SortedFunc(maps.Keys(s.identities), compareIdentities)
	complete := completeIdentities(all)
	names, split := nameIdentities(slices.Compact(slices.SortedFunc(maps.Values(complete), compareIdentities)))

	final := make([]Text, len(used))
	for _, id := range all {
		final[s.identities[id]] = s.Intern(names[complete[id]])
	}
	for i := range s.Spans {
		span := &s.Spans[i]
		span.Service = cmp.Or(final[span.Service], span.Service)
		span.Peer = cmp.Or(final[span.Peer], span.Peer)
	}
	s.identities = nil
	if len(split) > 0 {
		notes = append(notes, "These have the same name in the traces, but another namespace, address or system, "+
			"so they are kept apart: "+firstOf(split)+".")
	}
	if len(s.environments) > 1 {
		notes = append(notes, "The spans come from several environments ("+firstOf(slices.Sorted(maps.Keys(s.environments)))+
			"), which the scenario mixes. Export one of them to model it alone.")
	}
	return slices.Concat(notes, sharedServers(names), s.guessedDatabases(names))
}

func compareIdentities(a, b identity) int {
	return cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(a.name, b.name), cmp.Compare(a.system, b.system),
		cmp.Compare(a.host, b.host), cmp.Compare(a.port, b.port), cmp.Compare(a.namespace, b.namespace))
}

// mayBe reports whether id could be other, recorded with fewer attributes. A missing service namespace does not
// qualify, since the conventions make it a namespace of its own. A missing port is the default port, if that is known.
func (id identity) mayBe(other identity) bool {
	fits := func(part, whole string) bool { return part == "" || part == whole }
	switch id.class {
	case queueClass:
		return fits(id.system, other.system)
	case databaseClass:
		samePort := id.port == other.port || id.port == "" && (id.host == "" || defaultPorts[id.system] == nil)
		located := id.host != "" || id.namespace != "" || id.name == other.name
		return located && samePort && fits(id.host, other.host) && fits(id.namespace, other.namespace)
	}
	return id == other
}

// maxRelatives bounds the number of identities that are all compared with each other.
const maxRelatives = 2000

// completeIdentities maps each identity to the only more complete one that it may be, or else to itself.
func completeIdentities(sorted []identity) map[identity]identity {
	families := map[identity][]identity{}
	for _, id := range sorted {
		family := identity{class: id.class, name: id.name}
		if id.class == databaseClass {
			family.name = id.system
		}
		families[family] = append(families[family], id)
	}
	complete := map[identity]identity{}
	for _, family := range families {
		compared := family[:min(len(family), maxRelatives)]
		var fullest []identity
		for _, id := range compared {
			covered := func(other identity) bool { return id.mayBe(other) && !other.mayBe(id) }
			if !slices.ContainsFunc(compared, covered) && !slices.ContainsFunc(fullest, id.mayBe) {
				fullest = append(fullest, id)
			}
		}
		for _, id := range family {
			complete[id] = id
			if i := slices.IndexFunc(fullest, id.mayBe); i >= 0 && !slices.ContainsFunc(fullest[i+1:], id.mayBe) {
				complete[id] = fullest[i]
			}
		}
	}
	return complete
}

// nameIdentities names distinct identities, which are sorted. Those that share a short name get the attributes in
// which they differ added to it, and are listed in split.
func nameIdentities(sorted []identity) (names map[identity]string, split []string) {
	names = map[identity]string{}
	for len(sorted) > 0 {
		first := sorted[0]
		var hosts, ports, namespaces, systems bool // whether they differ
		n := 1
		for ; n < len(sorted) && sorted[n].class == first.class && sorted[n].name == first.name; n++ {
			hosts = hosts || sorted[n].host != first.host
			ports = ports || sorted[n].port != first.port
			namespaces = namespaces || sorted[n].namespace != first.namespace
			systems = systems || sorted[n].system != first.system
		}
		for _, id := range sorted[:n] {
			name := id.name
			if namespaces && id.namespace != "" {
				name = id.namespace + "/" + name
			}
			if systems && id.system != "" {
				name = id.system + "/" + name
			}
			if hosts && id.host != "" {
				name += "@" + id.host
			}
			if ports && id.port != "" {
				name += ":" + id.port
			}
			names[id] = name
			if n > 1 {
				split = append(split, name)
			}
		}
		sorted = sorted[n:]
	}
	return names, split
}

// sharedServers returns a note if databases that the scenario keeps apart run on one server.
func sharedServers(names map[identity]string) []string {
	byServer := map[identity][]string{}
	for id, name := range names {
		if id.class == databaseClass && id.host != "" {
			server := identity{system: id.system, host: id.host, port: id.port}
			byServer[server] = append(byServer[server], name)
		}
	}
	var groups []string
	for server, list := range byServer {
		if len(list) > 1 {
			slices.Sort(list)
			groups = append(groups, fmt.Sprintf("%s (%s)", server.host, firstOf(list)))
		}
	}
	if groups == nil {
		return nil
	}
	slices.Sort(groups)
	return []string{"Some databases share a server, but have their own workers and faults in the scenario: " + firstOf(groups) + "."}
}

// guessedDatabases returns a note if several services call a database whose server the spans do not name.
func (s *Set) guessedDatabases(names map[identity]string) []string {
	callers := map[Text]Text{} // the first caller of each such database
	for id, name := range names {
		if id.class == databaseClass && id.host == "" {
			callers[s.Intern(name)] = 0
		}
	}
	shared := map[string]bool{}
	for i := range s.Spans {
		span := &s.Spans[i]
		if first, ok := callers[span.Peer]; ok && first == 0 {
			callers[span.Peer] = span.Service
		} else if ok && first != span.Service {
			shared[s.Text(span.Peer)] = true
		}
	}
	if len(shared) == 0 {
		return nil
	}
	return []string{"Several services call a database without naming its server (server.address), " +
		"and are taken to share it: " + firstOf(slices.Sorted(maps.Keys(shared))) + "."}
}

// firstOf lists the first few names.
func firstOf(names []string) string { return prose.First(names, 4) }
