package services

import (
	"fmt"
	"slices"
	"strconv"
)

// Endpoint is one kind of request that a service handles, such as an HTTP route or an RPC method. The endpoints of a
// service share its instances, workers and queues. The fields have the same meaning as in Service.
type Endpoint struct {
	Name   string
	Time   Law
	Errors float64
	Calls  []Step
}

// Entry is one kind of operation that users start.
type Entry struct {
	To, Endpoint string
	Weight       float64 // relative frequency; default 1
}

// String returns the service, followed by the endpoint if there is one.
func (e Entry) String() string {
	if e.Endpoint == "" {
		return e.To
	}
	return e.To + " " + e.Endpoint
}

// AllEndpoints returns the service's Endpoints or, if it has none, one unnamed endpoint with its Time, Errors and Calls.
func (s *Service) AllEndpoints() []Endpoint {
	if len(s.Endpoints) > 0 {
		return s.Endpoints
	}
	return []Endpoint{{Time: s.Time, Errors: s.Errors, Calls: s.Calls}}
}

// endpointNumber returns the index of a name in AllEndpoints, or -1.
func (s *Service) endpointNumber(name string) int {
	return slices.IndexFunc(s.AllEndpoints(), func(e Endpoint) bool { return e.Name == name })
}

// pathOfEndpoint returns the prefix of the paths within endpoint i of a service.
func pathOfEndpoint(s *Service, i int) string {
	if len(s.Endpoints) == 0 {
		return ""
	}
	return "endpoints[" + strconv.Itoa(i) + "]"
}

// AllEntries returns the users' Entries or, if there are none, one entry for the target of their call.
func (s *System) AllEntries() []Entry {
	if u := &s.Users; len(u.Entries) > 0 {
		return u.Entries
	} else if u.Call.To != "" {
		return []Entry{{To: u.Call.To, Endpoint: u.Call.Endpoint}}
	}
	return []Entry{{To: s.Services[0].Name, Endpoint: s.Users.Call.Endpoint}}
}

// endpoints checks what a service does with a request.
func (c checker) endpoints(s *Service) {
	for i, e := range s.AllEndpoints() {
		at := c.within(pathOfEndpoint(s, i))
		at.distribution("time", e.Time)
		at.probability("errors", e.Errors)
		at.steps(s, e.Calls)
	}
	c.refuse(s.Split && !slices.ContainsFunc(s.AllEndpoints(), func(e Endpoint) bool { return e.Time != nil }),
		"split", "split without a time", "a time for the instances to share")
	if len(s.Endpoints) == 0 {
		return
	}
	names := map[string]bool{}
	for i, e := range s.Endpoints {
		at := c.within(pathOfEndpoint(s, i))
		at.refuse(names[e.Name], "", "the name of another endpoint", "a unique name")
		at.spelling(e.Name)
		names[e.Name] = true
	}
	for _, k := range []keyUse{{"time", s.Time != nil}, {"errors", s.Errors != 0}, {"calls", len(s.Calls) > 0}} {
		c.refuse(k.there, k.key, k.key+" together with endpoints", k.key+" in each endpoint instead")
	}
	for _, k := range []keyUse{{"cache", s.Cache != nil}, {"messages", s.Messages != nil}, {"job", s.Job != nil}} {
		c.refuse(k.there, k.key, k.key+" together with endpoints", "only one of them: make two services, and have one call the other")
	}
}

// keyUse says whether a scenario key is set.
type keyUse struct {
	key   string
	there bool
}

// endpointOf checks that a call names an endpoint of its callee if, and only if, the callee has endpoints.
func (c checker) endpointOf(to *Service, name string) {
	if to == nil || to.endpointNumber(name) >= 0 {
		return
	}
	if len(to.Endpoints) == 0 {
		c.bad("endpoint", quotedName(name), "no endpoint, since "+quotedName(to.Name)+" has none")
		return
	}
	got, known := "nothing", make([]string, len(to.Endpoints))
	if name != "" {
		got = quotedName(name) + ", which is not an endpoint of " + quotedName(to.Name)
	}
	for i, e := range to.Endpoints {
		known[i] = e.Name
	}
	*c.wrongs = append(*c.wrongs, Wrong{Service: c.service, Path: c.within("endpoint").path, Got: got,
		Want: "an endpoint of " + quotedName(to.Name), Unknown: name, Known: &known})
}

// entries checks where users send their operations.
func (c checker) entries(u *Users) {
	if len(u.Entries) == 0 {
		e := c.system.AllEntries()[0]
		c.endpointOf(c.named("to", e.To), e.Endpoint)
		return
	}
	c.refuse(u.Call.To != "", "to", "to together with entries", "only one of them")
	c.refuse(u.Call.Endpoint != "", "endpoint", "endpoint together with entries", "an endpoint in each entry instead")
	c.count("entries", len(u.Entries), 1, MaxEndpoints)
	seen := map[string]bool{}
	for i, e := range u.Entries {
		at := c.within(fmt.Sprintf("entries[%d]", i))
		at.endpointOf(at.named("to", e.To), e.Endpoint)
		at.refuse(seen[e.String()], "", "a second entry for "+quotedName(e.String()), "one entry, with the sum of the weights")
		at.refuse(!(e.Weight >= 0 && e.Weight <= MaxCount), "weight", fmt.Sprint(e.Weight), fmt.Sprint("more than 0, at most ", MaxCount))
		seen[e.String()] = true
	}
}
